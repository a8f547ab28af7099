import ClusterModel
import RunEngine

/// A step that runs one command of an inventory's hook.
///
/// In a runbook it marks a place. The plan has it once for each hook that applies to the host, so not at all without hooks.
protocol HookStep: Step {
    /// The hook's command for this kind of step.
    static func command(of hook: HostHook) -> HostHook.Command?
    /// Whether the hooks run in the reverse order of the inventory.
    static var isReversed: Bool { get }
    var name: String { get }
    var duties: [String] { get }
}

extension HookStep {
    static var isReversed: Bool { false }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let known = HostDuty.allCases.map(\.rawValue)
        let given = parameters["duties"]?.arrayValue?.compactMap(\.stringValue) ?? []
        guard let wrong = given.first(where: { !known.contains($0) }) else { return parameters }
        throw OperatorMessage(.invalidInput, at: kind, "unknown duty '\(wrong)'", next: "use \(known.listed)")
    }

    static func instances(of parameters: [String: JSONValue], on target: StepTarget) throws -> [[String: JSONValue]] {
        guard let host = target.host, let hooks = target.cluster.hooks else { return [] }
        let written = try Self(parameters: parameters)
        let stopped = target.cluster.duties(of: host).filter { written.duties.contains($0.rawValue) }
        let applying = hooks.filter { hook in
            guard command(of: hook) != nil, written.name.isEmpty || written.name == hook.name else { return false }
            return hook.hosts.contains(host.name) && hook.duties.contains(where: stopped.contains)
        }
        return (isReversed ? applying.reversed() : applying).map { hook in
            ["name": .string(hook.name), "duties": .array(stopped.map { .string($0.rawValue) })]
        }
    }

    func exclusiveUse(in cluster: Cluster) -> String? { hook(in: cluster)?.together == true ? nil : name }

    private func hook(in cluster: Cluster) -> HostHook? { cluster.hooks?.first { $0.name == name } }

    func command(in cluster: Cluster) throws -> HostHook.Command {
        guard let command = hook(in: cluster).flatMap(Self.command) else {
            throw StepFault("the plan's cluster has no command for \(Self.kind) of hook \(name)")
        }
        return command
    }

    /// What the plan shows; `action` says what happens with the command.
    func change(_ action: String, in cluster: Cluster) throws -> Decision {
        let command = try command(in: cluster)
        let summary = "\(action) of hook \(name) \(command.place), \(command.timeout.brief) at most"
        return .change([PlannedChange(summary, commands: command.run.lines)])
    }

    /// The arguments of `env` that run the command; its text is a value, and Rollbook puts nothing into it.
    func invocation(of command: HostHook.Command, _ context: StepContext) throws -> [String] {
        let host = try context.target.requiredHost
        return [
            "ROLLBOOK_HOST=\(host.name)",
            "ROLLBOOK_ADDRESS=\(host.clusterAddress)",
            "ROLLBOOK_ROLES=\(host.roles.map(\.rawValue).joined(separator: ","))",
            "ROLLBOOK_DUTIES=\(duties.joined(separator: ","))",
            "ROLLBOOK_RUNBOOK=\(context.plan.runbook)",
            "ROLLBOOK_RUN=\(context.run)",
        ] + OperatorScript(command.run).commandLine(name: name, stopsAtError: true)
    }

    /// The name with which `--ignore` skips the command that has this key in the inventory.
    private func ignoredName(ofCommand key: String) -> String { HostHook.ignoredName(of: name, command: key) }

    private func ignoredNote(ofCommand key: String) -> String { "the '\(key)' command of hook \(name) is ignored" }

    func decide(onCommand key: String, _ facts: any FactReader) throws -> Decision {
        if facts.ignored.names.contains(ignoredName(ofCommand: key)) { return .warning(ignoredNote(ofCommand: key)) }
        return try change("run the '\(key)' command", in: facts.cluster)
    }

    /// Runs the command at most once; `state` says what a failure leaves behind.
    func runOnce(command key: String, _ context: StepContext, state: String) async throws -> RunShell.Output {
        // A command that has started is still waited for.
        if !context.isAttaching, context.facts.ignored.names.contains(ignoredName(ofCommand: key)) {
            return RunShell.Output(output: ignoredNote(ofCommand: key), errorOutput: "")
        }
        let command = try command(in: context.cluster)
        let seconds = "\(command.timeout.components.seconds)"
        let operation = RemoteCommand(Script.runHook, [seconds] + (try invocation(of: command, context)))
        // The script ends the command at its timeout, so the record has an exit code before this deadline.
        let outcome = try await command.context(context).guardedOutcome(
            operation,
            deadline: command.timeout + .seconds(30)
        )
        let subject = "the command of hook \(name) \(command.place)"
        let retry = Continuation.resume(
            or: .ignore(ignoredName(ofCommand: key), why: "To skip this command for all remaining hosts")
        )
        switch outcome.exitCode {
        case 0:
            return RunShell.Output(
                output: outcome.text.withLoginsMasked,
                errorOutput: outcome.errorText.withLoginsMasked
            )
        case 124:
            let event = "\(subject) was stopped at its timeout of \(command.timeout.brief): \(outcome.lastLine)"
            throw OperatorMessage(.deadline, event, state: state).continued(by: retry)
        default:
            let event = "\(subject) ended with \(outcome.exitCode): \(outcome.lastLine)"
            throw OperatorMessage(.stepFailed, event, state: state).continued(by: retry)
        }
    }

    /// Only the operator knows what the command does, so an outcome without a record stays unknown.
    var lostOutcome: Probe<RunShell.Output> {
        .cannotTell(detail: "the command of hook \(name) started, and left no exit code")
    }
}

extension HostHook.Command {
    fileprivate var place: String { on == .host ? "on the host" : "on the admin machine" }

    /// The context whose connection leads to where the command runs.
    func context(_ context: StepContext) throws -> StepContext {
        on == .host ? context : try context.onAdminMachine()
    }
}
