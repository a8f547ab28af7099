import ClusterModel
import ClusterSteps
import FoundationEssentials
import RemoteShell
import SystemPackage

/// Folders of Kubernetes' releases on this machine.
struct LocalReleases: ReleaseFolders {
    func names(in folder: String) -> [String]? { try? FileManager.default.contentsOfDirectory(atPath: folder) }

    func open(_ path: String) throws -> any ByteSource {
        guard FileManager.default.fileExists(atPath: path), names(in: path) == nil else {
            throw OperatorMessage(.refused, "the admin machine has no file \(path)")
        }
        do { return OpenFile(try FileDescriptor.open(FilePath(path), .readOnly, options: .closeOnExec)) } catch {
            throw OperatorMessage(.refused, "\(path) cannot be read on the admin machine: \(error)")
        }
    }

    private final class OpenFile: ByteSource {
        private let descriptor: FileDescriptor

        init(_ descriptor: FileDescriptor) { self.descriptor = descriptor }

        deinit { try? descriptor.close() }

        func read(upTo limit: Int) throws -> [UInt8] {
            var bytes = [UInt8](repeating: 0, count: limit)
            let count = try unsafe bytes.withUnsafeMutableBytes { try unsafe descriptor.read(into: $0) }
            bytes.removeLast(limit - count)
            return bytes
        }
    }
}
