import BackupStore
import ClusterModel
import ClusterSteps
import RunEngine
import FoundationEssentials

/// What `health` says, for people and for machines.
struct HealthView {
    let health: ClusterHealth
    /// Nil when no backup can be read here.
    var history: (any DatabaseHistory)?

    /// When the cluster was checked.
    var moment = UTCMoment(seconds: 0)
    /// Whether all causes, effects and hosts are listed, however many.
    var isVerbose = false

    /// The verdict, a line for each part of the cluster, then the causes of what is down and what is wrong.
    var text: String {
        var parts = [headline.escapedOnOneLine]
        if !overview.isEmpty { parts += [""] + aligned(overview) }
        for (title, rows) in CauseList(health, isVerbose: isVerbose).sections { parts += ["", title] + aligned(rows) }
        return parts.joined(separator: "\n")
    }

    var headline: String {
        let name = health.cluster.id.text
        switch health.verdict {
        case .unknown: return "The state of \(name) is unknown: no host answers."
        case .down: return "\(name) is down: \(health.outages.joined(separator: "; "))."
        case .well: return "\(name) is healthy. It can survive the loss of: \(losses)."
        case .degraded where !health.isSeenToWork: return "Rollbook cannot determine whether \(name) is up."
        case .degraded where !health.isMarginKnown:
            return "\(name) is up. Rollbook cannot determine how many more hosts may fail."
        case .degraded: return "\(name) is up. It can survive the loss of: \(losses)."
        }
    }

    /// `0 masters, 0 etcd members, 1 load balancer`.
    private var losses: String {
        let counts: [(Int?, String)] = [
            (health.spareMasters, "master"), (health.spareMembers, "etcd member"),
            (health.spareBalancers, "load balancer"),
        ]
        return counts.compactMap { count, word in count.map { "\($0) \(word)\($0 == 1 ? "" : "s")" } }.joined(
            separator: ", "
        )
    }

    var overview: [(String, String)] {
        guard health.verdict != .unknown else { return [] }
        let etcd = health.etcd
        let leader = etcd.leaderHost.map { ", leader \($0), revision \(etcd.highestRevision)" } ?? ""
        let unasked = etcd.unasked.isEmpty ? "" : ", \(etcd.unasked.count) could not be asked"
        let healthy = "\(etcd.healthyVoters) of \(etcd.voters) members healthy\(unasked)"
        var rows = [("etcd", "\(healthy), \(Quorum.needed(voters: etcd.voters)) needed\(leader)")]
        if let fullest = members.max(by: { $0.1.quotaPercent < $1.1.quotaPercent }) {
            rows.append(("database", "\(fullest.1.text) (\(fullest.0), the fullest)"))
            rows.append(("", growth(near: fullest)))
        }
        if let work = health.kubernetes?.etcdWork { rows.append(("etcd lately", Self.text(of: work))) }
        rows.append(("API servers", "\(health.readyMasters.count) of \(health.cluster.hosts(in: .master).count) ready"))
        let balancers = health.cluster.hosts(in: .loadBalancer)
        if !balancers.isEmpty {
            rows.append(("load balancers", "\(health.servingBalancers.count) of \(balancers.count) serve\(vip)"))
        } else if let mover = health.observations.lazy.compactMap(\.addresses?.mover).first {
            rows.append(("load balancers", "none: \(mover.name)\(vip)"))
        } else if let endpoint = health.cluster.endpoint {
            rows.append(("endpoint", "\(endpoint) \(health.isVIPAnswering ? "answers" : "gave no answer")"))
        }
        let workers = health.observations.filter { $0.host.role == .worker }
        if let kubernetes = health.kubernetes, kubernetes.nodes != nil {
            rows += Self.rows(of: kubernetes)
        } else if !workers.isEmpty {
            rows.append(("workers", "\(workers.count { $0.failure == nil }) of \(workers.count) answer"))
        }
        if let applications { rows.append(("applications", applications)) }
        if let versions { rows.append(("Kubernetes", versions)) }
        rows.append(("backup", health.backup?.text.map { "verified, \($0) old" } ?? "none verified on this machine"))
        if let obstacle = health.backup?.cannotRebuild { rows.append(("rebuild", obstacle.text)) }
        if let first = health.certificates { rows.append(("certificates", first.text)) }
        return rows
    }

