package import ClusterModel

/// Why a runbook could not use an intact backup.
package struct RestoreObstacle: Sendable, Hashable, Codable {
    package let why: String
    package let next: String?

    package init(why: String, next: String?) {
        self.why = why
        self.next = next
    }

    package var text: String { why.followed(by: next) }
}

/// The latest successful verification of each level after publication (Format.md §4).
struct VerificationLog: Sendable, Hashable, Codable {
    static let fileName = "verified.json"

    struct Check: Sendable, Hashable, Codable {
        var level: Int
        var at: UTCMoment
        var run: RunID?
    }

    struct Failure: Sendable, Hashable, Codable {
        var at: UTCMoment
        var why: String
    }

    var format = 1
    var checks: [Check] = []
    /// The latest verification at level 4, if it failed.
    var unreadable: Failure?
    /// What the admin machine lacked to restore the backup at the time it was taken.
    var cannotRestore: RestoreObstacle?

    /// Reads a backup's log; a log that is missing, damaged or in a newer format counts as empty.
    static func read(_ directory: Directory) throws(BackupError) -> VerificationLog {
        do throws(BackupError) {
            let bytes = try directory.contents(of: fileName, limit: 1 << 16)
            let log = try? JSONFile.value(VerificationLog.self, from: bytes)
            return log.map { $0.format == 1 ? $0 : VerificationLog() } ?? VerificationLog()
        } catch .notFound {
            return VerificationLog()
        } catch .integrity {
            return VerificationLog()
        }
    }

    mutating func note(_ check: Check) {
        checks.removeAll { $0.level == check.level }
        checks.append(check)
        if check.level == 4 { (unreadable, cannotRestore) = (nil, nil) }
        checks.sort { $0.level < $1.level }
    }
}

/// The file that protects a backup from deletion by retention.
enum Pin { static let fileName = ".keep" }

/// Why a backup was moved to `bad` or `quarantine` (Format.md §4).
struct Reason: Sendable, Hashable, Codable {
    static let fileName = "reason.json"

    var format = 1
    var at: UTCMoment
    var reason: String
    var findings: [Finding]
}

extension Directory {
    /// Replaces a small JSON file durably.
    func writeNote(_ name: String, _ value: some Encodable) throws(BackupError) {
        let bytes: [UInt8]
        do {
            bytes = try JSONFile.bytes(of: value)
        } catch {
            throw .unpublishable(path(of: name), why: "cannot be written as JSON")
        }
        try writeFile(name, bytes)
        try sync()
    }
}

extension BackupStore {
    /// Notes that a published backup passed a verification of `level`.
    package func noteVerified(_ id: BackupID, level: Int, at: UTCMoment, run: RunID? = nil) throws(BackupError) {
        let directory = try published(id)
        var log = try VerificationLog.read(directory)
        log.note(VerificationLog.Check(level: level, at: at, run: run))
        try directory.writeNote(VerificationLog.fileName, log)
    }

    /// Notes that a published backup failed level 4.
    package func noteUnreadable(_ id: BackupID, why: String, at: UTCMoment) throws(BackupError) {
        let directory = try published(id)
        var log = try VerificationLog.read(directory)
        log.checks.removeAll { $0.level == 4 }
        log.unreadable = VerificationLog.Failure(at: at, why: why)
        try directory.writeNote(VerificationLog.fileName, log)
    }

    /// Notes that this admin machine could not restore a published backup.
    package func note(_ obstacle: RestoreObstacle, toRestoring id: BackupID) throws(BackupError) {
        let directory = try published(id)
        var log = try VerificationLog.read(directory)
        log.cannotRestore = obstacle
        try directory.writeNote(VerificationLog.fileName, log)
    }

    /// Protects a backup from deletion by retention; `reason` is a note for operators.
    package func pin(_ id: BackupID, reason: String) throws(BackupError) {
        let directory = try published(id)
        try directory.writeFile(Pin.fileName, Array((reason + "\n").utf8))
        try directory.sync()
    }

    /// Moves a published backup that no longer verifies out of the catalogue, to `bad/` (fault B12).
    package func markBad(_ id: BackupID, reason: String, findings: [Finding], at: UTCMoment) throws(BackupError) {
        let bad = try side(.bad)
        try folder.moveDirectory(id.text, to: bad)
        try hook(.movedToBad)
        try bad.sync()
        try folder.sync()
        let note = Reason(at: at, reason: reason, findings: findings)
        try bad.subdirectory(id.text).writeNote(Reason.fileName, note)
        try hook(.badReasonWritten)
    }

    /// The directory of a published backup; throws `notFound`.
    func published(_ id: BackupID) throws(BackupError) -> Directory {
        do throws(BackupError) {
            return try folder.subdirectory(id.text)
        } catch .notFound {
            throw .notFound(id.text)
        }
    }
}

extension StagedBackup {
    /// Moves a backup that failed verification to `quarantine`, where it does not count and an operator can inspect it (fault K03).
    ///
    /// With `encryption`, plain files are encrypted first, or removed if that fails, so that quarantine holds no plain text either.
    package func quarantine(
        reason: String,
        findings: [Finding],
        at: UTCMoment,
        encryption: AgeEncryption?,
        time: any TimeSource
    ) async throws(BackupError) {
        if let encryption {
            for folderName in try directory.names() where BackupFileName.Folder(rawValue: folderName) != nil {
                let folder = try directory.subdirectory(folderName)
                for leaf in try folder.names() where !leaf.hasSuffix(".age") {
                    if let name = BackupFileName("\(folderName)/\(leaf)"),
                        (try? await seal(name, with: encryption, time: time)) != nil
                    {
                        continue
                    }
                    try folder.removeFile(leaf)
                }
            }
        }
        try directory.writeNote(Reason.fileName, Reason(at: at, reason: reason, findings: findings))
        let quarantine = try store.side(.quarantine)
        try staging.moveDirectory(id.text, to: quarantine)
        try quarantine.sync()
        try staging.sync()
    }
}
