package import ClusterModel

/// What a copy consists of, and the only proof that Rollbook made it.
///
/// It is written twice: first as the marker, and last under its own name. A folder without the second is no copy, however
/// many files it has.
package struct CopyRecord: Sendable, Hashable, Codable {
    package static let fileName = "copy.json"
    /// Its name while the copy is being sent or removed.
    package static let markerName = "unfinished.json"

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
    /// True if the set had failed level 4 by then, else nil.
    ///
    /// The reason stays on the controller: it names objects.
    var unreadable: Bool?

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
        return summary
    }

    /// Whether sending this copy makes a file of that path, for good or while it is under way.
    func accounts(for path: String) -> Bool {
        let ownPaths = files.map(\.path) + [Self.fileName, Self.markerName]
        return ownPaths.contains { own in
            let isPartOverSSH = path == own + ".part"
            let isPartOfRclone = path.hasPrefix(own + ".") && path.hasSuffix(".partial")
            return path == own || isPartOverSSH || isPartOfRclone
        }
    }

    /// The records of a cluster at a place, newest first; what this version does not understand is not among them.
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
