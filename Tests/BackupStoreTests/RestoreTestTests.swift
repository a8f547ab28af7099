@testable import BackupStore
import ClusterModel
import FoundationEssentials
import Glibc
import TestSupport
import Testing

/// Where tests look for etcd: Debian's packages.
private let installed = ToolPath(["/usr/bin"])

/// 3.4 in Debian 12, and 3.5 in Debian 13.
private func versionOfDebiansEtcd() async throws -> ProgramVersion {
    let said = try await ChildProcess(program: "/usr/bin/etcd", arguments: ["--version"]).run(time: TestTime())
    return try #require(ProgramVersion(in: said.output))
}

@Suite(
    "Restore test, level 3, with a real etcd",
    .enabled(if: installed.find("etcd") != nil && installed.find("etcdctl") != nil)
)
struct RestoreTestTests {
    let sandbox: Sandbox
    let store: BackupStore
    let id = ClusterSupply.id()

    init() throws {
        sandbox = try Sandbox()
        store = try sandbox.store()
    }

    /// A snapshot that Debian's etcd 3.4 wrote: two keys written, one of them twice, one more deleted; revision 6.
    static let snapshot = "etcd-3.4.23.db"
    static let facts = SnapshotFacts(revision: 6, totalKeys: 9, liveKeys: 2, hash: 2_726_874_496, pageSize: 4096)

    private func publish(_ facts: SnapshotFacts = facts) async throws -> TrailerChecker {
        let bytes = try Array(Data(contentsOf: URL(filePath: Fixtures.path + "/" + Self.snapshot)))
        let checker = TrailerChecker(facts: facts)
        try await ClusterSupply.publish(id, in: store, snapshot: bytes, checker: checker)
        return checker
    }

    private func verify(
        _ checker: TrailerChecker,
        tools: ToolPath = installed,
        deadline: Duration = .seconds(600)
    )
        async throws(BackupError) -> VerificationReport
    {
        try await store.verify(
            id,
            VerificationRequest(
                level: 3,
                checker: checker,
                tools: tools,
                scratch: ClusterSupply.id(99),
                deadline: deadline,
                time: TestTime()
            )
        )
    }

