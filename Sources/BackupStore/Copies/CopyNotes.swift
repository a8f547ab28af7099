package import ClusterModel

/// The backups that a place had at the last check, so that listing backups need not contact the place.
package struct CopyNote: Sendable, Hashable, Codable {
    static let folder = ".copies"

    package var format = 1
    package var at: UTCMoment
    package var sets: [BackupID]
}

extension BackupStore {
    func noteCopies(_ note: CopyNote, at place: HostName) throws(BackupError) {
        try folder.makeSubdirectory(CopyNote.folder, exclusive: false).writeNote(place.text + ".json", note)
    }

    /// What is known of a place; nil when nothing was ever copied there.
    package func copies(at place: HostName) throws(BackupError) -> CopyNote? {
        do throws(BackupError) {
            let bytes = try folder.subdirectory(CopyNote.folder).contents(of: place.text + ".json", limit: 1 << 20)
            return try? JSONFile.value(CopyNote.self, from: bytes)
        } catch .notFound {
            return nil
        }
    }
}
