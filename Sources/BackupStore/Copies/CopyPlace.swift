import Synchronization
import SystemPackage

/// Somewhere that keeps copies of sets, by paths like those below the store's root (Format.md §7).
///
/// An answer is whole or an error. Only a folder that does not exist is answered with nothing.
package protocol CopyPlace: Sendable {
    /// The names of the folders in `folder`.
    func folders(in folder: String) async throws(BackupError) -> [String]
    /// The paths of all files below `folder`, from there.
    func files(in folder: String) async throws(BackupError) -> [String]
    /// The contents of every `folder/*/name`, one after another.
    func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8]
    /// SHA-256 of every file below `folder` by its path there: as the place tells it, or of the bytes read back.
    func digests(in folder: String) async throws(BackupError) -> [String: String]
    /// Stores `file` under `path`, whole or not at all, in place of what is there.
    func send(_ file: CopiedFile, to path: String) async throws(BackupError)
    func receive(_ path: String, into file: CopiedFile) async throws(BackupError)
    /// Removes these files of `folder` in this order, and stops at the first that stays; then the folders left empty.
    func remove(_ paths: [String], in folder: String) async throws(BackupError)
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
