@testable import BackupStore
import ClusterModel
import EtcdSnapshot
import FoundationEssentials
import SystemPackage
import Testing

@Suite("Files that came compressed")
struct CompressionTests {
    let sandbox: Sandbox
    let store: BackupStore
    private let id = ClusterSupply.id()
    private let name = BackupFileName.snapshot(of: ClusterSupply.master1)
    private let plain = TrailerChecker.snapshot(pages: 300, seed: 4)

    init() throws {
        sandbox = try Sandbox()
        store = try sandbox.store()
    }

    /// What a host sends.
    private func compressed(_ compression: FileCompression) async throws -> [UInt8] {
        let folder = try Directory.root(at: sandbox.path + "/host", create: true)
        try folder.writeFile("plain", plain)
        let source = try folder.openFile("plain")
        let target = try folder.createFile(compression.rawValue)
        defer { for file in [source, target] { try? file.close() } }
        let program = ClusterSupply.known(ToolPath.standard.find(compression.rawValue))
        let child = ChildProcess(program: program, arguments: ["-c"])
        #expect(try await child.run(from: source, to: target, time: TestTime()).exitCode == 0)
        return try folder.contents(of: compression.rawValue, limit: 1 << 20)
    }

    @Test("a full disk is no finding about the file", arguments: FileCompression.allCases)
    func fullDisk(compression: FileCompression) async throws {
        let source = CopiedFile(try store.folder.namelessFile(), path: "source")
        try source.descriptor.writeCompletely(try await compressed(compression))
        try source.descriptor.seek(offset: 0, from: .start)
        let full = CopiedFile(try FileDescriptor.open(FilePath("/dev/full"), .writeOnly), path: "/dev/full")
        let text = PlainText(tools: .standard, identity: nil, deadline: .seconds(60), time: TestTime())
        let error = await #expect(throws: BackupError.self) {
            try await text.decompress(compression, from: source.descriptor, to: full.descriptor)
        }
        #expect(error?.code == .storage)
    }

    @Test(
        "they are checked as plain text, stored as they came, and read again at every level",
        arguments: FileCompression.allCases,
        [false, true]
    )
    func wholeWay(compression: FileCompression, encrypted: Bool) async throws {
        let bytes = try await compressed(compression)
        let staged = try store.beginStaging(id)
        try ClusterSupply.write(bytes, as: name, to: staged)
        try await staged.unpack(name, with: .standard, time: TestTime())
        let facts = try staged.check(snapshot: name, with: TrailerChecker())
        let encryption = encrypted ? try await AgeKeys.encryption() : nil
        let file = try await staged.seal(name, with: encryption, time: TestTime())
        #expect(file.compression == compression && file.plain == FileDigest(of: plain) && file.name == name)
        if !encrypted { #expect(file.stored == FileDigest(of: bytes)) }
        _ = try staged.publish(
            ClusterSupply.manifest(
                id,
                policy: encrypted ? AgeKeys.policy : BackupPolicy(),
                snapshots: [StoredSnapshot(host: ClusterSupply.master1, member: "1", file: file, facts: facts)],
                recipients: encrypted ? [AgeKeys.recipient] : []
            )
        )
        let leaf = "master1.db" + (compression == .zstd ? ".zst" : ".gz") + (encrypted ? ".age" : "")
        #expect(try FileManager.default.contentsOfDirectory(atPath: sandbox.place("\(id)/etcd")) == [leaf])
        try await expectReadable(encrypted ? AgeKeys.identity : nil)
    }

    private func expectReadable(_ key: String?) async throws {
        var path: String?
        if let key {
            path = sandbox.path + "/key.txt"
            try Directory.root(at: sandbox.path, create: false).writeFile("key.txt", Array((key + "\n").utf8))
        }
        let request = VerificationRequest(
            level: 2,
            identity: path,
            checker: TrailerChecker(),
            scratch: ClusterSupply.id(99),
            time: TestTime()
        )
        let report = try await store.verify(id, request)
        #expect(report.reached == 2 && report.findings.isEmpty, "\(report)")
        let access = SnapshotAccess(identity: path, time: TestTime())
        let opened = try await store.openSnapshot(of: id, access)
        var buffer = [UInt8](repeating: 0, count: Int(opened.file.size))
        try opened.file.read(buffer.count, at: 0, into: &buffer)
        #expect(buffer == plain)
        #expect(try FileManager.default.subpathsOfDirectory(atPath: sandbox.place(".staging")).isEmpty)
    }

    @Test("one that was cut on its way is refused", arguments: FileCompression.allCases)
    func cut(compression: FileCompression) async throws {
        let staged = try store.beginStaging(id)
        try ClusterSupply.write(try await compressed(compression).dropLast(9), as: name, to: staged)
        let error = await #expect(throws: BackupError.self) {
            try await staged.unpack(name, with: .standard, time: TestTime())
        }
        #expect(error?.code == .integrity && error?.message.description.contains("does not decompress") == true)
        // It can be taken again.
        try staged.remove(name)
        try ClusterSupply.write(plain, as: name, to: staged)
        try await staged.unpack(name, with: .standard, time: TestTime())
        let sealed = try await staged.seal(name, with: nil, time: TestTime())
        #expect(sealed.compression == nil && sealed.plain == FileDigest(of: plain))
    }

    @Test("without the program that undoes it, it is said what to install")
    func noProgram() async throws {
        let staged = try store.beginStaging(id)
        try ClusterSupply.write(try await compressed(.zstd), as: name, to: staged)
        let error = await #expect(throws: BackupError.self) {
            try await staged.unpack(name, with: ToolPath(["/nowhere"]), time: TestTime())
        }
        #expect(error?.message.next == "apt-get install zstd")
        #expect(ToolPath(["/nowhere"]).compressions.isEmpty && ToolPath.standard.compressions.first == .zstd)
    }
}