    private static func text(of work: EtcdWork) -> String {
        let parts = [
            "\(work.elections) \(work.elections == 1 ? "election" : "elections") in 15 min",
            work.failedProposals.map { "\($0) failed proposals since the members started" },
            work.syncMicroseconds.map { "syncs take \($0 / 1000).\($0 % 1000 / 100) ms" },
        ]
        return parts.compactMap(\.self).joined(separator: ", ")
    }

    private static func rows(of kubernetes: KubernetesHealth) -> [(String, String)] {
        var rows = kubernetes.leaderships.map { leadership in
            let leads = leadership.leader.map { "\($0) leads" } ?? "no leader"
            let name = leadership.program == "kube-scheduler" ? "scheduler" : "controllers"
            return (name, "\(leads), \(leadership.standbys.count) on standby")
        }
        if let nodes = kubernetes.nodes {
            let cordoned = nodes.cordoned > 0 ? ", \(nodes.cordoned) cordoned" : ""
            rows.append(("nodes", "\(nodes.ready) of \(nodes.total) Ready\(cordoned)"))
        }
        if let pods = kubernetes.pods {
            let restarted = pods.restarted > 0 ? ", \(pods.restarted) restarted within an hour" : ""
            let pending = pods.pending > 0 ? "; \(pods.pending) without a node" : ""
            rows.append(
                ("pods", "\(pods.system - pods.unready) of \(pods.system) system pods ready\(restarted)\(pending)")
            )
        }
        func counted(_ what: String, _ tries: KubernetesHealth.Tries) -> String {
            tries.tried == 0 ? "\(what) not tried" : "\(what) from \(tries.worked) of \(tries.tried) nodes"
        }
        return rows + [("network", "\(counted("DNS", kubernetes.dns)), \(counted("a Service", kubernetes.service))")]
    }

    private var applications: String? {
        guard let count = health.applications else { return nil }
        let down = count.down.map(\.id).shortened(to: isVerbose ? .max : 5)
        return "\(count.complete) of \(count.total) have all their pods"
            + (down.isEmpty ? "" : "; no ready pod: \(down)")
    }

    /// `1.33.4, kubelets 1.32.9 to 1.33.4; supported until 2026-06-28`.
    private var versions: String? {
        func range(_ all: [KubernetesVersion]) -> String {
            [all.first, all.last].compactMap { $0?.description }.uniqued.joined(separator: " to ")
        }
        guard let kubernetes = health.kubernetes, let oldest = kubernetes.versions.first else { return nil }
        let areAlike = kubernetes.kubeletVersions.isEmpty || kubernetes.kubeletVersions == kubernetes.versions
        let kubelets = areAlike ? "" : ", kubelets \(range(kubernetes.kubeletVersions))"
        let support = KubernetesSupport(of: oldest)?.text(at: moment) ?? "the end of its support is not known"
        return "\(range(kubernetes.versions))\(kubelets); \(support)"
    }

    /// The growth of the fullest member, or of the next one if the backups have no data for it.
    private func growth(near fullest: (HostName, EtcdSpace)) -> String {
        let known = ([fullest] + members.sorted { $0.1.quotaPercent > $1.1.quotaPercent }).compactMap { host, space in
            history?.trend(of: host).map { (host: host, growth: DatabaseGrowth($0, now: space)) }
        }
        guard let best = known.first(where: { $0.growth.trend.bytesPerDay != nil }) ?? known.first else {
            return "growth is not known: no backup of this cluster can be read here"
        }
        return best.growth.text + (best.host == fullest.0 ? "" : " (\(best.host))")
    }

    private var vip: String {
        guard let vip = health.cluster.vip else { return "" }
        let holders = health.vipHolders.map(\.text).joined(separator: " and ")
        let place = health.isVIPAnswering ? "answers, on none of these hosts" : "not seen"
        return ", VIP \(vip) \(holders.isEmpty ? place : "on \(holders)")"
    }

    var members: [(HostName, EtcdSpace)] {
        health.etcd.statuses.filter(\.status.answers).map { ($0.host, EtcdSpace($0.status)) }
    }

    private func aligned(_ rows: [(String, String)]) -> [String] {
        let width = rows.map(\.0.count).max() ?? 0
        return rows.map { name, text in
            "  \(name.escapedOnOneLine)\(String(repeating: " ", count: width - name.count))  \(text.escapedOnOneLine)"
        }
    }

}
