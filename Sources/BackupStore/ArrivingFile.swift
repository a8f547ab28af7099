import LocalFiles
import SystemPackage

/// Reads a file while it is still being written, so that a slow reader never slows the writer down.
struct ArrivingFile: Sendable {
    let file: CopiedFile
    /// Has an element after the file has grown, and ends when the file is complete.
    let growth: AsyncStream<Void>

    /// Waits until `count` bytes are there, and returns fewer only at the end of the file.
    func read(_ count: Int, at offset: Int64) async throws(BackupError) -> [UInt8] {
        var bytes = try present(count, at: offset)
        var signals = growth.makeAsyncIterator()
        while bytes.count < count {
            let hasEnded = await signals.next() == nil
            guard !Task.isCancelled else { throw .cancelled(file.path) }
            bytes += try present(count - bytes.count, at: offset + Int64(bytes.count))
            if hasEnded { break }
        }
        return bytes
    }

    private func present(_ count: Int, at offset: Int64) throws(BackupError) -> [UInt8] {
        do throws(Errno) { return try file.descriptor.readBytes(at: offset, upTo: count) } catch {
            throw .storage(path: file.path, doing: "read", errno: error.rawValue)
        }
    }
}
