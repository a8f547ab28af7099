@testable import BackupStore
import ClusterModel
import TestSupport
import Testing

@Suite("What the plan of a restore knows of the controller")
struct RestoreReadinessTests {
    let sandbox: Sandbox
    let store: BackupStore
    let id = ClusterSupply.id()
    let manifest: Manifest

    /// Publishes an encrypted set.
    init() async throws {
        sandbox = try Sandbox()
        store = try sandbox.store()
        let staged = try store.beginStaging(id)
        let name = BackupFileName.snapshot(of: ClusterSupply.master1)
        try ClusterSupply.write(TrailerChecker.snapshot(pages: 8, seed: 5), as: name, to: staged)
        let facts = try staged.check(snapshot: name, with: TrailerChecker())
        let file = try await staged.seal(name, with: AgeKeys.encryption(), time: TestTime())
        let snapshot = StoredSnapshot(host: ClusterSupply.master1, member: "1", file: file, facts: facts)
        var draft = ClusterSupply.manifest(
            id,
            policy: AgeKeys.policy,
            snapshots: [snapshot],
            recipients: [AgeKeys.recipient]
        )
        draft.etcd.version = "3.6.5"
        manifest = try staged.publish(draft).manifest
    }

    private func refusal(
        key: String? = AgeKeys.identity,
        etcd: String = "3.6.1",
        members: Int = 3
    ) async throws -> OperatorMessage? {
        _ = try Directory.root(at: sandbox.path + "/bin", create: true)
        for name in ["etcd", "etcdctl", "etcdutl"] {
            try StandInProgram.write("echo 'etcd Version: \(etcd)'", to: sandbox.path + "/bin/" + name)
        }
        try Directory.root(at: sandbox.path, create: false).writeFile("key.txt", Array("\(key ?? "")\n".utf8))
        do throws(BackupError) {
            try await store.requireRestorable(
                id,
                members: members,
                identity: key == nil ? nil : sandbox.path + "/key.txt",
                tools: ToolPath([sandbox.path + "/bin", "/usr/bin"]),
                time: TestTime()
            )
            try await store.requireEtcd(
                for: manifest,
                tools: ToolPath([sandbox.path + "/bin", "/usr/bin"]),
                time: TestTime()
            )
            return nil
        } catch {
            return error.message
        }
    }

    @Test("a whole set with its key, its etcd and room passes, and no scratch folder is made")
    func ready() async throws {
        #expect(try await refusal() == nil)
        #expect(try store.catalogue().staging.isEmpty)
    }

    @Test("an older etcd cannot read it, and a newer one must not make its data", arguments: ["3.5.30", "3.7.0"])
    func programs(etcd: String) async throws {
        let found = try await refusal(etcd: etcd)
        #expect(found?.code == .refused && found?.event.contains(etcd) == true && found?.next?.contains("3.6") == true)
    }

    @Test("no key, somebody else's key and a file that is no key do not blame the set")
    func keys() async throws {
        #expect(try await refusal(key: nil)?.event == "it is encrypted and no key was given")
        let other = try await ChildProcess(program: "/usr/bin/age-keygen", arguments: []).run(time: TestTime()).output
        #expect(try await refusal(key: other)?.event.contains("matches none of the recipients") == true)
        let noKey = try await refusal(key: AgeKeys.recipient)
        #expect(noKey?.code == .stepFailed && noKey?.event.hasPrefix("with this key") == true)
    }

    @Test("room is asked for all members")
    func room() async throws { #expect(try await refusal(members: 1 << 30)?.code == .storage) }

    @Test("a stored file with one turned bit is found")
    func damaged() async throws {
        let folder = try store.published(id).subdirectory("etcd")
        var bytes = try folder.contents(of: "master1.db.age", limit: 1 << 20)
        bytes[bytes.count / 2] ^= 1
        try folder.writeFile("master1.db.age", bytes)
        let found = try await refusal()
        #expect(found?.code == .integrity && found?.event.contains(manifest.files[0].path) == true)
    }
}
