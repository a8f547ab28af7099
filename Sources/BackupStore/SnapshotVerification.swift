import ClusterModel
import SystemPackage

/// Level 2 of one snapshot: its plain text is what was stored, and a valid database with the manifest's facts.
struct SnapshotVerification: Sendable {
    let findings: [Finding]
    /// Only of the best snapshot, which level 3 goes on with.
    var best: (plain: CopiedFile, facts: SnapshotFacts)?
}

extension BackupStore {
    /// Verifies the snapshots at the same time if all plain copies fit here, and else one after another.
    func verifySnapshots(
        of manifest: Manifest,
        _ request: VerificationRequest
    ) async throws(BackupError) -> [SnapshotVerification] {
        let best = manifest.bestSnapshot
        let others = request.opensEverySnapshot ? manifest.snapshots.filter { $0 != best } : []
        // The copy of the best one stays, so it comes last.
        let ordered = others + manifest.snapshots.filter { $0 == best }
        let needed = ordered.reduce(1 << 30) { $0 + $1.file.plain.bytes + $1.file.stored.bytes }
        let limit = try folder.freeBytes() >= needed ? Int.max : 1
        let results = await ordered.concurrentMap(limit: limit) {
            snapshot -> Result<SnapshotVerification, BackupError> in
            do throws(BackupError) {
                return .success(try await verify(snapshot, isBest: snapshot == best, in: manifest.id, request))
            } catch .integrity(_, let findings) {
                return .success(SnapshotVerification(findings: findings))
            } catch {
                return .failure(error)
            }
        }
        return try results.map { result throws(BackupError) in try result.get() }
    }

    private func verify(
        _ snapshot: StoredSnapshot,
        isBest: Bool,
        in id: BackupID,
        _ request: VerificationRequest
    ) async throws(BackupError) -> SnapshotVerification {
        func fault(_ what: String) -> SnapshotVerification {
            SnapshotVerification(findings: [Finding(level: 2, path: snapshot.file.path, what: what)])
        }
        let plain = try await plainText(of: snapshot.file, in: id, SnapshotAccess(request))
        let found: CheckedSnapshot
        do { found = try request.checker.check(plain) } catch { return fault(error.description) }
        guard found.digest == snapshot.file.plain else { return fault("its plain content is not what was stored") }
        guard found.facts.agree(with: snapshot.facts) else {
            return fault("its revision, keys or hash do not match the manifest")
        }
        return SnapshotVerification(findings: [], best: isBest ? (plain, found.facts) : nil)
    }
}
