import Cryptography
import SystemPackage

/// Hashes a restored database, and finds the blocks in which it differs from its snapshot.
///
/// A restore changes only a few pages. So a host can get the snapshot as it is stored, and these blocks, and nothing has to
/// compress gigabytes again.
struct ChangedBlocks {
    /// `prepare-etcd-data-receive.sh` has the same size.
    static let size = 1 << 20
    private static let mostBlocks = 96

    private let snapshot: CopiedFile
    private var hash = SHA256()
    private var block: [UInt8] = []
    private var compared: Int64 = 0
    /// By their number; nil if there are too many to keep in memory.
    private(set) var blocks: [Int64: [UInt8]]? = [:]

    init(since snapshot: CopiedFile) { self.snapshot = snapshot }

    /// Takes the database's next bytes.
    mutating func take(_ piece: ArraySlice<UInt8>) throws {
        var rest = piece
        while !rest.isEmpty {
            let part = rest.prefix(Self.size - block.count)
            block += part
            rest = rest.dropFirst(part.count)
            if block.count == Self.size { try compare() }
        }
    }

    /// Returns the digest of the whole database.
    mutating func finish() throws -> FileDigest {
        try compare()
        return FileDigest(bytes: compared, sha256: hash.finalize())
    }

    private mutating func compare() throws {
        hash.update(data: block)
        var old = try snapshot.descriptor.readBytes(at: compared, upTo: block.count)
        // A file that grows is filled with zeros.
        old += repeatElement(0, count: block.count - old.count)
        if old != block { blocks?[compared / Int64(Self.size)] = block }
        if blocks?.count ?? 0 > Self.mostBlocks { blocks = nil }
        compared += Int64(block.count)
        block.removeAll(keepingCapacity: true)
    }
}
