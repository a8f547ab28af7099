import ClusterModel

/// One alert of a cluster.
///
/// A target that Prometheus has never reached does not count as down: kubeadm's components listen only on the loopback by default. What
/// `health` sees over SSH always counts. The limits for etcd's latency come from etcd's own monitoring mixin.
struct AlertRule {
    let name: String
    let expression: String
    let wait: String
    let severity: String
    /// `HOST` stands for the alert's host.
    let summary: String
    let next: String

    private init(
        _ name: String,
        _ severity: String,
        for wait: String,
        _ expression: String,
        _ summary: String,
        next: String = "rollbook health"
    ) {
        self.name = name
        self.severity = severity
        self.wait = wait
        self.expression = expression
        self.summary = summary
        self.next = next
    }

    /// Writes the series of one cluster.
    private struct Series {
        let cluster: ClusterID

        subscript(name: String, labels: String...) -> String {
            "\(name){\((["cluster=\"\(cluster)\""] + labels).joined(separator: ","))}"
        }

        subscript(name: HealthMetrics.Name) -> String { self[name.rawValue] }

        /// Targets that were up within a week, and are not now.
        func lost(_ part: String) -> String {
            let up = self["up", "part=~\"\(part)\""]
            return "(\(up) == 0 and max_over_time(\(up)[7d]) == 1)"
        }

        /// Targets that `health` finds down, or that Prometheus has lost and `health` does not find working.
        func down(_ part: String, by sample: HealthMetrics.Name) -> String {
            byHost("(\(lost(part)) unless on (host) \(self[sample]) == 1) or \(self[sample]) == 0")
        }

        var isWell: String { "\(self[HealthMetrics.Name.verdict.rawValue, "verdict=\"well\""]) == 1" }

        func byHost(_ expression: String) -> String { "max by (cluster, host) (\(expression))" }
        func whole(_ expression: String) -> String { "max by (cluster) (\(expression))" }

        func slowest(_ histogram: String) -> String {
            "histogram_quantile(0.99, sum by (cluster, host, le) (rate(\(self[histogram + "_bucket"])[5m])))"
        }
    }

    static func all(of cluster: ClusterID) -> [AlertRule] {
        let series = Series(cluster: cluster)
        return ofEtcd(series) + ofControlPlane(series) + ofBalancers(series) + ofUpkeep(series)
    }

    private static func ofEtcd(_ series: Series) -> [AlertRule] {
        let disk = "rollbook plan preflight --only etcd-disk"
        let scraped = "\(series["etcd_mvcc_db_total_size_in_bytes"]) / \(series["etcd_server_quota_backend_bytes"])"
        let fill = series.byHost("\(scraped) or \(series[.databaseBytes]) / \(series[.quotaBytes])")
        return [
            AlertRule(
                "EtcdMemberDown",
                "critical",
                for: "5m",
                series.down("etcd", by: .memberHealthy),
                "The etcd member on HOST is down."
            ),
            AlertRule(
                "EtcdNoLeader",
                "critical",
                for: "1m",
                series.byHost("\(series["etcd_server_has_leader"]) == 0"),
                "The etcd member on HOST knows no leader."
            ),
            AlertRule(
                "EtcdHighCommitDurations",
                "warning",
                for: "10m",
                series.slowest("etcd_disk_backend_commit_duration_seconds") + " > 0.25",
                "1 % of etcd's commits on HOST take more than 250 ms.",
                next: disk
            ),
            AlertRule(
                "EtcdHighFsyncDurations",
                "warning",
                for: "10m",
                series.slowest("etcd_disk_wal_fsync_duration_seconds") + " > 0.5",
                "1 % of etcd's syncs on HOST take more than 500 ms.",
                next: disk
            ),
            AlertRule(
                "EtcdFrequentElections",
                "warning",
                for: "5m",
                series.whole("increase(\(series["etcd_server_leader_changes_seen_total"])[15m]) >= 5"),
                "etcd has had five leaders or more in 15 minutes.",
                next: disk + " --only reachability"
            ),
            AlertRule(
                "EtcdProposalsFailing",
                "warning",
                for: "15m",
                series.byHost("increase(\(series["etcd_server_proposals_failed_total"])[5m]) > 0"),
                "etcd's proposals keep failing on HOST."
            ),
            AlertRule(
                "EtcdDatabaseNearQuota",
                "warning",
                for: "10m",
                fill + " > 0.8",
                "etcd's database on HOST is above 80 % of its quota.",
                next: "rollbook plan etcd-maintenance"
            ),
        ]
    }

    private static func ofControlPlane(_ series: Series) -> [AlertRule] {
        func requests(_ selector: String) -> String { "sum by (cluster, host) (rate(\(selector)[5m]))" }
        func verdict(_ names: String) -> String {
            series.whole("\(series[HealthMetrics.Name.verdict.rawValue, "verdict=~\"\(names)\""]) == 1")
        }
        // Probes of /readyz are counted too, without a component, and answer 500 in every orderly restart.
        let ofClients = #"component="apiserver""#
        let all = requests(series["apiserver_request_total", ofClients])
        let failing = requests(series["apiserver_request_total", ofClients, #"code=~"5..""#])
        return [
            AlertRule("ClusterDown", "critical", for: "2m", verdict("down"), "The cluster does not work."),
            AlertRule(
                "ClusterDegraded",
                "warning",
                for: "15m",
                verdict("degraded|unknown"),
                "Something is down or wrong, or could not be looked at."
            ),
            AlertRule(
                "APIServerDown",
                "critical",
                for: "5m",
                series.down("api-server", by: .apiServerReady),
                "The API server on HOST does not serve."
            ),
            AlertRule(
                "APIServerErrors",
                "warning",
                for: "10m",
                "\(failing) / \(all) > 0.05",
                "The API server on HOST fails more than 5 % of its requests."
            ),
            AlertRule(
                "SchedulerDown",
                "warning",
                for: "10m",
                series.byHost("\(series.lost("scheduler")) unless on () \(series.isWell)"),
                "The scheduler on HOST is down."
            ),
            AlertRule(
                "ControllerManagerDown",
                "warning",
                for: "10m",
                series.byHost("\(series.lost("controller-manager")) unless on () \(series.isWell)"),
                "The controller manager on HOST is down."
            ),
        ]
    }

    private static func ofBalancers(_ series: Series) -> [AlertRule] {
        let vip = "rollbook plan preflight --only vip"
        return [
            AlertRule(
                "LoadBalancerDown",
                "critical",
                for: "3m",
                series.down("load-balancer", by: .balancerServes),
                "The load balancer HOST does not serve.",
                next: "rollbook plan preflight --only load-balancer"
            ),
            AlertRule(
                "VIPDown",
                "critical",
                for: "2m",
                series.whole("\(series[.vipAnswers]) == 0"),
                "No API server answers through the VIP.",
                next: vip
            ),
            AlertRule(
                "VIPOnSeveralHosts",
                "critical",
                for: "2m",
                series.whole("\(series[.vipHolders]) > 1"),
                "Several hosts hold the VIP.",
                next: vip
            ),
        ]
    }

    private static func ofUpkeep(_ series: Series) -> [AlertRule] {
        let renew = "rollbook plan certificates-renew"
        // A backup that was deleted, or a file that is gone, must not end an alert.
        func latest(_ name: HealthMetrics.Name) -> String { series.whole("max_over_time(\(series[name])[7d])") }
        let never = "(absent(\(series[.timestamp])) and on () up{rollbook=\"\(series.cluster)\"} == 1)"
        let daysLeft = "(\(series.whole(series[.certificateEnd])) - time()) / 86400"
        return [
            AlertRule(
                "CertificateEndsSoon",
                "warning",
                for: "1h",
                daysLeft + " < 30",
                "A certificate of the masters expires within 30 days.",
                next: renew
            ),
            AlertRule(
                "CertificateEndsThisWeek",
                "critical",
                for: "5m",
                daysLeft + " < 7",
                "A certificate of the masters expires within 7 days.",
                next: renew
            ),
            AlertRule(
                "BackupTooOld",
                "critical",
                for: "5m",
                "time() - \(latest(.backup)) > \(series.whole(series[.backupLimit]))",
                "The last verified backup is too old.",
                next: "rollbook runs --runbook nightly-backup"
            ),
            AlertRule(
                "HostSilent",
                "critical",
                for: "5m",
                series.byHost("\(series[.hostAnswers]) == 0"),
                "HOST does not answer over SSH."
            ),
            AlertRule(
                "MetricsUnreachable",
                "warning",
                for: "30m",
                series.byHost("\(series.lost(".+")) and on () \(series.isWell)"),
                "The cluster is healthy, but Prometheus cannot read metrics of HOST any more.",
                next: "see Status, Targets in Prometheus"
            ),
            AlertRule(
                "HealthNotWritten",
                "critical",
                for: "5m",
                "time() - \(latest(.timestamp)) > 600 or \(never)",
                "rollbook health has written no metrics for ten minutes, so most of these alerts are blind.",
                next: "on the admin machine: systemctl status rollbook-health-\(series.cluster)"
            ),
        ]
    }
}
