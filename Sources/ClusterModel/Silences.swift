/// What a finding of `health` is about.
///
/// These names are in its JSON and its metrics.
package enum HealthPart: String, Sendable, Hashable, Codable, CaseIterable {
    case host, unseen, clock, certificates, vip, runtime, kubelet, unit, node, cordon, capacity, scheduler, version,
        restarts
    case reinstalled
    case etcd
    case etcdData = "etcd-data"
    case etcdLeader = "etcd-leader"
    case etcdMembers = "etcd-members"
    case etcdSpace = "etcd-space"
    case etcdDisk = "etcd-disk"
    case etcdElections = "etcd-elections"
    case etcdProposals = "etcd-proposals"
    case apiServer = "api-server"
    case controllerManager = "controller-manager"
    case balancer = "load-balancer"
    case balancerSetup = "load-balancer-setup"
    case failover
    case nodeCondition = "node-condition"
    case kubeletEndpoint = "kubelet-endpoint"
    case systemPods = "system-pods"
    case pendingPods = "pending-pods"
    case podNetwork = "pod-network"
    case aggregatedAPI = "aggregated-api"
    case dns, service, webhook, backup
    /// Only runs have such findings: `health` does not judge a cluster by its applications.
    case application

    /// The parts that can be silenced: their findings may be intended, or caused by a cluster's own network rules.
    ///
    /// A finding that shows an outage for certain is reported all the same.
    package static let optional: [Self] = [
        .aggregatedAPI, .backup, .dns, .kubeletEndpoint, .nodeCondition, .pendingPods, .podNetwork, .restarts, .service,
        .systemPods,
        .webhook,
    ]
}

/// The rules of `advise`.
package enum AdviceRule: String, Sendable, Hashable, CaseIterable {
    case masters = "master-count"
    case members = "member-count"
    case balancers = "load-balancer-count"
    case workers = "worker-count"
    case masterSize = "master-size"
    case topology = "etcd-topology"
    case limits
    case roundTrip = "etcd-round-trip"
    case masterWorkloads = "master-workloads"
    case upgradeRoom = "upgrade-room"
    case support
    case authorization
    case anonymous = "anonymous-access"
    case readOnlyPort = "kubelet-read-only-port"
    case plainSecrets = "plain-secrets"
    case audit = "audit-log"
    case networkPolicies = "network-policies"
}

/// The findings and warnings that an inventory has silenced, each with the operator's reason.
package struct Silences: Sendable, Hashable {
    package static let names = HealthPart.optional.map(\.rawValue) + AdviceRule.allCases.map(\.rawValue)

    private let reasons: [String: String]

    package init(_ reasons: [String: String] = [:]) { self.reasons = reasons }

    package subscript(part: HealthPart) -> String? { reasons[part.rawValue] }
    package subscript(rule: AdviceRule) -> String? { reasons[rule.rawValue] }
}
