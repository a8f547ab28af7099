@testable import BackupStore
import ClusterModel
import EtcdSnapshot
import FoundationEssentials
import Glibc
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
        try await staged.receive(name, with: .standard, time: TestTime()) { try $0.append(bytes) }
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
        let bytes = Array(try await compressed(compression).dropLast(9))
        let error = await #expect(throws: BackupError.self) {
            try await staged.receive(name, with: .standard, time: TestTime()) { try $0.append(bytes) }
        }
        #expect(error?.code == .integrity && error?.message.description.contains("does not decompress") == true)
        // It can be taken again.
        try staged.remove(name)
        try await staged.receive(name, with: .standard, time: TestTime()) { try $0.append(plain) }
        let sealed = try await staged.seal(name, with: nil, time: TestTime())
        #expect(sealed.compression == nil && sealed.plain == FileDigest(of: plain))
    }

    @Test("they are unpacked while they arrive, and a broken transfer leaves nothing", arguments: [false, true])
    func arriving(breaks: Bool) async throws {
        let frame = try await compressed(.zstd)
        let staged = try store.beginStaging(id)
        let unpacked = staged.path(of: name) + ".plain.part"
        func hasBegun() -> Bool { (try? FileManager.default.attributesOfItem(atPath: unpacked)) != nil }
        let received: Void? = try? await staged.receive(name, with: .standard, time: TestTime()) { file in
            try file.append([frame[0]])
            await Task.yield()
            try file.append(Array(frame.dropFirst()))
            for _ in 0..<6000 where !hasBegun() { try await Task.sleep(for: .milliseconds(20)) }
            #expect(hasBegun())
            try file.append(frame + frame)
            if breaks { throw CancellationError() }
        }
        let left = try FileManager.default.contentsOfDirectory(atPath: sandbox.place(".staging/\(id)/etcd")).sorted()
        #expect((received == nil) == breaks && left == (breaks ? [] : ["master1.db", "master1.db.zst"]))
        guard !breaks else { return }
        let whole = try Data(contentsOf: URL(filePath: staged.path(of: name)))
        #expect(whole == (0..<3).reduce(Data()) { sum, _ in sum + plain })
    }

    @Test("damage is named, although the program stops reading at it", arguments: FileCompression.allCases)
    func damaged(compression: FileCompression) async throws {
        signal(SIGPIPE, SIG_IGN)
        let bytes = try await compressed(compression).prefix(4) + [UInt8](repeating: 255, count: 4 << 20)
        let staged = try store.beginStaging(id)
        let error = await #expect(throws: BackupError.self) {
            try await staged.receive(name, with: .standard, time: TestTime()) { try $0.append(Array(bytes)) }
        }
        #expect(error?.code == .integrity && error?.message.description.contains("does not decompress") == true)
    }

    @Test("without the program that undoes it, it is said what to install")
    func noProgram() async throws {
        let staged = try store.beginStaging(id)
        let bytes = try await compressed(.zstd)
        let error = await #expect(throws: BackupError.self) {
            try await staged.receive(name, with: ToolPath(["/nowhere"]), time: TestTime()) { try $0.append(bytes) }
        }
        #expect(error?.message.next == "apt-get install zstd")
        #expect(ToolPath(["/nowhere"]).compressions.isEmpty && ToolPath.standard.compressions.first == .zstd)
    }
}