    /// Processes that have the sandbox as their working directory.
    private func leftovers() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: "/proc").filter { entry in
            guard Int(entry) != nil else { return false }
            let cwd = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\(entry)/cwd")
            return cwd?.hasPrefix(sandbox.path) == true
        }
    }

    @Test("a sound snapshot starts, answers with the manifest's revision and keys, and leaves nothing behind")
    func restores() async throws {
        let report = try await verify(try await publish())
        #expect(report.reached == 3 && report.findings.isEmpty)
        #expect(report.restore?.revision == 6 && report.restore?.keys == 2)
        #expect(report.restore?.sampleKey == "/registry/namespaces/kube-system")
        #expect(report.recovery.map(\.key).last == "kubeadmConfig" && report.recovery.last?.state == .missing)
        #expect(try store.catalogue().staging.isEmpty)
        #expect(try leftovers() == [])
    }

    @Test("what a control plane cannot be made again without is looked for")
    func recovery() {
        func states(_ files: [String], _ manifest: String = "", _ hasConfiguration: Bool = false) -> [String] {
            RecoveryContents.parts(files: files, apiServer: manifest, hasConfiguration: hasConfiguration)
                .map(\.state.rawValue)
        }
        let pki = "./etc/kubernetes/pki/"
        #expect(states([]) == ["missing", "missing", "missing", "missing", "notUsed", "missing"])
        #expect(states([pki + "etcd/ca.key"]) == ["missing", "missing", "present", "missing", "notUsed", "missing"])
        let manifest = "  - kube-apiserver\n    - --encryption-provider-config=/enc/keys.yaml\n"
        #expect(states([], manifest).suffix(2) == ["missing", "missing"])
        let all = ["ca.key", "front-proxy-ca.key", "etcd/ca.key", "sa.key"].map { pki + $0 } + ["./srv/enc/keys.yaml"]
        #expect(states(all, manifest, true) == Array(repeating: "present", count: 6))
    }

    @Test("another revision or number of keys than the manifest's is found")
    func differs() async throws {
        var wrong = Self.facts
        (wrong.revision, wrong.liveKeys) = (7, 3)
        let report = try await verify(try await publish(wrong))
        #expect(report.reached == 2)
        #expect(
            report.findings.map(\.what) == [
                "restores to revision 6, the manifest says 7", "restores to 2 keys, the manifest says 3",
            ]
        )
        #expect(report.error?.code == .integrity)
    }

    @Test("room for the data of all members at once is asked for, not for one of them")
    func room() async throws {
        _ = try await publish()
        try store.requireSpace(toRestore: id, members: 3)
        // Each takes more than 128 MiB, so a thousand million fit nowhere.
        let error = #expect(throws: BackupError.self) { try store.requireSpace(toRestore: id, members: 1 << 30) }
        #expect(error?.code == .storage)
    }

    @Test("keys whose lease ran out are not missed, also where the manifest does not know them", arguments: [1, nil])
    func leases(known: Int64?) async throws {
        var facts = Self.facts
        (facts.liveKeys, facts.leasedKeys) = (3, known)
        _ = try await publish(facts)
        facts.leasedKeys = 1
        let report = try await verify(TrailerChecker(facts: facts))
        #expect(report.reached == 3 && report.restore?.keys == 2, "\(report.findings)")
        #expect(report.restore?.snapshot.restoredKeys == 2...3)
    }

    @Test("a file that etcd cannot restore is a finding, not a fault")
    func notASnapshot() async throws {
        let bytes = TrailerChecker.snapshot(pages: 64, seed: 1)
        try await ClusterSupply.publish(id, in: store, snapshot: bytes)
        let report = try await verify(TrailerChecker())
        #expect(report.reached == 2 && report.findings.count == 1)
        let version = try await versionOfDebiansEtcd()
        let program = version < ProgramVersion(3, 5, 0) ? "etcdctl" : "etcdutl"
        #expect(report.findings.summary.contains("does not restore with /usr/bin/\(program) \(version.release)"))
        #expect(try store.catalogue().staging.isEmpty)
        #expect(try leftovers() == [])
    }

    @Test("an etcd that is too old for the snapshot is named, with what to install")
    func tooOld() async throws {
        var newer = Self.facts
        newer.storageVersion = "3.6.0"
        let checker = try await publish(newer)
        let error = await #expect(throws: BackupError.self) { try await verify(checker) }
        #expect(error?.code == .refused)
        let found = try await versionOfDebiansEtcd().release
        #expect(error?.message.description.contains("version 3.6 or later in one folder; found: \(found)") == true)
        let none = await #expect(throws: BackupError.self) { try await verify(checker, tools: ToolPath(["/nowhere"])) }
        #expect(none?.message.description.contains("found: none") == true)
        #expect(try store.catalogue().staging.isEmpty)
    }

    /// An etcd that knows its version and else only does what `script` says, with an etcdctl beside it.
    private func putEtcd(_ script: String) throws {
        _ = try Directory.root(at: sandbox.path + "/bin", create: true)
        try StandInProgram.write(
            "[ \"$1\" = --version ] && exec /usr/bin/etcd --version\n" + script,
            to: sandbox.path + "/bin/etcd"
        )
        try StandInProgram.write("exec /usr/bin/etcdctl \"$@\"", to: sandbox.path + "/bin/etcdctl")
    }

    @Test("an etcd that never answers is stopped at the deadline, with everything it started")
    func hangs() async throws {
        let checker = try await publish()
        try putEtcd("exec sleep 1000")
        let error = await #expect(throws: BackupError.self) {
            try await verify(checker, tools: ToolPath([sandbox.path + "/bin"]), deadline: .seconds(1))
        }
        #expect(error?.code == .deadline)
        #expect(try leftovers() == [])
        #expect(try store.catalogue().staging.isEmpty)
    }

    @Test("an etcd that ends by itself is told with its last word")
    func ends() async throws {
        let checker = try await publish()
        try putEtcd("echo cannot open database; exit 2")
        let error = await #expect(throws: BackupError.self) {
            try await verify(checker, tools: ToolPath([sandbox.path + "/bin"]))
        }
        #expect(error?.message.description.contains("cannot open database") == true)
        #expect(try leftovers() == [])
    }

    @Test("versions are read and compared by their minor")
    func versions() throws {
        let old = try #require(ProgramVersion("3.4.23"))
        let new = try #require(ProgramVersion("3.5.0-rc.1"))
        #expect(new.description == "3.5.0" && old < new && new.isAtLeastMinor(of: old) && !old.isAtLeastMinor(of: new))
        #expect(ProgramVersion("") == nil && ProgramVersion("x.y") == nil)
    }
}
