@testable import BackupStore
import ClusterModel
import FoundationEssentials
import Testing

private let hasPrograms = ["rclone", "age"].allSatisfy { ToolPath.standard.find($0) != nil }

@Suite("Copies elsewhere", .enabled(if: hasPrograms))
struct CopyTests {
    private let sandbox: Sandbox
    private let store: BackupStore
    private let identity: String

    init() throws {
        sandbox = try Sandbox()
        store = try sandbox.store()
        identity = sandbox.path + "/key.txt"
        try Directory.root(at: sandbox.path, create: false).writeFile("key.txt", Array((AgeKeys.identity + "\n").utf8))
    }

    private func copier(_ place: any CopyPlace) throws -> Copier {
        Copier(
            store,
            to: place,
            named: ClusterSupply.known(HostName("offsite")),
            tools: .standard,
            time: TestTime(),
            newID: { ClusterSupply.id(0xffff) }
        )
    }

    private func update(_ place: any CopyPlace, last: Int = 2) async throws -> Copier.Outcome {
        var policy = RetentionPolicy()
        (policy.last, policy.daily, policy.weekly, policy.monthly, policy.minGood) = (last, 0, 0, 0, 1)
        return try await copier(place).update(policy: policy, interval: .seconds(86400)) { _ in }
    }

    /// A whole set, encrypted, of some hours before now.
    private func publish(_ hours: Int64) async throws -> BackupID {
        let id = ClusterSupply.id(1, hoursLater: -hours)
        let staged = try store.beginStaging(id)
        let name = BackupFileName.snapshot(of: ClusterSupply.master1)
        try ClusterSupply.write(TrailerChecker.snapshot(pages: 300, seed: UInt64(hours)), as: name, to: staged)
        let facts = try staged.check(snapshot: name, with: TrailerChecker())
        let file = try await staged.seal(name, with: AgeKeys.encryption(), time: TestTime())
        let own = try #require(ControllerFiles.name)
        let files = [(name: "inventory.yaml", content: Array("format: 1\n".utf8)), (name: "keys/1-a", content: [])]
        try ClusterSupply.write(ControllerFiles.archive(files, at: ClusterSupply.start), as: own, to: staged)
        let entries = try staged.entries(of: own)
        let archive = try await staged.seal(own, with: AgeKeys.encryption(), time: TestTime())
        _ = try staged.publish(
            ClusterSupply.manifest(
                id,
                policy: AgeKeys.policy,
                snapshots: [StoredSnapshot(host: ClusterSupply.master1, member: "1", file: file, facts: facts)],
                archives: [StoredArchive(host: nil, kind: .cluster, file: archive, entries: entries)],
                recipients: [AgeKeys.recipient]
            )
        )
        return id
    }

    @Test(
        "a place gets what it lacks, keeps what its policy says, and gives it back to a controller that has nothing",
        arguments: CopyServer.Kind.allCases.filter(\.isInstalled)
    )
    func roundTrip(_ kind: CopyServer.Kind) async throws {
        let server = try await CopyServer(kind, in: sandbox.path)
        let place = try server.place()
        #expect(try await update(place) == .init(sent: [], removed: [], kept: 0, withheld: nil))
        let (first, second, third) = (try await publish(72), try await publish(48), try await publish(24))
        try await ClusterSupply.publish(ClusterSupply.id(7), in: store)
        #expect(try await update(place).sent == [third, second])
        #expect(try await update(place).sent == [])
        #expect(try store.copies(at: ClusterSupply.known(HostName("offsite")))?.sets == [third, second])
        let newest = try await publish(1)
        #expect(try await update(place) == .init(sent: [newest], removed: [second], kept: 2, withheld: nil))
        #expect(try await place.folders(in: "prod").sorted() == [third, newest].map(\.text))
        // Nothing leaves in the clear but hashes.
        let files = try await place.digests(in: "prod/\(newest)").keys.sorted()
        #expect(
            files == [
                "SHA256SUMS", "cluster/controller.tar.age", "copy.json", "etcd/master1.db.age", "manifest.json.age",
            ]
        )

