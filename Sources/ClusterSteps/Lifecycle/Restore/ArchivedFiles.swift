import BackupStore
import ClusterModel
import RunEngine

/// One opened archive of a backup.
struct ArchivedFiles {
    let archive: StoredArchive
    let contents: [String: [UInt8]]

    /// The text of a file by its path on the host, following links; nil if the archive lacks the file.
    func text(of path: String) -> String? {
        archive.file(at: path).flatMap { contents[$0.path] }.map(String.init(anyBytes:))
    }
}

extension FactReader {
    func files(of archive: StoredArchive, in id: BackupID, identity: String) async throws -> ArchivedFiles {
        if identity.isEmpty, archive.file.encryption == .age {
            throw OperatorMessage(
                .refused,
                at: id.text,
                "it is encrypted",
                next: "--identity /path/of/the/age/identity"
            )
        }
        do {
            let contents = try await view((any BackupContents).self).files(
                of: archive,
                in: id,
                identity: identity.isEmpty ? nil : identity
            )
            return ArchivedFiles(archive: archive, contents: contents)
        } catch let error as BackupError {
            throw error.message
        }
    }
}
