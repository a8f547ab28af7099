import ClusterModel
import RunEngine

/// `file.edit-line`: ensures that one line of a file is present or absent.
///
/// `match` selects the line. If the line must be present and several lines match, the step refuses, because it cannot know which of them
/// the application obeys.
struct EditLine: Step {
    enum Presence: String, ParameterValue, CaseIterable { case present, absent }
    enum Matching: String, ParameterValue, CaseIterable { case text, expression }

    static let kind = "file.edit-line"
    static let summary = "One line of a file, present or absent"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable

    @Parameter("a text file of the host, 64 KiB at most") var path: String
    @Parameter("the wanted line; optional with state absent") var line: String?
    @Parameter("the line to replace or remove; by default one that equals line") var match: String?
    @Parameter("what match and insertAfter are: contained text, or a regular expression") var matching = Matching.text
    @Parameter("whether the line must be present or absent") var state = Presence.present
    @Parameter("a new line goes after the last line that matches this; else at the end") var insertAfter: String?
    @Parameter("gets the new file as $1 before it replaces the old one; must exit with 0", as: .script) var check:
        String?
    @Parameter("true: hide the surrounding lines, which may contain passwords") var secret = false

    struct Output: Codable, Sendable {
        let path: String
        let sha256: String
    }

    var subjects: [StepSubject] { FileReplacement.subjects(path) }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try checkHostPath(parameters["path"], location, kind)
        let line = parameters["line"]?.stringValue
        if let line, line.utf8.contains(0x0A) || line.isEmpty {
            throw refusal(location, kind, "line must be a single line, without a newline")
        }
        if parameters["state"] == .string(Presence.absent.rawValue) {
            guard (line == nil) != (parameters["match"] == nil) else {
                throw refusal(location, kind, "with state absent give either line or match")
            }
            guard parameters["insertAfter"] == nil else {
                throw refusal(location, kind, "insertAfter needs state present")
            }
        } else if line == nil {
            throw refusal(location, kind, "the parameter 'line' is missing")
        }
        for key in ["match", "insertAfter"] {
            guard let text = parameters[key]?.stringValue else { continue }
            guard !text.isEmpty else { throw refusal(location, kind, "\(key) is empty, which every line matches") }
            guard parameters["matching"] == .string(Matching.expression.rawValue) else { continue }
            do { _ = try Regex(text) } catch {
                throw refusal(location, kind, "\(key) '\(text)' is not a valid regular expression: \(error)")
            }
        }
        return parameters
    }

    private func edit() throws -> LineEdit {
        func matcher(_ text: String) throws -> LineEdit.Matcher {
            matching == .expression ? .expression(try Regex(text)) : .contains(text)
        }
        return LineEdit(
            line: state == .absent ? nil : line,
            match: try match.map(matcher) ?? .equals(line ?? ""),
            insertAfter: try insertAfter.map(matcher)
        )
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host == nil ? [] : [FactRequest(FileState(path), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else { return .blocked(OperatorMessage(.invalidInput, "this step needs a host")) }
        let found = try await facts.read(FileState(path), on: target.name)
        if found.kind == .absent, state == .absent { return .noop("there is no \(path)") }
        guard let (wanted, summary) = try replacement(of: found) else {
            return .noop(state == .absent ? "\(path) has no such line" : "\(path) has the line")
        }
        return .change([wanted.change(from: found, "\(path): \(summary)")])
    }

    /// The edited file, or nil if no edit is needed; throws if the file cannot be edited.
    private func replacement(of found: FileState.Value) throws -> (FileReplacement, summary: String)? {
        if let obstacle = FileReplacement.obstacle(found, at: path) { throw obstacle }
        guard found.kind == .file else {
            throw OperatorMessage(
                .refused,
                "there is no \(path)",
                state: "Nothing was changed",
                next: "create the file with file.put"
            )
        }
        guard let bytes = found.content else {
            throw OperatorMessage(
                .refused,
                "\(path) has \(found.bytes) bytes; the limit for editing is \(FileState.longestContent)",
                state: "Nothing was changed",
                next: "replace the whole file with file.put"
            )
        }
        switch try edit().apply(to: bytes) {
        case .unchanged: return nil
        case .changed(let content, let summary):
            return (FileReplacement(path: path, content: content, check: check, isSecret: secret), summary)
        case .notText: throw OperatorMessage(.refused, "\(path) is not text in UTF-8", state: "Nothing was changed")
        case .ambiguous(let numbers):
            let list = numbers.prefix(8).map(String.init).joined(separator: ", ")
            throw OperatorMessage(
                .refused,
                "\(numbers.count) lines of \(path) match (\(list))",
                state: "Nothing was changed",
                next: "make match narrower, such as matching: expression and match: '^name\\b'"
            )
        }
    }

    func perform(_ context: StepContext) async throws -> Output {
        let found = try await context.facts.read(FileState(path), on: context.target.name)
        guard found.kind == .file || state != .absent, let (wanted, _) = try replacement(of: found) else {
            return Output(path: path, sha256: found.sha256)
        }
        try await wanted.perform(found, context)
        return Output(path: path, sha256: wanted.content.sha256)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let found = try await context.freshFacts().read(FileState(path), on: context.target.name)
        if found.kind == .file, try replacement(of: found) != nil {
            return .notDone(detail: "\(path) is not up to date")
        }
        return .done(
            output: Output(path: path, sha256: found.sha256),
            detail: "\(path) is up to date"
        )
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        try await FileReplacement.undo(output.path, output.sha256, context)
    }
}