        let bare = try Sandbox()
        let other = try bare.store()
        let records = try await CopyRecord.all(of: Sandbox.cluster, at: place)
        #expect(records.map(\.id) == [newest, third] && records.allSatisfy(\.summary.isGood))
        let sha256 = try store.manifest(of: newest).sha256
        func fetch(_ sha256: String) async throws -> PublishedBackup {
            try await other.fetch(
                try #require(records.first),
                from: place,
                identity: identity,
                manifestSHA256: sha256,
                tools: .standard,
                time: TestTime()
            ) { _, _ in }
        }
        await #expect(throws: BackupError.self) { try await fetch(String(repeating: "0", count: 64)) }
        #expect(try other.catalogue().sets.isEmpty && other.catalogue().staging.isEmpty)
        #expect(try await fetch(sha256).manifestSHA256 == sha256)
        let request = VerificationRequest(
            level: 2,
            identity: identity,
            checker: TrailerChecker(),
            scratch: ClusterSupply.id(99),
            time: TestTime()
        )
        #expect(try await other.verify(newest, request).reached == 2)
        let own = try await other.controllerFiles(of: newest, request)
        #expect(own == ["inventory.yaml": Array("format: 1\n".utf8), "keys/1-a": []])
        _ = first
    }

    @Test("what an interruption left is no copy: it is sent again, or removed after a day")
    func half() async throws {
        let place = try await CopyServer(.folder, in: sandbox.path).place()
        let old = try await publish(48)
        let new = try await publish(1)
        _ = try await update(place)
        for id in [old, new] {
            try FileManager.default.removeItem(atPath: "\(sandbox.path)/place/prod/\(id)/\(CopyRecord.fileName)")
        }
        #expect(try await CopyRecord.all(of: Sandbox.cluster, at: place).isEmpty)
        #expect(try await update(place, last: 1) == .init(sent: [new], removed: [], kept: 1, withheld: nil))
        #expect(try await place.folders(in: "prod") == [new.text])
    }

    @Test("a file that arrives damaged is found, and the next try begins again")
    func damaged() async throws {
        let place = try await CopyServer(.folder, in: sandbox.path).place()
        let id = try await publish(1)
        let error = await #expect(throws: BackupError.self) { try await update(Damaging(place: place)) }
        #expect(error?.code == .integrity && error?.message.description.contains("etcd/master1.db.age") == true)
        #expect(try await place.folders(in: "prod") == [])
        #expect(try store.catalogue().staging.isEmpty)
        #expect(try await update(place).sent == [id])
    }

    @Test("a remote that does not exist, or a readable configuration, is refused with the reason")
    func refused() async throws {
        _ = try await publish(1)
        let server = try await CopyServer(.folder, in: sandbox.path)
        let error = await #expect(throws: BackupError.self) { try await update(try server.place("nowhere:x")) }
        #expect(error?.message.description.contains("didn't find section in config file") == true)
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: server.configuration)
        #expect(throws: BackupError.self) { try server.place() }
    }
}

/// Says of one file that other bytes arrived.
private struct Damaging: CopyPlace {
    let place: any CopyPlace

    func folders(in folder: String) async throws(BackupError) -> [String] { try await place.folders(in: folder) }
    func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8] {
        try await place.contents(of: name, in: folder)
    }
    func digests(in folder: String) async throws(BackupError) -> [String: String] {
        var digests = try await place.digests(in: folder)
        digests["etcd/master1.db.age"] = String(repeating: "0", count: 64)
        return digests
    }
    func send(_ file: CopiedFile, to path: String) async throws(BackupError) { try await place.send(file, to: path) }
    func receive(_ path: String, into file: CopiedFile) async throws(BackupError) {
        try await place.receive(path, into: file)
    }
    func remove(_ folder: String) async throws(BackupError) { try await place.remove(folder) }
}
