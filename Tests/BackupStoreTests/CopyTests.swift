@testable import BackupStore
import ClusterModel
import FoundationEssentials
import Testing

let hasCopyPrograms = ["rclone", "age"].allSatisfy { ToolPath.standard.find($0) != nil }

@Suite("Copies elsewhere", .enabled(if: hasCopyPrograms))
struct CopyTests {
    private let scene: CopyScene
    private var sandbox: Sandbox { scene.sandbox }
    private var store: BackupStore { scene.store }
    private var identity: String { scene.identity }

    init() throws { scene = try CopyScene() }

    @Test(
        "a place gets what it lacks, keeps what its policy says, and gives it back to a controller that has nothing",
        arguments: await CopyServer.Kind.installed()
    )
    func roundTrip(_ kind: CopyServer.Kind) async throws {
        let server = try await CopyServer(kind, in: sandbox.path)
        let place = try server.place()
        #expect(try await scene.update(place) == .init(sent: [], removed: [], kept: 0, withheld: nil))
        let (first, second, third) = (
            try await scene.publish(72), try await scene.publish(48), try await scene.publish(24)
        )
        try await ClusterSupply.publish(ClusterSupply.id(7), in: store)
        #expect(try await scene.update(place).sent == [third, second])
        #expect(try await scene.update(place).sent == [])
        #expect(try store.copies(at: ClusterSupply.known(HostName("offsite")))?.sets == [third, second])
        let newest = try await scene.publish(1)
        #expect(try await scene.update(place) == .init(sent: [newest], removed: [second], kept: 2, withheld: nil))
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
        let own = try await other.controllerFiles(of: newest, SnapshotAccess(request))
        #expect(own == ["inventory.yaml": Array("format: 1\n".utf8), "keys/1-a": []])
        _ = first
    }

    @Test("what an interruption left is no copy: it is sent again, or removed after a day")
    func half() async throws {
        let place = try await CopyServer(.folder, in: sandbox.path).place()
        let interrupted = WatchedPlace(place) { call, _ in
            if case .verify = call { throw Failure("the link is lost") }
        }
        let old = try await scene.publish(48)
        await #expect(throws: BackupError.self) { try await scene.update(interrupted) }
        let recent = try await scene.publish(2)
        await #expect(throws: BackupError.self) { try await scene.update(interrupted) }
        let new = try await scene.publish(1)
        await #expect(throws: BackupError.self) { try await scene.update(interrupted) }
        #expect(try await CopyRecord.all(of: Sandbox.cluster, at: place).isEmpty)
        #expect(try await scene.update(place, last: 1) == .init(sent: [new], removed: [old], kept: 1))
        #expect(try await place.folders(in: "prod").sorted() == [recent.text, new.text])
    }

    @Test("a file that arrives damaged is found, and the next try replaces it, though its size and time are right")
    func damaged() async throws {
        let place = try await CopyServer(.folder, in: sandbox.path).place()
        let id = try await scene.publish(1)
        let path = "\(scene.folder)/\(id)/etcd/master1.db.age"
        let damaging = WatchedPlace(place) { call, _ in
            guard case .verify = call else { return }
            let time = try #require(try FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date)
            try Data(try Data(contentsOf: URL(filePath: path)).reversed()).write(to: URL(filePath: path))
            try FileManager.default.setAttributes([.modificationDate: time], ofItemAtPath: path)
        }
        let error = await #expect(throws: BackupError.self) { try await scene.update(damaging) }
        #expect(error?.code == .integrity && error?.message.description.contains("etcd/master1.db.age") == true)
        #expect(try await CopyRecord.all(of: Sandbox.cluster, at: place).isEmpty)
        #expect(try store.catalogue().staging.isEmpty)
        #expect(try await scene.update(place).sent == [id])
    }

    @Test("a remote that does not exist, or a readable configuration, is refused with the reason")
    func refused() async throws {
        _ = try await scene.publish(1)
        let server = try await CopyServer(.folder, in: sandbox.path)
        let error = await #expect(throws: BackupError.self) { try await scene.update(try server.place("nowhere:x")) }
        #expect(error?.message.description.contains("didn't find section in config file") == true)
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: server.configuration)
        #expect(throws: BackupError.self) { try server.place() }
    }
}
