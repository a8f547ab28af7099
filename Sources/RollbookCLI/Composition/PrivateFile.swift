import ClusterModel
import LocalFiles
import SystemPackage

/// A new file that only this user may read, whole or not at all.
enum PrivateFile {
    /// Writes `bytes` to a temporary file beside `path` (mode 0600), syncs it and gives it its name.
    ///
    /// - Throws: `refused` if the file already exists, `storage` if it cannot be written.
    static func create(at path: String, _ bytes: [UInt8]) throws(OperatorMessage) {
        let file = FilePath(path)
        let isNew: Bool
        do { isNew = try publishNew(bytes, as: file.name, in: file.folder, mode: .privateFile) } catch {
            throw OperatorMessage(.storage, at: path, "cannot write it: \(error)")
        }
        guard isNew else {
            throw OperatorMessage(.refused, at: path, "there is such a file already", next: "choose another name")
        }
    }
}
