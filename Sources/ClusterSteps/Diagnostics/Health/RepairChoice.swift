import BackupStore
import ClusterModel

/// Chooses the repairs that lose least, from what was seen: a pure function.
///
/// The order matters. Unusable certificates make a healthy etcd look lost, and a restore would then lose writes for nothing.
struct RepairChoice {
    let cluster: Cluster
    let observations: [HostObservation]
    let damage: DamageObservation
    let means: RepairMeans
    let nodes: ClusterNodes.Value?
    let cannotRebuild: RestoreObstacle?
    /// Whether a host is served through the VIP although no master answers here.
    let isServedFromAfar: Bool

    static let hostIsEmpty = "the host has no files of a cluster: it is new, or was reinstalled"

    var repairs: [Repair] { chosen.map(fitted) }

    /// A runbook that would refuse this cluster is replaced by the way that its refusal names.
    private func fitted(_ repair: Repair) -> Repair {
        guard let runbook = repair.command?.runbook,
            let obstacle = damage.layout?.firstObstacle(among: means.needs(runbook))
        else { return repair }
        var fitted = repair
        fitted.advice = "\(repair.advice). \(runbook) does not fit here: \(obstacle.text). Instead, \(obstacle.next)"
        fitted.command = nil
        return fitted
    }

    private var chosen: [Repair] {
        guard observations.contains(where: { $0.failure == nil }), !isServedFromAfar else { return [] }
        let members = MemberStates(cluster, observations, damage, means)
        let ofMasters = observations.compactMap { seen in seen.certificates.map { (seen.host.name, $0) } }
        if let repair = expired(on: ofMasters) ?? unusableCertificates(members) { return [repair] }
        if let repair = allMastersGone(members) ?? stoppedByRun(members) { return [repair] }
        switch members.quorum {
        case .unknown: return []
        case .lost: return [lostQuorum(members)].compactMap(\.self)
        case .held:
            if let repair = wrongData(members) { return [repair] }
            let ofWorkers = damage.certificates.sorted { $0.key < $1.key }.compactMap { expired(on: [$0]) }
            return observations.compactMap { repair(of: $0, members) } + ofWorkers
        }
    }

    private func expired(on hosts: [(HostName, HostCertificates.Value)]) -> Repair? {
        let found = hosts.map { host, value in
            let used = value.certificates.filter { $0.place == .file || $0.place == .kubeconfig }
            return (host: host, value: value, ended: used.filter { $0.notAfter.map { $0 <= value.now } ?? false })
        }.filter { !$0.ended.isEmpty }
        guard let first = found.first,
            CheckCertificates.Renewal(first.value, cluster.paths).isRepairedByRecovery(first.ended)
        else { return nil }
        let isOfWorker = cluster.host(named: first.host)?.role == .worker
        let parts = Repair.Scope.controlPlane.union([.vip, .capacity, .systemPods, .restarts, .aggregatedAPI])
        return Repair(
            scope: Repair.Scope(hosts: isOfWorker ? [first.host] : nil, parts: parts),
            cause: (
                .wrong, .certificates, found.map(\.host), "certificates have expired, among them \(first.ended[0].path)"
            ),
            advice: "Issue new certificates; no data is lost",
            command: means.command(
                "certificates-recover",
                observations.filter(\.isSilent).flatMap { ["--without", $0.host.name.text] }
            )
        )
    }

    /// A member also fails if its certificate is missing, damaged, or not valid by its host's clock; its data is then intact.
    private func unusableCertificates(_ members: MemberStates) -> Repair? {
        let hosts = observations.filter { seen in
            guard let value = seen.certificates, members.states[seen.host.name] == .failing else {
                return false
            }
            let isUnusable = value.certificates.contains { certificate in
                guard certificate.place == .file else { return false }
                guard let start = certificate.notBefore, let end = certificate.notAfter else { return true }
                return value.now < start || end <= value.now
            }
            return isUnusable || !value.missing.isEmpty
        }
        guard !hosts.isEmpty else { return nil }
        return Repair(
            scope: Repair.Scope(hosts: Set(hosts.map(\.host.name)), parts: [.etcd]),
            advice:
                "A certificate is missing or not valid on this host, so do not restore. This check names it and its repair",
            command: means.command("preflight", ["--only", "certificates", "--dry-run"])
        )
    }

    private func stoppedByRun(_ members: MemberStates) -> Repair? {
        let parked = members.hosts(that: .parked)
        guard !parked.isEmpty else { return nil }
        return Repair(
            scope: Repair.Scope(hosts: Set(parked), parts: [.etcd]),
            advice:
                "A run of Rollbook, or an operator, has turned this member off. To see whether a run is unfinished: rollbook runs",
            command: nil
        )
    }
}

extension HostObservation {
    /// The host does not answer.
    ///
    /// A host that refuses Rollbook is there, and so is not silent.
    var isSilent: Bool { failure != nil && !isClosed }
}
