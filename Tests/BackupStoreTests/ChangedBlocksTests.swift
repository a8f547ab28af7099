import SystemPackage
import Testing

@testable import BackupStore

@Suite("What a restore reads and sends only once")
struct ChangedBlocksTests {
    private let sandbox: Sandbox

    init() throws { sandbox = try Sandbox() }

    private func file(_ bytes: [UInt8]) throws -> CopiedFile {
        let file = CopiedFile(try sandbox.store().folder.namelessFile(), path: "snapshot")
        try file.descriptor.writeCompletely(bytes)
        return file
    }

    @Test("changed blocks are kept, also where the trailer was, but not the zeros of a file that grew")
    func blocks() throws {
        let size = ChangedBlocks.size
        let pages = [UInt8](repeating: 7, count: 2 * size + 4096)
        var database = pages + [UInt8](repeating: 0, count: 2 * size)
        database[size] = 8
        database[database.count - 1] = 9
        var changes = ChangedBlocks(since: try file(pages + [UInt8](repeating: 1, count: 32)))
        for start in stride(from: 0, to: database.count, by: 700_000) {
            try changes.take(database[start...].prefix(700_000))
        }
        #expect(try changes.finish() == FileDigest(of: database))
        #expect(changes.blocks?.keys.sorted() == [1, 2, 4])
        #expect(changes.blocks?[4] == Array(database.suffix(4096)))
    }

    @Test("a kept snapshot is unpacked once, but a failure is not remembered")
    func unpackedOnce() async throws {
        let digest = FileDigest(of: [1])
        let name = BackupFileName.snapshot(of: ClusterSupply.master1)
        let stored = StoredFile(name, compression: .gzip, encryption: .none, plain: digest, stored: digest)
        let (first, second) = (try file([1]), try file([1]))
        let unpacked = UnpackedSnapshot()
        unpacked.keep(stored)
        await #expect(throws: BackupError.self) {
            try await unpacked.copy(of: stored) { () throws(BackupError) in throw .notFound("it") }
        }
        #expect(try await unpacked.copy(of: stored) { first } === first)
        #expect(try await unpacked.copy(of: stored) { second } === first)
        unpacked.keep(nil)
        #expect(try await unpacked.copy(of: stored) { second } === second)
    }
}
