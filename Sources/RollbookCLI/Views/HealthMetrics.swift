import ClusterModel
import ClusterSteps

/// What `health` found, as samples for node_exporter's textfile collector.
///
/// Anything that could not be checked has no sample, so that no alert reports it as down.
struct HealthMetrics {
    enum Name: String, CaseIterable {
        case timestamp = "rollbook_health_timestamp_seconds"
        case verdict = "rollbook_health_verdict"
        case canLose = "rollbook_health_can_lose"
        case findings = "rollbook_health_findings"
        case hostAnswers = "rollbook_health_host_answers"
        case memberHealthy = "rollbook_health_etcd_member_healthy"
        case databaseBytes = "rollbook_health_etcd_database_bytes"
        case quotaBytes = "rollbook_health_etcd_quota_bytes"
        case apiServerReady = "rollbook_health_api_server_ready"
        case balancerServes = "rollbook_health_load_balancer_serves"
        case vipAnswers = "rollbook_health_vip_answers"
        case vipHolders = "rollbook_health_vip_holders"
        case nodes = "rollbook_health_nodes"
        case nodesReady = "rollbook_health_nodes_ready"
        case certificateEnd = "rollbook_health_certificate_expiry_timestamp_seconds"
        case supportEnd = "rollbook_health_support_end_timestamp_seconds"
        case backup = "rollbook_health_backup_timestamp_seconds"
        case backupLimit = "rollbook_health_backup_max_age_seconds"

        var help: String {
            switch self {
            case .timestamp: "When the cluster was looked at."
            case .verdict: "1 for the verdict that it has, 0 for the others."
            case .canLose: "How many more of this role can be lost."
            case .findings: "Findings by part and severity; rollbook health names them."
            case .hostAnswers: "1 if the host answers over SSH."
            case .memberHealthy: "1 if the member answers without an error and knows a leader."
            case .databaseBytes: "Size of the member's database."
            case .quotaBytes: "The size at which it stops taking writes."
            case .apiServerReady: "1 if an object can be read through the master's own API server."
            case .balancerServes: "1 if its proxy runs, and what moves the VIP."
            case .vipAnswers: "1 if an API server answers through the VIP."
            case .vipHolders: "How many hosts hold the VIP."
            case .nodes: "Nodes of the cluster."
            case .nodesReady: "Those that are Ready, with a fresh lease."
            case .certificateEnd: "When the first certificate of the masters expires."
            case .supportEnd: "When the oldest API server's minor release loses its support."
            case .backup: "When the last verified backup on the admin machine was taken; 0 if there is none."
            case .backupLimit: "The age from which on a backup is missing."
            }
        }
    }

    private var lines: [Name: [String]] = [:]

    /// Uses the first of two inventories with the same id, because node_exporter refuses a sample that it finds twice.
    init(_ views: [HealthView]) {
        var known: Set<ClusterID> = []
        for view in views where known.insert(view.health.cluster.id).inserted {
            addVerdict(view)
            for seen in view.health.observations { add(seen, of: view.health) }
        }
    }

    var text: String {
        Name.allCases.flatMap { name in
            lines[name].map { ["# HELP \(name.rawValue) \(name.help)", "# TYPE \(name.rawValue) gauge"] + $0 } ?? []
        }.joined(separator: "\n")
    }

    private mutating func addVerdict(_ view: HealthView) {
        let health = view.health
        func note(_ name: Name, _ value: (some BinaryInteger)?, _ labels: KeyValuePairs<String, String> = [:]) {
            add(name, value.map { Int64(clamping: $0) }, of: health, labels)
        }
        note(.timestamp, view.moment.seconds)
        for verdict in ClusterHealth.Verdict.allCases {
            note(.verdict, verdict == health.verdict ? 1 : 0, ["verdict": verdict.rawValue])
        }
        if health.isMarginKnown {
            note(.canLose, health.spareMasters, ["role": "master"])
            note(.canLose, health.spareMembers, ["role": "etcd"])
            note(.canLose, health.spareBalancers, ["role": "load-balancer"])
        }
        for part in HealthPart.allCases {
            for severity in HealthFinding.Severity.allCases {
                let count = health.findings.count { $0.part == part && $0.severity == severity }
                note(.findings, count > 0 ? count : nil, ["part": part.rawValue, "severity": severity.rawValue])
            }
        }
        for (host, space) in view.members {
            note(.databaseBytes, space.bytes, ["host": host.text])
            note(.quotaBytes, space.quota, ["host": host.text])
        }
        let isVIPTried = health.observations.contains { $0.vip != nil }
        note(.vipAnswers, isVIPTried ? (health.isVIPAnswering ? 1 : 0) : nil)
        note(.vipHolders, health.cluster.vip == nil || health.verdict == .unknown ? nil : health.vipHolders.count)
        note(.nodes, health.kubernetes?.nodes?.total)
        note(.nodesReady, health.kubernetes?.nodes?.ready)
        note(.certificateEnd, health.certificates?.end.seconds)
        note(.supportEnd, health.kubernetes?.versions.first.flatMap(KubernetesSupport.init)?.end.seconds)
        let isBackupSilenced = health.silenced.contains { $0.finding.part == .backup }
        note(.backup, health.backup.map { $0.taken?.seconds ?? 0 })
        note(
            .backupLimit,
            isBackupSilenced ? nil : health.cluster.backup.maxAge.components.seconds
        )
    }

    private mutating func add(_ seen: HostObservation, of health: ClusterHealth) {
        let host = seen.host.name
        func note(_ name: Name, _ isSo: Bool?) { add(name, isSo.map { $0 ? 1 : 0 }, of: health, ["host": host.text]) }
        note(.hostAnswers, seen.failure == nil)
        if seen.etcd != nil, seen.etcd?.couldNotLook != true {
            note(.memberHealthy, health.etcd.healthy.contains { $0.host == host })
        }
        note(.apiServerReady, seen.api.map { _ in health.readyMasters.contains(host) })
        note(.balancerServes, seen.balancer.map { _ in health.servingBalancers.contains(host) })
    }

    /// Ids, host names and Rollbook's own words need no escapes.
    private mutating func add(
        _ name: Name,
        _ value: Int64?,
        of health: ClusterHealth,
        _ labels: KeyValuePairs<String, String>
    ) {
        guard let value else { return }
        let more = labels.map { ",\($0)=\"\($1)\"" }.joined()
        lines[name, default: []].append("\(name.rawValue){cluster=\"\(health.cluster.id)\"\(more)} \(value)")
    }
}
