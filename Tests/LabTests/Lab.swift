import Foundation
import Testing

/// The practice cluster that runs on this machine, and the built program.
///
/// Found by the environment: `ROLLBOOK_LAB` is set when there is a lab (to the path of its tool, or to 1 for the one
/// of this checkout), `ROLLBOOK_LAB_STATE` and `ROLLBOOK_LAB_CACHE` are its folders, `ROLLBOOK_BINARY` the program to
/// test.
struct Lab: Sendable {
    static let isUp = ProcessInfo.processInfo.environment["ROLLBOOK_LAB"] != nil
    static let here = Lab(ProcessInfo.processInfo.environment)
    /// Where this lab's etcd runs.
    static let topology = EtcdDrill.Topology(rawValue: setting("ROLLBOOK_LAB_TOPOLOGY")) ?? .stacked
    /// What `lab up --layout` was given.
    static let layout = setting("ROLLBOOK_LAB_LAYOUT")
    static let hasKubeVIP = layout == "kube-vip"
    static let hasFlannel = setting("ROLLBOOK_LAB_POD_NETWORK") == "flannel"
    /// The versions that upgrades go through, one after another, from the installed one on.
    static let versions = setting("ROLLBOOK_LAB_VERSIONS").split(separator: " ").map(String.init)
    /// The folder with Kubernetes' programs, by version.
    static let releases = setting("ROLLBOOK_LAB_KUBERNETES")
    /// The tag of etcd's image, as `3.5.30-0`.
    static let etcdTag = setting("ROLLBOOK_LAB_ETCD_TAG")
    /// The oldest first; each has a folder `etcd-vVERSION` in `etcdFolder`, and an image.
    static let etcdVersions = setting("ROLLBOOK_LAB_ETCD_VERSIONS").split(separator: " ").map(String.init)
    static let etcdFolder = setting("ROLLBOOK_LAB_ETCD_FOLDER")

    /// What `lab env` exports; empty without a lab.
    private static func setting(_ name: String) -> String { ProcessInfo.processInfo.environment[name] ?? "" }

    /// The inputs of `cluster-create` that name the images which the lab's registry has.
    static let imageTags = ["etcdImageTag=\(etcdTag)", "corednsImageTag=\(setting("ROLLBOOK_LAB_COREDNS_TAG"))"]

    /// The installed version.
    static let version = versions.first ?? ""

    /// The installed minor version with a distance, as `1.33`.
    static func minor(_ distance: Int = 0) -> String {
        "1.\((version.split(separator: ".").dropFirst().first.flatMap { Int($0) } ?? 0) + distance)"
    }

    /// The lab's own tool, `Tests/Lab/lab`.
    let tool: String
    let state: String
    /// etcd's programs.
    let tools: String
    let program: String

    private init(_ environment: [String: String]) {
        let named = environment["ROLLBOOK_LAB"] ?? ""
        let products = URL(filePath: CommandLine.arguments.first ?? "").resolvingSymlinksInPath()
            .deletingLastPathComponent()
        tool = named.hasPrefix("/") ? named : Self.ancestor(of: products, with: "Tests/Lab/lab")
        state = environment["ROLLBOOK_LAB_STATE"] ?? "/var/lib/rollbook-lab"
        tools = (environment["ROLLBOOK_LAB_CACHE"] ?? "/var/cache/rollbook-lab") + "/bin"
        program = environment["ROLLBOOK_BINARY"] ?? products.appending(path: "rollbook").path
    }

    private static func ancestor(of folder: URL, with path: String) -> String {
        var folder = folder
        while folder.path != "/" {
            let candidate = folder.appending(path: path).path
            if FileManager.default.fileExists(atPath: candidate) { return candidate }
            folder.deleteLastPathComponent()
        }
        return path
    }

    var inventory: String { state + "/inventory.yaml" }

    /// Otherwise, `lab up` has made etcd a systemd unit.
    static let hasEtcdPods = topology == .stacked && layout != "kubespray"

    /// Shell that ends etcd on its host.
    ///
    /// A unit stays away; a static pod comes back within seconds, if it can.
    static let stopEtcd = hasEtcdPods ? "pkill -KILL -x etcd || :" : "systemctl stop etcd"
    /// Shell that brings it back; for a static pod the kubelet does that.
    static let startEtcd = hasEtcdPods ? ":" : "systemctl start etcd || :"

    /// Runs a command of the lab's tool, which must succeed.
    @discardableResult
    func run(_ arguments: String...) async throws -> String { try await run(arguments) }

    @discardableResult
    func run(_ arguments: [String]) async throws -> String {
        let answer = try await Process(
            program: tool,
            arguments: arguments,
            environment: ProcessInfo.processInfo.environment,
            deadline: .seconds(900)
        ).run()
        guard answer.code == 0 else { throw TooLate(description: "the lab failed: \(answer)") }
        return answer.output
    }

    /// One of the programs beside the lab's tool.
    func helper(_ name: String, _ arguments: [String]) -> Process {
        Process(
            program: URL(filePath: tool).deletingLastPathComponent().appending(path: name).path,
            arguments: arguments,
            environment: ProcessInfo.processInfo.environment,
            deadline: .seconds(7200)
        )
    }

    /// Runs a shell script as root on a host, without the network.
    @discardableResult
    func shell(_ host: String, _ script: String, _ arguments: String...) async throws -> String {
        try await run(["exec", host, "sh", "-ec", script, "-"] + arguments)
    }

    /// Sets faults, does `body`, and fixes everything in every outcome, until the cluster is well again.
    func with(_ faults: String..., while body: () async throws -> Void) async throws {
        let failure: (any Error)?
        do {
            for fault in faults { try await run(["fault"] + fault.split(separator: " ").map(String.init)) }
            try await body()
            failure = nil
        } catch {
            failure = error
        }
        try await heal()
        if let failure { throw failure }
    }

    /// Fixes what is broken and waits until every host answers and etcd is whole.
    func heal() async throws { try await run("up") }
}

/// All tests on the practice cluster: they share it, so they run one after another.
@Suite(
    "the practice cluster",
    .serialized,
    .enabled(if: Lab.isUp, "ROLLBOOK_LAB is not set: `make lab-test` and `make test-long` boot the practice cluster")
)
struct LabSuite {}
