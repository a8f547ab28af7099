package import ClusterModel

/// Everything in one cluster's folder.
package struct Catalogue: Sendable, Hashable {
    /// An entry in the folder that is not a usable backup; Rollbook leaves it untouched.
    package struct Problem: Sendable, Hashable {
        package let name: String
        package let what: String
        /// Whether the entry is named like a backup; retention refuses to run while such an entry exists.
        package let isSet: Bool
    }

    /// Published backups with a readable manifest, newest first.
    package var sets: [BackupSummary]
    package var problems: [Problem]
    package var bad: [BackupID]
    package var quarantined: [BackupID]
    package var staging: [BackupID]
    package var trash: [BackupID]

    package var newestGood: BackupSummary? { sets.first(where: \.isGood) }
}

extension BackupStore {
    /// Lists the folder and parses the manifests, without checking the other files.
    ///
    /// An unsafe mode or owner of a backup is listed as a problem. An unsafe mode or owner of the store itself throws.
    package func catalogue() throws(BackupError) -> Catalogue {
        var catalogue = Catalogue(sets: [], problems: [], bad: [], quarantined: [], staging: [], trash: [])
        let sides = Set(Side.allCases.map(\.rawValue) + [CopyNote.folder, ProgramShelf.folder])
        for name in try folder.names() where !sides.contains(name) {
            guard let id = BackupID(name) else {
                catalogue.problems.append(.init(name: name, what: "is not the name of a backup", isSet: false))
                continue
            }
            do throws(BackupError) {
                catalogue.sets.append(try summary(of: id))
            } catch .storage(let path, let doing, let number) {
                throw .storage(path: path, doing: doing, errno: number)
            } catch .integrity(_, let findings) {
                catalogue.problems.append(.init(name: name, what: findings.summary, isSet: true))
            } catch {
                catalogue.problems.append(.init(name: name, what: error.message.event, isSet: true))
            }
        }
        catalogue.sets.sort { $0.id > $1.id }
        catalogue.bad = try ids(in: .bad)
        catalogue.quarantined = try ids(in: .quarantine)
        catalogue.staging = try ids(in: .staging)
        catalogue.trash = try ids(in: .trash)
        return catalogue
    }

    /// One published backup; throws `notFound`, or `integrity` when its manifest cannot be relied on.
    package func summary(of id: BackupID) throws(BackupError) -> BackupSummary {
        let directory = try published(id)
        let (manifest, digest) = try SetReader(directory, id: id, cluster: cluster).manifest()
        let log = try VerificationLog.read(directory)
        let level = log.checks.reduce(manifest.verification.level) { max($0, $1.level) }
        let pinned = try directory.attributes(of: Pin.fileName) != nil
        var summary = BackupSummary(manifest, digest, level: min(level, 4), pinned: pinned)
        summary.unreadable = log.unreadable?.why
        summary.cannotRestore = log.cannotRestore
        return summary
    }

    /// The manifest of one published backup and the SHA-256 of its bytes.
    package func manifest(of id: BackupID) throws(BackupError) -> (manifest: Manifest, sha256: String) {
        let (manifest, digest) = try SetReader(try published(id), id: id, cluster: cluster).manifest()
        return (manifest, digest.sha256)
    }

    func ids(in side: Side) throws(BackupError) -> [BackupID] {
        guard let directory = try folder.subdirectoryIfPresent(side.rawValue) else { return [] }
        return try directory.names().compactMap { BackupID($0) }.sorted()
    }
}

/// The result of `backups status`: whether a good backup exists that is recent enough.
package struct BackupStatus: Sendable, Hashable {
    package enum Verdict: String, Sendable, Hashable { case fresh, stale, none, clockInDoubt }

    package let verdict: Verdict
    package let newestGood: BackupSummary?
    package let age: Duration?

    /// Checks the newest good backup; if it is more than five minutes in the future, the clock is wrong.
    package init(_ catalogue: Catalogue, maxAge: Duration, now: UTCMoment) {
        newestGood = catalogue.newestGood
        age = newestGood?.age(at: now)
        guard let age else {
            verdict = .none
            return
        }
        verdict = age < .seconds(-300) ? .clockInDoubt : age > maxAge ? .stale : .fresh
    }

    /// 0 if the backup is fresh, otherwise 4: monitoring must alert, and nothing was changed.
    package var exitCode: ExitCode { verdict == .fresh ? .done : .refused }
}
