import ClusterModel

/// A folder at a place that is named like a backup, and what its files show about who created it (Format.md §7).
///
/// The name alone proves nothing: operators mirror the store with rsync, and later releases write their own records.
struct CopyFolder: Sendable {
    enum Kind: Sendable, Hashable {
        /// A complete copy, with no other files.
        case copy(CopyRecord)
        /// A complete copy with a file that Rollbook did not put there; it counts as a copy, and is never removed.
        case shared(CopyRecord, stranger: String)
        /// The leftovers of an interrupted transfer or removal of a copy.
        case unfinished(CopyRecord)
        /// Any other folder, which does not count as a copy and is never removed.
        case unknown(why: String)
    }

    let id: BackupID
    let files: Set<String>
    /// The folder's `copy.json` and `unfinished.json`, if this release can read them.
    let record: CopyRecord?
    let marker: CopyRecord?

    var kind: Kind {
        if files.contains(CopyRecord.fileName) { return kindWithRecord }
        guard let marker, files.contains(CopyRecord.markerName) else {
            return .unknown(why: "it has no \(CopyRecord.fileName)")
        }
        if let stranger = stranger(to: marker) { return .unknown(why: Self.isStranger(stranger)) }
        return .unfinished(marker)
    }

    private var kindWithRecord: Kind {
        guard let record else { return .unknown(why: Self.unreadableRecord) }
        if let marker, marker != record { return .unknown(why: "it was being sent again, and that was interrupted") }
        if let missing = record.files.first(where: { !files.contains($0.path) }) {
            return .unknown(why: "it lacks \(missing.path)")
        }
        if let stranger = stranger(to: record) { return .shared(record, stranger: stranger) }
        return .copy(record)
    }

    /// The summary that retention uses; nil unless the folder is a complete copy.
    ///
    /// `isPinned` says whether the backup is pinned on the admin machine.
    func summary(isPinned: Bool) -> BackupSummary? {
        switch kind {
        case .copy(let record): record.summary(isPinned: isPinned)
        case .shared(let record, _): record.summary(isPinned: true)
        case .unfinished, .unknown: nil
        }
    }

    /// Why Rollbook will never remove the folder; nil if it may.
    var reasonToLeaveAlone: String? {
        switch kind {
        case .copy, .unfinished: nil
        case .shared(_, let stranger): Self.isStranger(stranger)
        case .unknown(let why): why
        }
    }

    /// Why a copy must not be sent to this folder: Rollbook would then treat everything in the folder as its own.
    func obstacle(toSending copy: CopyRecord) -> String? {
        if files.contains(CopyRecord.fileName), record == nil { return Self.unreadableRecord }
        return stranger(to: copy).map(Self.isStranger)
    }

    private func stranger(to record: CopyRecord) -> String? { files.sorted().first { !record.accounts(for: $0) } }

    private static let unreadableRecord = "its \(CopyRecord.fileName) cannot be read by this version"

    private static func isStranger(_ path: String) -> String { "Rollbook did not put \(path) there" }

    /// The folders of a cluster at a place, newest first.
    static func all(of cluster: ClusterID, at place: any CopyPlace) async throws(BackupError) -> [CopyFolder] {
        var files: [BackupID: Set<String>] = [:]
        for path in try await place.files(in: cluster.text) {
            let parts = path.split(separator: "/", maxSplits: 1).map(String.init)
            guard parts.count == 2, let id = BackupID(parts[0]) else { continue }
            files[id, default: []].insert(parts[1])
        }
        func records(named name: String) async throws(BackupError) -> [CopyRecord] {
            guard files.values.contains(where: { $0.contains(name) }) else { return [] }
            return try await CopyRecord.all(of: cluster, at: place, named: name)
        }
        let finished = try await records(named: CopyRecord.fileName)
        let markers = try await records(named: CopyRecord.markerName)
        return files.sorted { $0.key > $1.key }.map { id, files in
            CopyFolder(
                id: id,
                files: files,
                record: finished.first { $0.id == id },
                marker: markers.first { $0.id == id }
            )
        }
    }
}
