import ArgumentParser
import ClusterModel
import ClusterSteps
import Manifests
import RunEngine

/// All that can be wrong with a runbook that loads: its includes, its stages, its scripts, its flags and its help.
struct RunbookCheck {
    private(set) var diagnostics: [Diagnostic] = []

    private let source: RunbookSource
    private let entry: RunbookSource.Entry
    private var runbook: Runbook { entry.runbook }

    /// - Throws: `CommandEnding` after the loader has printed its errors.
    init(_ name: String, cluster: Cluster?, _ surroundings: Surroundings) async throws {
        source = RunbookSource(surroundings, registry: .shipped)
        entry = try source.find(name)
        for stage in runbook.stages {
            if let problem = stage.include.flatMap(absence) {
                diagnostics.append(Diagnostic(.error, at: stage.location, problem))
            }
        }
        if diagnostics.isEmpty {
            var views = StepServices()
            views.add(RunbookFolder(surroundings: surroundings) as any RunbookFiles)
            views.add(RunbookFolder(surroundings: surroundings) as any SettingsFiles)
            let whole = try WholeRunbook(runbook) { [source] in try source.find($0).runbook }
            diagnostics += RunbookReview(whole, registry: .shipped, views: views, cluster: cluster).diagnostics
        }
        try await checkScripts()
        checkFlags()
        for alternative in runbook.help.instead {
            if let problem = absence(of: alternative.runbook) {
                add(.error, "instead: \(problem)", near: alternative.runbook)
            }
        }
        for example in runbook.help.examples {
            if let problem = problem(with: example) {
                add(.error, "example '\(example.flags)': \(problem)", near: example.flags)
            }
        }
    }

    private func absence(of name: String) -> String? {
        guard !source.names.contains(name), name != runbook.name else { return nil }
        return "there is no runbook '\(name)'"
            + (nearest(to: name, among: source.names).map { "; did you mean '\($0)'?" } ?? "")
    }

    private mutating func checkScripts() async throws {
        for call in runbook.stages.flatMap(\.steps) {
            for parameter in source.registry.stepSignatures[call.kind]?.parameters ?? [] where parameter.type == .script
            {
                guard let text = call.parameters[parameter.name]?.stringValue else { continue }
                let subject = "'\(parameter.name)' of \(call.kind)"
                if let found = try await ScriptSyntax.diagnostic(of: text, subject, at: call.location) {
                    diagnostics.append(found)
                }
            }
        }
    }

    private mutating func checkFlags() {
        for input in runbook.inputs {
            let isTaken = runbook.inputs.first { $0.flags.contains(input.flag) }?.name != input.name
            guard isTaken || RunbookInput.reservedFlags.contains(input.flag) else { continue }
            let message = "--\(input.flag) has another meaning, so only --set can set the input '\(input.name)'"
            add(.warning, message, near: "\(input.name):", "give the input another flag with 'flag:'")
        }
    }

    /// Parses it as `run` would; hosts and files in it need not exist here.
    private func problem(with example: RunbookHelp.Example) -> String? {
        guard let words = shellWords(example.flags) else { return "a quote is not closed" }
        let arguments = ["run", runbook.name] + words
        do {
            let command = try RunCommand.parse(Array((try RunbookLine(arguments)?.forParser ?? arguments).dropFirst()))
            var values = try command.inputs.given(to: runbook).values
            for input in runbook.inputs {
                let value =
                    values.removeValue(forKey: input.name)
                    ?? input.formerName.flatMap { values.removeValue(forKey: $0) }
                if value == nil, input.isRequired { return "it lacks \(input.usage)" }
                if let problem = value.flatMap(input.problem) { return "--\(input.flag): \(problem)" }
            }
            return values.keys.min().map { "the runbook has no input '\($0)'" }
        } catch let message as OperatorMessage {
            return "\(message.place ?? ""): \(message.event)"
        } catch {
            return RunCommand.message(for: error)
        }
    }

    /// The help keeps no places, so this takes the first line that has `text`.
    private mutating func add(
        _ severity: Diagnostic.Severity,
        _ message: String,
        near text: String,
        _ suggestion: String? = nil
    ) {
        let lines = String(decoding: entry.bytes, as: UTF8.self).split(
            omittingEmptySubsequences: false,
            whereSeparator: \.isNewline
        )
        let index = lines.firstIndex { $0.contains(text) } ?? 0
        let location = SourceLocation(file: entry.path ?? entry.name, line: index + 1, column: 1)
        diagnostics.append(Diagnostic(severity, at: location, message, suggestion: suggestion))
    }
}
