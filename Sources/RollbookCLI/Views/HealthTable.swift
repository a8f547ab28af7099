import ClusterModel
import ClusterSteps

/// What `health --all` says: one row for each inventory.
struct HealthTable {
    struct Row {
        let inventory: String
        /// Nil where the inventory cannot be used.
        var view: HealthView?
    }

    let rows: [Row]

    /// The most severe exit code, with priority for a cluster that does not serve; 0 only if all clusters are healthy.
    var exitCode: ExitCode {
        let codes = rows.map { $0.view?.health.exitCode ?? .invalidInput }
        return [.security, .refused].first(where: codes.contains) ?? ExitCode.mostSevere(codes)
    }

    var text: String {
        var table = Table(
            ("CLUSTER", .left),
            ("VERDICT", .left),
            ("VERSION", .left),
            ("BACKUP", .right),
            ("CERTIFICATE EXPIRES", .left),
            ("FIRST CAUSE", .left)
        )
        for row in rows {
            guard let health = row.view?.health else {
                table.add(row.inventory, "invalid", "-", "-", "-", "its inventory cannot be used")
                continue
            }
            let causes = health.causes.filter { $0.severity != .slow }
            let first = (causes.first { $0.severity == .down } ?? causes.first)?.cause
            table.add(
                health.cluster.id.text,
                health.verdict.rawValue,
                health.kubernetes?.versions.first?.description ?? "-",
                health.backup?.text ?? "none",
                health.certificates.map { "\($0.end.date) (\($0.daysLeft) days)" } ?? "-",
                first.map { "\($0.hosts.first?.text ?? "cluster"): \($0.what)" } ?? ""
            )
        }
        return table.text
    }

    var json: JSONValue {
        let clusters: [JSONValue] = rows.map { row in
            let verdict = row.view?.health.verdict.rawValue ?? "invalid"
            return .object([
                "inventory": .string(row.inventory), "verdict": .string(verdict), "health": row.view?.json ?? .null,
            ])
        }
        return .object(["v": .integer(1), "clusters": .array(clusters)])
    }
}
