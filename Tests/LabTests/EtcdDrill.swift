import TestSupport
import Foundation
import Testing

/// What tests of operations on etcd have in common: a controller, a client that writes all the time, and what must hold after.
struct EtcdDrill: Sendable {
    /// Where etcd runs: as static pods of the masters, or as a unit on hosts of its own.
    enum Topology: String, Sendable {
        case stacked, external

        var members: [String] { self == .stacked ? ["master1", "master2", "master3"] : ["etcd1", "etcd2", "etcd3"] }
        var data: String { self == .stacked ? "/var/lib/etcd" : "/var/lib/etcd/default" }
        /// What a member was started from, after `run` set it aside.
        var aside: String { self == .stacked ? "/var/lib/etcd/.before-*" : "/var/lib/etcd/default.before-*" }
        var configuration: String { self == .stacked ? "/etc/kubernetes/manifests/etcd.yaml" : "/etc/default/etcd" }
        var hosts: [String] { LabSuite.RollingRunTests.hosts + (self == .stacked ? [] : members) }
    }

    /// Shell that leaves a member without data and unable to start; @DATA@ is its folder.
    static let destroy = """
        \(Lab.stopEtcd)
        rm -rf @DATA@/member; mkdir -p @DATA@/member; : >@DATA@/member/snap
        \(Lab.stopEtcd)
        """

    let topology = Lab.topology
    let controller: Controller
    var members: [String] { topology.members }

    /// A controller that owns nothing yet, on hosts that nobody owns.
    init(_ controller: Controller? = nil) async throws {
        self.controller = try controller ?? Controller()
        for host in topology.hosts { _ = try await Lab.here.shell(host, "rm -f /var/lib/rollbook-host/owner") }
    }

    func etcdctl(_ arguments: String...) async throws -> String { try await Lab.here.run(["etcdctl"] + arguments) }

    /// Runs `body` while a client writes through these members; afterwards nothing that was acknowledged is lost.
    ///
    /// Returns how many writes were acknowledged.
    @discardableResult
    func writing(
        through members: [String],
        within limit: Duration = .seconds(1800),
        fromPod: Bool = false,
        _ body: @Sendable @escaping () async throws -> Void
    ) async throws -> Int {
        let file = controller.folder.path + "/acknowledged-\(UUID().uuidString.prefix(8))"
        var writer = Process(
            program: Lab.here.tool,
            arguments: ["write", file] + members,
            environment: ProcessInfo.processInfo.environment
        )
        writer.deadline = limit
        _ = try await writer.run { running in
            try await Self.wait(for: file)
            try await Clients.undisturbed(by: Test.current?.name ?? "a run", fromPod: fromPod, body)
            try running.kill()
        }
        let count = try await Lab.here.run("written", file)
        _ = try await etcdctl("del", "/lab/written/", "--prefix")
        return Int(count.trimmingCharacters(in: .whitespacesAndNewlines)) ?? 0
    }

    private static func wait(for file: String) async throws {
        for _ in 0..<200 where text(of: file).isEmpty { try await Task.sleep(for: .milliseconds(50)) }
        try #require(!text(of: file).isEmpty, "the writer's first write was acknowledged")
    }

    /// The member list as `name id`, learners with a mark.
    func memberIDs() async throws -> [String: String] {
        let list = try await etcdctl("member", "list")
        var found: [String: String] = [:]
        for line in list.split(separator: "\n") {
            let words = line.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }
            try #require(words.count == 6, "\(line)")
            found[words[2].isEmpty ? "?" : words[2]] = words[0] + (words[5] == "true" ? " learner" : "")
        }
        return found
    }

    /// All masters are voters, and every member answers.
    func expectWhole() async throws {
        let ids = try await memberIDs()
        #expect(
            ids.keys.sorted() == members && !ids.values.contains { $0.hasSuffix("learner") },
            "\(ids)"
        )
        _ = try await etcdctl("endpoint", "health")
    }

    var leader: String {
        get async throws {
            let statuses = try await etcdctl("endpoint", "status")
            let line = try #require(
                // etcdctl 3.6 has more columns before it.
                statuses.split(separator: "\n").first { $0.firstMatch(of: /, (true|false),/)?.1 == "true" },
                "\(statuses)"
            )
            let index = try #require(
                (1...3).first { line.contains(".\($0 + (topology == .stacked ? 10 : 40)):") },
                "\(line)"
            )
            return members[index - 1]
        }
    }

    /// What etcd counts its changes to.
    var revision: Int {
        get async throws {
            let answer = try await etcdctl("get", "/none", "-w", "json")
            let digits = try #require(answer.split(separator: "\"revision\":").last).prefix(while: \.isNumber)
            return try #require(Int(digits))
        }
    }

    /// Removes the data that runs set aside.
    func tidy() async throws {
        for host in members { _ = try await Lab.here.shell(host, "rm -rf \(topology.aside)") }
    }

    /// Runs a runbook with its inputs, which may take a while.
    func process(_ runbook: String, _ inputs: String..., more: [String] = []) -> Process {
        var process = controller.process(["run", runbook] + inputs.flatMap { ["--set", $0] } + ["--yes"] + more)
        process.deadline = .seconds(900)
        return process
    }
}
