import ClusterModel
@testable import ClusterSteps
import Foundation
import RemoteShell
import Testing

@testable import BackupStore
@testable import SSHTransport

@Suite("Copies in a folder of another host, over a real sshd", .sshd())
struct CopyFolderTests {
    @Test("files come whole, are told by their SHA-256, and go with their folder")
    func folder() async throws {
        let transport = try SSHTransport(trusting: TestServer.shared)
        let connection = FramedConnection(try await transport.connect(to: TestServer.shared.host()), become: .no)
        let root = try TestServer.shared.folder.appending(path: "copies of sets")
        let place = FolderPlace(root.path) { connection }
        #expect(try await place.folders(in: "prod") == [])
        #expect(try await place.contents(of: "copy.json", in: "prod") == [])
        let local = try Directory.root(at: TestServer.shared.folder.path, create: false)
        let bytes = (0..<300_000).map { UInt8(truncatingIfNeeded: $0 &* 7) }
        try local.writeFile("source", bytes)
        for id in ["a", "b"] {
            for name in ["etcd/m1.db.age", "copy.json"] {
                let file = CopiedFile(try local.openFile("source"), path: local.path(of: "source"))
                try await place.send(file, to: "prod/\(id)/\(name)")
            }
        }
        #expect(try await place.folders(in: "prod") == ["a", "b"])
        let sha256 = FileDigest(of: bytes).sha256
        #expect(try await place.digests(in: "prod/a") == ["etcd/m1.db.age": sha256, "copy.json": sha256])
        let target = CopiedFile(try local.createFile("target"), path: local.path(of: "target"))
        try await place.receive("prod/b/etcd/m1.db.age", into: target)
        #expect(try local.digest(of: "target").sha256 == sha256)
        #expect(try await place.files(in: "prod/a").sorted() == ["copy.json", "etcd/m1.db.age"])
        try await place.remove(["copy.json", "etcd/m1.db.age"], in: "prod/a")
        try await place.remove(["copy.json", "etcd/m1.db.age"], in: "prod/a")
        #expect(try await place.folders(in: "prod") == ["b"])
        await #expect(throws: BackupError.self) { try await place.digests(in: "prod/a") }
        let mode = try FileManager.default.attributesOfItem(atPath: root.path + "/prod/b/copy.json")[.posixPermissions]
        #expect(mode as? Int == 0o600)
        await transport.shutdown()
    }
}
