import Synchronization

/// Verifies a snapshot once for all who read the same unchanged file.
///
/// A restore needs the report for its plan and again for its test, and each verification hashes gigabytes.
package final class LastVerification: Sendable {
    /// The file stays open, so that no other file can get its inode.
    private let last = Mutex<(file: SnapshotFile, prefix: String, report: SnapshotReport)?>(nil)

    package init() {}

    package func report(
        of file: SnapshotFile,
        registryPrefix: String = SnapshotVerifier().registryPrefix
    ) throws(SnapshotProblem) -> SnapshotReport {
        if let known = last.withLock({ $0 }), known.file.opened == file.opened, known.prefix == registryPrefix {
            return known.report
        }
        let report = try SnapshotVerifier(registryPrefix: registryPrefix).verify(file)
        last.withLock { $0 = (file, registryPrefix, report) }
        return report
    }
}
