import ClusterModel
import RunEngine

extension StepContext {
    var cluster: Cluster { target.cluster }

    /// Runs a command that is safe to repeat, by default on the step's host, and returns what it printed.
    ///
    /// - Throws: `stepFailed` with the last line of its standard error, unless it exits with 0.
    @discardableResult
    func output(
        of command: RemoteCommand,
        on host: Host? = nil,
        input: String? = nil,
        deadline: Duration = .minutes(2)
    ) async throws -> String {
        let result = try await connection(to: host ?? target.requiredHost).run(
            command,
            input: input.map { .secret(Secret($0.utf8)) } ?? .none,
            limits: CommandLimits(deadline: deadline)
        )
        reportWarnings(in: result.errorOutput.text, on: host?.name ?? target.name)
        guard result.succeeded else {
            let place = host.map { "on \($0.name): " } ?? ""
            throw OperatorMessage(.stepFailed, place + result.errorOutput.lastLine)
        }
        guard !result.output.isTruncated else { throw OperatorMessage(.stepFailed, "the host's answer is too long") }
        return result.output.text
    }

    /// Copies the files that exist from another host to the step's host, without writing them to the admin machine's disk.
    func copy(_ paths: [String], from source: Host) async throws {
        let archive = try await output(of: RemoteCommand(Script.packFiles, paths), on: source)
        try await output(of: RemoteCommand(Script.unpackFiles), input: archive)
    }
}

extension StepTarget {
    /// The host, for steps that cannot run on the admin machine.
    var requiredHost: Host {
        get throws {
            guard let host else { throw OperatorMessage(.invalidInput, "this step needs a host") }
            return host
        }
    }

    /// The masters besides this host that were not left out.
    var otherMasters: [Host] { present(cluster.hosts(in: .master)).filter { $0.name != name } }
}

extension OperatorMessage {
    /// A refusal before any change; thrown in `decide`, it blocks the step.
    static func refusal(_ event: String, next: String? = nil) -> Self {
        Self(.refused, event, state: "Nothing was changed", next: next)
    }
}

extension String {
    /// Its lines, empty ones included, without the final newline.
    var lines: [String] {
        let all = split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
        return all.last == "" ? all.dropLast() : all
    }

    var words: [String] { split(whereSeparator: \.isWhitespace).map(String.init) }

    /// `ADDRESS:PORT`, with brackets around an IPv6 address.
    package func withPort(_ port: Int) -> String { contains(":") ? "[\(self)]:\(port)" : "\(self):\(port)" }

    var isLoopbackAddress: Bool { self == "::1" || hasPrefix("127.") && IPAddress(self) != nil }

    /// Whether a name or an address means the host that uses it.
    var isLocalHost: Bool { isLoopbackAddress || self == "localhost" }

    /// `10.0.1.2` of `https://10.0.1.2:2380`, `fd00::2` of `https://[fd00::2]:2380`.
    var hostOfURL: String {
        var rest = self[...]
        if let slash = rest.firstIndex(of: "/"), rest[slash...].hasPrefix("//") { rest = rest[slash...].dropFirst(2) }
        if rest.hasPrefix("["), let end = rest.firstIndex(of: "]") {
            return String(rest[rest.index(after: rest.startIndex)..<end])
        }
        return String(rest.prefix { $0 != ":" && $0 != "/" })
    }
}

extension Sequence<String> {
    /// A text of these lines.
    var asText: String { map { $0 + "\n" }.joined() }
    var listed: String { joined(separator: ", ") }
}
