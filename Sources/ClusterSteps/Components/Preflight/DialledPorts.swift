import ClusterModel
import RunEngine

/// The results of real connection attempts from a host.
///
/// They are closed at once, without a byte sent; servers with TLS may log a failed handshake.
struct DialledPorts: Fact {
    static let name = "host.dialled"

    /// How long an answer may take.
    static let timeout = Duration.seconds(3)

    private let plan: DialPlan

    init(_ plan: DialPlan) { self.plan = plan }

    enum Outcome: Codable, Sendable, Hashable {
        case connected, refused, silent
        /// Anything else, in the kernel's words: `No route to host`.
        case failed(String)
        /// The time ran out before this port was tried.
        case untried
    }

    struct Dialled: Codable, Sendable, Hashable {
        let address: String
        let port: Int
        let outcome: Outcome
    }

    struct Value: Codable, Sendable, Hashable {
        let dialled: [Dialled]
        /// A required binary that is missing.
        let missing: String?

        /// One for each dial of the plan.
        func outcomes(of plan: DialPlan) -> [Outcome] {
            let byAddress = Dictionary(grouping: dialled, by: \.address)
            return plan.dials.map { dial in byAddress[dial.address]?.first { $0.port == dial.port }?.outcome ?? .untried
            }
        }
    }

    /// 128 at a time, none after 6 s: whatever the number and the network, it is over within 10 s.
    ///
    /// Below sshd, bash reads `.bashrc` for each command, and `BASH_ENV` everywhere: what users load there may take longer than the
    /// connection may.
    var command: RemoteCommand {
        RemoteCommand(
            Script.dialledPorts,
            plan.dials.flatMap { [$0.address, String($0.port)] },
            as: .login
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let dialled = try output.lines("dialled").compactMap { line -> Dialled? in
            let words = line.split(separator: " ", maxSplits: 3).map(String.init)
            guard words.count >= 3, let port = Int(words[1]), let code = Int(words[2]) else { return nil }
            let outcome: Outcome =
                switch (code, words.count > 3 ? words[3] : "") {
                case (0, _): .connected
                case (_, "Connection refused"): .refused
                // 124 is timeout's own code; the kernel itself gives up only after minutes.
                case (124, _), (_, "Connection timed out"): .silent
                case (_, let said): .failed(said.isEmpty ? "bash ended with \(code)" : said)
                }
            return Dialled(address: words[0], port: port, outcome: outcome)
        }
        return Value(
            dialled: dialled.sorted { ($0.address, $0.port) < ($1.address, $1.port) },
            missing: try output.lines("missing").first
        )
    }

    /// Plans are not bound to this fact, because no change is based on it.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}
