import ClusterModel
import FoundationEssentials
import LocalFiles
import Subprocess
import SystemPackage

/// A new `.tar.gz` that only this user may read, whole or not at all.
struct BundleArchive {
    let path: String
    /// The name of the archive's only top-level folder.
    private let name: String

    /// Checks the path now, so that the command does not fail after everything was collected.
    init(_ path: String) throws(OperatorMessage) {
        let file = FilePath(path)
        guard let suffix = [".tar.gz", ".tgz"].first(where: file.name.hasSuffix), !file.name.hasPrefix(".") else {
            throw OperatorMessage(.usage, at: path, "a bundle's name ends with .tar.gz, and does not begin with a dot")
        }
        guard !FileManager.default.fileExists(atPath: path) else {
            throw OperatorMessage(
                .refused,
                at: path,
                "there is such a file already",
                next: "choose another name with --output"
            )
        }
        guard FileManager.default.isWritableFile(atPath: file.folder.string) else {
            throw OperatorMessage(
                .storage,
                at: file.folder.string,
                "cannot create a file in this folder",
                next: "choose another folder with --output"
            )
        }
        self.path = path
        name = String(file.name.dropLast(suffix.count))
    }

    /// The path of the index page after unpacking.
    var page: String { name + "/index.html" }

    /// Writes the archive and returns its size.
    func write(_ files: [(path: String, bytes: [UInt8])]) async throws(OperatorMessage) -> Int64 {
        let work = FilePath(path).folder.appending(".\(name).\(processNumber)")
        do {
            try makeFolder(work, mode: .ownerReadWriteExecute)
            defer { try? FileManager.default.removeItem(atPath: work.string) }
            for file in files {
                let place = URL(filePath: "\(work)/\(name)/\(file.path)")
                try FileManager.default.createDirectory(
                    at: place.deletingLastPathComponent(),
                    withIntermediateDirectories: true
                )
                try Data(file.bytes).write(to: place)
            }
            let packed = work.appending(".packed")
            let tar = QuietProgram(words: ["tar", "-C", work.string, "-czf", packed.string, "--", name])
            guard try await tar.runSilently(reading: "").isSuccess else {
                throw OperatorMessage(
                    .storage,
                    at: path,
                    "tar could not pack it",
                    next: "check that tar and gzip are installed, and the disk has room"
                )
            }
            // A USB stick's file system may support neither modes nor links. The move fails if the file was created meanwhile.
            try? FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: packed.string)
            try FileManager.default.moveItem(atPath: packed.string, toPath: path)
            return try Stat(FilePath(path), followTargetSymlink: false).size
        } catch {
            throw error as? OperatorMessage ?? OperatorMessage(.storage, at: path, "cannot write it: \(error)")
        }
    }
}
