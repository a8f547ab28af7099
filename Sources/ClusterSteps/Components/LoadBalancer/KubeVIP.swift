import ClusterModel
import RunEngine

/// kube-vip as a static pod of a master, and who holds its lease; nil where there is none.
///
/// Source: kube-vip.io "Flags and Environment Variables".
struct KubeVIP: ChangingFact {
    static let name = "kubevip.lease"

    let api: KubernetesAPI

    struct Lease: Codable, Sendable, Hashable {
        let namespace: String
        let name: String
        /// A node's name; empty without leader election, as with BGP.
        let holder: String
        /// This master's node name.
        let node: String
    }

    var command: RemoteCommand { api.command(Script.kubeVipLease, limit: .seconds(5)) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Lease? {
        try KubernetesRows(answer).about("lease", columns: 4).first.map {
            Lease(namespace: $0[0], name: $0[1], holder: $0[2], node: $0[3])
        }
    }

    /// Only clusters with a VIP, several masters and no load balancers are asked.
    static func lease(on master: Host?, _ facts: any FactReader) async -> Look<Lease?> {
        let cluster = facts.cluster
        guard let master, master.has(.master), cluster.vip != nil, cluster.hosts(in: .loadBalancer).isEmpty,
            cluster.hosts(in: .master).count > 1
        else { return .seen(nil) }
        return await facts.look(at: Self(api: KubernetesAPI(on: master, in: cluster)), on: master.name)
    }

    static func drain(_ lease: Lease) -> Decision {
        guard !lease.holder.isEmpty else {
            return .warning(
                "kube-vip announces the VIP without a lease, so clients of this API server cannot be sent elsewhere"
            )
        }
        return .change([
            PlannedChange(
                "move kube-vip's lease (now on \(lease.holder)) if this master has it at its turn; open connections are reset, and lb_enable cannot be drained"
            )
        ])
    }

    /// Hands the lease to a master that serves, then stops this master's kube-vip, which would keep the address until a renewal fails.
    static func move(_ context: StepContext) async throws {
        let master = try context.target.requiredHost
        guard let own = try await lease(on: master, context.facts).get() else { return }
        // Newer releases of kube-vip write a host name in lower case.
        guard own.holder.lowercased() == own.node.lowercased() else { return }
        let api = try await KubernetesAPI.chosen(context.facts, avoiding: master.name)
        guard let next = try await lease(on: api.master, context.facts).get() else {
            throw OperatorMessage.refusal("\(api.master.name) has no kube-vip to take the VIP")
        }
        try await api.kubectl(
            [
                "-n", own.namespace, "patch", "lease", own.name, "--type=merge", "-p",
                #"{"spec":{"holderIdentity":\#(BlockYAML.quoted(next.node))}}"#,
            ],
            in: context
        )
        try await context.output(of: RemoteCommand(Script.kubeVipRelease, [context.cluster.vip ?? ""]))
        try await context.wait(
            within: .seconds(30),
            failure: "the API does not answer at the VIP",
            next: Diagnosis.log(of: "kube-vip", on: api.master.name)
        ) {
            let fact = VIPReadiness(from: api.master, in: context.cluster)
            return switch await context.freshFacts().look(at: fact, on: api.master.name) {
            case .seen(let vip): vip.problem
            case .couldNotLook(let why): why.event
            }
        }
    }
}
