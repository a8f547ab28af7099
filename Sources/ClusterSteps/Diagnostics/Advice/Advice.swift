package import ClusterModel
package import RunEngine

/// The results of checking a cluster's design and security, rule by rule.
package struct Advice: Sendable {
    package enum Outcome: Sendable, Hashable {
        case met(read: String)
        case remark(read: String, next: String)
        /// The facts that the rule needs could not be read.
        case unknown(why: String)
    }

    /// The outcomes, in the order of the rules.
    package let outcomes: [(rule: AdviceRule, outcome: Outcome)]

    package static func read(_ named: Cluster, _ cache: FactCache, now: UTCMoment) async -> Advice {
        Advice(await AdviceFacts(named, cache, now: now))
    }

    init(_ facts: AdviceFacts) {
        let (design, security) = (DesignAdvice(facts: facts), SecurityAdvice(facts: facts))
        outcomes = AdviceRule.allCases.map { rule in
            do throws(OperatorMessage) {
                let outcome =
                    switch rule {
                    case .masters: try design.masters()
                    case .members: try design.members()
                    case .balancers: design.balancers()
                    case .workers: try design.workers()
                    case .masterSize: try design.masterSize()
                    case .topology: try design.topology()
                    case .limits: try design.limits()
                    case .roundTrip: try design.roundTrip()
                    case .masterWorkloads: try design.masterWorkloads()
                    case .upgradeRoom: try design.upgradeRoom()
                    case .support: try design.support()
                    case .authorization: try security.authorization()
                    case .anonymous: try security.anonymous()
                    case .readOnlyPort: try security.readOnlyPort()
                    case .plainSecrets: try security.plainSecrets()
                    case .audit: try security.audit()
                    case .networkPolicies: try security.networkPolicies()
                    }
                return (rule, outcome)
            } catch {
                return (rule, .unknown(why: error.event))
            }
        }
    }
}

extension AdviceRule {
    /// What the rule requires, and the source of the rule.
    package var statement: (text: String, source: String) {
        let own = "Rollbook's rule of thumb"
        let availability = "kubernetes.io, Creating Highly Available Clusters with kubeadm"
        return switch self {
        case .masters: ("three masters or more", availability)
        case .members: ("an odd number of etcd members, from 3 to 7", "etcd.io, FAQ")
        case .balancers:
            (
                "with several masters, clients use a VIP that can move to a second host",
                "kubeadm, High Availability Considerations"
            )
        case .workers: ("two nodes or more for applications", own)
        case .masterSize:
            ("2 cores and 4 GB up to 5 nodes, 4 and 16 up to 100, 8 and 32 up to 500, then 16 and 64", own)
        case .topology: ("above 500 nodes, etcd has hosts of its own", own)
        case .limits:
            (
                "at most 5,000 nodes, 150,000 pods, 300,000 containers, 110 pods a node, 10,000 Services, 5,000 a namespace",
                "kubernetes.io, Considerations for large clusters; SIG Scalability, Thresholds"
            )
        case .roundTrip: ("the election timeout is at least ten round trips between members", "etcd.io, Tuning")
        case .masterWorkloads:
            ("where there are workers, masters run no applications", "kubernetes.io, Creating a cluster with kubeadm")
        case .upgradeRoom:
            ("the other nodes have room for the pods of one batch of rolling-upgrade, a fifth of the workers", own)
        case .support:
            (
                "the minor release still gets security fixes, for 60 days or more",
                "kubernetes.io, Releases; the 60 days are Rollbook's"
            )
        case .authorization:
            ("requests are authorized by Node and RBAC, never by AlwaysAllow", "kubernetes.io, Securing a Cluster")
        case .anonymous:
            (
                "clients without credentials get health and version only, and nothing of kubelets",
                "kubernetes.io, Role Based Access Control Good Practices; Kubelet authentication/authorization"
            )
        case .readOnlyPort:
            (
                "the kubelet's read-only port is closed: it shows all pods without a login",
                "kubernetes.io, Kubelet Configuration"
            )
        case .plainSecrets:
            ("the first provider for Secrets encrypts", "kubernetes.io, Encrypting Confidential Data at Rest")
        case .audit:
            (
                "an audit log has a policy and a place to go; without either, nothing is logged",
                "kubernetes.io, Auditing"
            )
        case .networkPolicies:
            (
                "a NetworkPolicy has an effect only with a network plugin that enforces it",
                "kubernetes.io, Network Policies"
            )
        }
    }
}
