import Synchronization
import SystemPackage

/// A destination for copies of backups, with the same paths as below the store's root (Format.md §7).
///
/// Each call returns a complete result or throws. Only a folder that does not exist gives an empty result.
package protocol CopyPlace: Sendable {
    /// The names of the folders in `folder`.
    func folders(in folder: String) async throws(BackupError) -> [String]
    /// The paths of all files below `folder`, from there.
    func files(in folder: String) async throws(BackupError) -> [String]
    /// The contents of every `folder/*/name`, one after another.
    func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8]
    /// The SHA-256 of every file below `folder`, by relative path, as the place reports it or computed from a download.
    func digests(in folder: String) async throws(BackupError) -> [String: String]
    /// Stores `file` under `path` atomically, replacing any file that is there.
    func send(_ file: CopiedFile, to path: String) async throws(BackupError)
    func receive(_ path: String, into file: CopiedFile) async throws(BackupError)
    /// Removes these files of `folder` in order, stopping at the first failure, and then removes empty folders.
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
    /// The path, for binaries that open the file themselves.
    package let path: String
    let descriptor: FileDescriptor
    private let offset = Mutex<Int64>(0)

    /// Takes ownership of the descriptor.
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
