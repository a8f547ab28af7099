import ClusterModel
import RunEngine

/// `fetch`: copies a file from a host into the run's folder on the admin machine.
struct FetchFile: Step {
    static let kind = "fetch"
    static let summary = "Copy a file from a host into the run's folder"
    static let stepClass = StepClass.read

    @Parameter("the file's path on the host") var path: String
    @Parameter("the end of the copy's name in the run's out/; by default the file's name") var `as`: String?
    @Parameter("the maximum file size in MiB (up to 1024)") var limit = 16

    struct Output: Codable, Sendable {
        /// Within the folder of the run.
        let file: String
        let bytes: Int
        /// Begins with `sha256:`.
        let sha256: String
    }

    var subjects: [StepSubject] { [.thing("file \(path)")] }
    private var mostBytes: Int { limit << 20 }
    private var name: String { self.as ?? String(path.split(separator: "/").last ?? "file") }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try checkHostPath(parameters["path"], location, kind)
        if case .integer(let limit)? = parameters["limit"], !(1...1024).contains(limit) {
            throw refusal(location, kind, "limit must be a number of MiB from 1 to 1024")
        }
        let own = parameters["path"]?.stringValue?.split(separator: "/").last.map(String.init)
        guard let name = parameters["as"]?.stringValue ?? own else { return parameters }
        let isPlain = name.utf8.allSatisfy {
            (0x30...0x39).contains($0) || (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0)
                || "-_.".utf8.contains($0)
        }
        guard isPlain, (1...100).contains(name.utf8.count) else {
            throw refusal(
                location,
                kind,
                "'\(name)' is not a valid name for the copy; in 'as', use letters, digits, '.', '-', '_'"
            )
        }
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host == nil ? [] : [FactRequest(FileSize(path), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else { return .blocked(OperatorMessage(.invalidInput, "this step needs a host")) }
        guard let bytes = try await facts.read(FileSize(path), on: target.name) else {
            return .blocked(OperatorMessage(.refused, "there is no file \(path)", state: "Nothing was sent"))
        }
        guard bytes <= mostBytes else {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "\(path) has \(byteCount(bytes)), and limit is \(byteCount(Int64(mostBytes)))",
                    state: "Nothing was sent"
                )
            )
        }
        return .change([PlannedChange("copy \(path) (\(byteCount(bytes))) into the run's folder as …\(name)")])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let command = RemoteCommand("head -c \"$2\" -- \"$1\"", [path, String(mostBytes + 1)])
        let stored = try await context.store(path, with: command, as: name, limit: mostBytes + 1)
        guard stored.bytes <= mostBytes else {
            throw OperatorMessage(.stepFailed, "\(path) has grown beyond \(byteCount(Int64(mostBytes)))")
        }
        return Output(file: stored.file, bytes: stored.bytes, sha256: stored.sha256)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "the file is copied again") }
}

/// `file.size`: the size of a regular file in bytes, following links; nil if there is no such file.
struct FileSize: Fact {
    static let name = "file.size"

    let path: String

    init(_ path: String) { self.path = path }

    var command: RemoteCommand {
        RemoteCommand("if [ -f \"$1\" ]; then stat -L -c %s -- \"$1\"; else echo none; fi", [path])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Int64? {
        let word = answer.text.split(whereSeparator: \.isWhitespace).first.map(String.init) ?? ""
        if word == "none" { return nil }
        guard let bytes = Int64(word) else { throw IncompleteAnswer(section: "size") }
        return bytes
    }

    /// The file may be a growing log, so a plan does not rely on its size.
    func bound(_ value: Int64?) throws -> JSONValue? { nil }
}
