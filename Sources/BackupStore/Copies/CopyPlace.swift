package import ClusterModel
import Synchronization
import SystemPackage

/// Somewhere that keeps copies of sets, by paths like those below the store's root (Format.md §7).
package protocol CopyPlace: Sendable {
    /// The names of the folders in `folder`; none where there is no such folder.
    func folders(in folder: String) async throws(BackupError) -> [String]
    /// The contents of every `folder/*/name`, one after another.
    func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8]
    /// SHA-256 of every file below `folder` by its path there: as the place tells it, or of the bytes read back.
    func digests(in folder: String) async throws(BackupError) -> [String: String]
    /// Stores `file` under `path`, whole or not at all.
    func send(_ file: CopiedFile, to path: String) async throws(BackupError)
    func receive(_ path: String, into file: CopiedFile) async throws(BackupError)
    /// Removes a folder with all in it; one that is not there counts as removed.
    func remove(_ folder: String) async throws(BackupError)
}

/// Reads lines as `sha256sum` and rclone print them, `hash  path`; a path may begin with `./`.
package func digestsByPath(_ text: String) -> [String: String] {
    var digests: [String: String] = [:]
    for line in text.split(separator: "\n") where line.utf8.count > 66 {
        let path = line.dropFirst(66)
        digests[String(path.hasPrefix("./") ? path.dropFirst(2) : path)] = String(line.prefix(64))
    }
    return digests
}

/// A file of the store that is sent or received; calls do not overlap.
package final class CopiedFile: Sendable {
    /// For programs that open it themselves.
    package let path: String
    let descriptor: FileDescriptor
    private let offset = Mutex<Int64>(0)

    /// Takes the descriptor over.
    init(_ descriptor: FileDescriptor, path: String) {
        self.descriptor = descriptor
        self.path = path
    }

    deinit { try? descriptor.close() }

    /// At most `limit` bytes; none at the end.
    package func read(upTo limit: Int) throws -> [UInt8] {
        try offset.withLock { offset in
            let bytes = try descriptor.readBytes(at: offset, upTo: limit)
            offset += Int64(bytes.count)
            return bytes
        }
    }

    package func append(_ bytes: RawSpan) throws { try descriptor.writeCompletely(bytes) }
}

/// What a copy consists of.
///
/// It is written last: a folder without it is no copy, however many files it has.
package struct CopyRecord: Sendable, Hashable, Codable {
    package static let fileName = "copy.json"

    package struct File: Sendable, Hashable, Codable {
        package var path: String
        package var stored: FileDigest
    }

    package var format = 1
    package var id: BackupID
    package var cluster: ClusterID
    package var result: BackupResult.Kind
    /// The level at which the set was verified when it was copied.
    package var level: Int
    /// All files but this one, as they lie in the copy.
    package var files: [File]

    package var summary: BackupSummary {
        BackupSummary(
            id: id,
            result: result,
            level: level,
            encrypted: true,
            bytes: files.reduce(0) { $0 + $1.stored.bytes },
            files: files.count
        )
    }

    /// The copies of a cluster at a place; what is no record of it is passed over.
    package static func all(of cluster: ClusterID, at place: any CopyPlace) async throws(BackupError) -> [CopyRecord] {
        try await place.contents(of: fileName, in: cluster.text)
            .split(separator: UInt8(ascii: "\n"))
            .compactMap { try? JSONFile.value(CopyRecord.self, from: Array($0)) }
            .filter { $0.format == 1 && $0.cluster == cluster }
            .sorted { $0.id > $1.id }
    }
}
