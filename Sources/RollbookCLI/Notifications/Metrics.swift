import ClusterModel
import LocalFiles
import SystemPackage

/// The samples in the file that node_exporter's textfile collector reads.
///
/// A file may hold those of many runbooks and clusters; each run replaces its own. Format: Prometheus text 0.0.4, without
/// timestamps, which the collector refuses.
struct Metrics {
    enum Name: String, CaseIterable {
        case end = "rollbook_run_last_end_timestamp_seconds"
        case success = "rollbook_run_last_success_timestamp_seconds"
        case duration = "rollbook_run_last_duration_seconds"
        case exitCode = "rollbook_run_last_exit_code"
        case isSuccess = "rollbook_run_last_succeeded"
        case skipped = "rollbook_run_skipped_total"
        case backupEnd = "rollbook_backup_last_run_timestamp_seconds"
        case backupSuccess = "rollbook_backup_last_success_timestamp_seconds"
        case backupExitCode = "rollbook_backup_last_exit_code"
        case backupDuration = "rollbook_backup_duration_seconds"
        case backupSkipped = "rollbook_backup_skipped_total"
        case snapshotBytes = "rollbook_backup_snapshot_bytes"
        case snapshotRevision = "rollbook_backup_snapshot_revision"
        case verifiedLevel = "rollbook_backup_verified_level"
        case certificateEnd = "rollbook_certificate_first_expiry_timestamp_seconds"
        case certificateDays = "rollbook_certificate_days_left"
        case sets = "rollbook_backup_sets"
        case restoreTest = "rollbook_backup_restore_test_success_timestamp_seconds"

        var isOfBackups: Bool { rawValue.hasPrefix("rollbook_backup_") }
        var type: String { rawValue.hasSuffix("_total") ? "counter" : "gauge" }

        var help: String {
            switch self {
            case .end: "When the last run of the runbook ended."
            case .success: "When the last run with exit code 0 ended."
            case .duration: "How long the last run took."
            case .exitCode: "Exit code of the last run (13: partial)."
            case .isSuccess: "1 if the last run had exit code 0, else 0."
            case .skipped: "Runs that did not start because another one was active."
            case .backupEnd: "When the last backup run ended."
            case .backupSuccess: "When the last backup run with exit code 0 ended."
            case .backupExitCode: "Exit code of the last backup run."
            case .backupDuration: "How long the last backup run took."
            case .backupSkipped: "Backup runs that did not start because another run was active."
            case .snapshotBytes: "Size of the newest good etcd snapshot."
            case .snapshotRevision: "etcd revision of the newest good snapshot."
            case .verifiedLevel: "Verification level (0 to 4) of the newest good backup."
            case .certificateEnd: "When the first certificate of the masters expires; rollbook health names it."
            case .certificateDays: "Days until then, at the last backup; renew with rollbook run certificates-renew."
            case .sets: "Number of published backups."
            case .restoreTest: "When a test restore last succeeded."
            }
        }
    }

    private let cluster: ClusterID
    /// By name, then by labels.
    private var samples: [Name: [String: Int64]] = [:]

    /// Changes a cluster's samples in the policy's files; returns what could not be written.
    ///
    /// A sample is in one file only, since node_exporter refuses one that it finds twice.
    static func update(
        _ policy: NotifyPolicy,
        of cluster: ClusterID,
        _ change: (inout Self) -> Void
    ) -> [OperatorMessage] {
        func write(_ file: String, without isElsewhere: (Name) -> Bool) -> OperatorMessage? {
            do throws(OperatorMessage) {
                try update(file, of: cluster) { metrics in
                    change(&metrics)
                    for name in Name.allCases where isElsewhere(name) { metrics.remove(name) }
                }
                return nil
            } catch { return error }
        }
        let ownFile = policy.backupMetricsFile == policy.metricsFile ? nil : policy.backupMetricsFile
        let failure = ownFile.flatMap { write($0) { !$0.isOfBackups } }
        // Alerts on backups must not fall silent because their own file cannot be written.
        let hasBackupsApart = ownFile != nil && failure == nil
        let otherFailure = policy.metricsFile.flatMap { write($0) { $0.isOfBackups && hasBackupsApart } }
        return [failure, otherFailure].compactMap(\.self)
    }

    /// The file is always complete and has mode 0644; lines that are not Rollbook's are dropped.
    private static func update(
        _ path: String,
        of cluster: ClusterID,
        _ change: (inout Self) -> Void
    ) throws(OperatorMessage) {
        let file = FilePath(path)
        var metrics = Self(String(decoding: (try? readFile(file, limit: 1 << 20)) ?? [], as: UTF8.self), of: cluster)
        change(&metrics)
        do {
            try publish(
                Array(metrics.text.utf8),
                as: file.name,
                in: file.folder,
                mode: FilePermissions(rawValue: 0o644),
                writer: "\(processNumber)"
            )
        } catch {
            // The file may be on the very disk that is full. Its existing blocks can still be overwritten.
            if error == .noSpace || error == .diskQuotaExceeded, (try? overwrite(file, with: metrics.text)) != nil {
                return
            }
            throw OperatorMessage(.storage, at: path, "cannot write the metrics: \(error)")
        }
    }

    /// Overwrites the file in place, padded with empty lines so that it keeps its blocks.
    private static func overwrite(_ path: FilePath, with text: String) throws {
        let file = try FileDescriptor.open(path, .writeOnly, options: [.noFollow, .closeOnExec])
        try file.closeAfter {
            let rest = Int(try file.seek(offset: 0, from: .end)) - text.utf8.count
            _ = try file.writeAll(toAbsoluteOffset: 0, (text + String(repeating: "\n", count: max(0, rest))).utf8)
        }
    }

    subscript(name: Name, runbook: String? = nil) -> Int64? {
        get { samples[name]?[labels(runbook)] }
        set { samples[name, default: [:]][labels(runbook)] = newValue }
    }

    /// Removes this cluster's samples of that name.
    private mutating func remove(_ name: Name) {
        let own = labels(nil)
        samples[name] = samples[name]?.filter { !$0.key.hasPrefix(own) }
    }

    private func labels(_ runbook: String?) -> String {
        "cluster=\"\(cluster)\"" + (runbook.map { ",runbook=\"\($0)\"" } ?? "")
    }

    private init(_ text: String, of cluster: ClusterID) {
        self.cluster = cluster
        let sample = /([a-z_]+)\{(cluster="[a-z0-9.-]+"(?:,runbook="[^"\\]+")?)\} (-?[0-9]{1,18})/
        for line in text.split(separator: "\n") {
            guard let match = line.wholeMatch(of: sample), let name = Name(rawValue: String(match.1)) else { continue }
            samples[name, default: [:]][String(match.2)] = Int64(match.3)
        }
    }

    private var text: String {
        Name.allCases.map { name in
            guard let values = samples[name], !values.isEmpty else { return "" }
            let lines = values.sorted { $0.key < $1.key }.map { "\(name.rawValue){\($0.key)} \($0.value)\n" }
            return "# HELP \(name.rawValue) \(name.help)\n# TYPE \(name.rawValue) \(name.type)\n" + lines.joined()
        }.joined()
    }
}
