package import ClusterModel

/// What a copy consists of, and the only proof that Rollbook made it.
///
/// Rollbook writes the record twice: first as the marker, and last under its final name. A folder without the final record does
/// not count as a copy, however many files it has.
package struct CopyRecord: Sendable, Hashable, Codable {
    package static let fileName = "copy.json"
    /// The record's name while the copy is being sent or removed.
    package static let markerName = "unfinished.json"

    package struct File: Sendable, Hashable, Codable {
        package var path: String
        package var stored: FileDigest
    }

    package var format = 1
    package var id: BackupID
    package var cluster: ClusterID
    package var result: BackupResult.Kind
    /// The level at which the backup was verified when it was copied.
    package var level: Int
    /// All files of the copy except this record, as they are stored there.
    package var files: [File]
    /// True if the backup had failed level 4 when it was copied, otherwise nil.
    ///
    /// The reason stays on the admin machine, because it names objects.
    var unreadable: Bool?
    /// As in the manifest, which is encrypted at the place; a new admin machine needs these two for retention.
    var beforeUpgrade: Bool?
    var firstOfRun: BackupID?

    package var summary: BackupSummary { summary(isPinned: false) }

    func summary(isPinned: Bool) -> BackupSummary {
        var summary = BackupSummary(
            id: id,
            result: result,
            level: level,
            pinned: isPinned,
            encrypted: true,
            bytes: files.reduce(0) { $0 + $1.stored.bytes },
            files: files.count
        )
        summary.unreadable = unreadable == true ? "it had failed level 4 when it was copied" : nil
        summary.isBeforeUpgrade = beforeUpgrade == true
        summary.firstOfRun = firstOfRun
        return summary
    }

    /// Whether sending this copy creates a file with that path, permanently or temporarily.
    func accounts(for path: String) -> Bool {
        let ownPaths = files.map(\.path) + [Self.fileName, Self.markerName]
        return ownPaths.contains { own in
            let isPartOverSSH = path == own + ".part"
            let isPartOfRclone = path.hasPrefix(own + ".") && path.hasSuffix(".partial")
            return path == own || isPartOverSSH || isPartOfRclone
        }
    }

    /// The records of a cluster at a place, newest first, without the records that this release cannot read.
    package static func all(
        of cluster: ClusterID,
        at place: any CopyPlace,
        named name: String = fileName
    ) async throws(BackupError) -> [CopyRecord] {
        try await place.contents(of: name, in: cluster.text)
            .split(separator: UInt8(ascii: "\n"))
            .compactMap { try? JSONFile.value(CopyRecord.self, from: Array($0)) }
            .filter { $0.format == 1 && $0.cluster == cluster }
            .sorted { $0.id > $1.id }
    }
}
