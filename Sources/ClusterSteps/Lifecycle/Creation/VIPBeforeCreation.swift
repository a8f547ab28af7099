import ClusterModel
import RunEngine

/// What answers at the VIP, as seen from the first master of a cluster that does not exist yet.
struct VIPBeforeCreation: ChangingFact {
    static let name = "vip.before-creation"

    let command: RemoteCommand

    init(_ vip: String, in cluster: Cluster) {
        let port = cluster.loadBalancerPort
        command = RemoteCommand(
            Script.vipBeforeCreation,
            [vip, "\(port)", vip.withPort(port), cluster.paths.kubernetes]
        )
    }

    struct Value: Codable, Sendable, Hashable {
        enum Answer: String, Codable { case free, host, api }

        let answer: Answer
        /// Whether this host has kube-vip or keepalived, so that it can hold a VIP itself.
        let hasCarrier: Bool
        /// A manifest that gives kube-vip the host's `admin.conf`.
        let manifestWithAdminConf: String?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        guard let found = Value.Answer(rawValue: try output.line("taken")) else {
            throw IncompleteAnswer(section: "taken")
        }
        return Value(
            answer: found,
            hasCarrier: !(try output.lines("carrier").isEmpty),
            manifestWithAdminConf: try output.lines("admin").first
        )
    }

    /// The plan's warning if the masters carry the VIP and some of them could not take it.
    ///
    /// This is no refusal, because keepalived may be added to a master after it has joined. `kubevip.install` adds kube-vip.
    static func warning(_ facts: any FactReader, on target: StepTarget) async throws -> PlannedChange? {
        let cluster = facts.cluster
        guard let vip = cluster.vip, cluster.hosts(in: .loadBalancer).isEmpty else { return nil }
        let fact = Self(vip, in: cluster)
        guard try await facts.read(fact, on: target.name).hasCarrier else { return nil }
        guard await KubeVIPMasters(facts, on: target).pods.isEmpty else { return nil }
        var lacking: [String] = []
        for master in target.otherMasters where try await !facts.read(fact, on: master.name).hasCarrier {
            lacking.append(master.name.text)
        }
        guard !lacking.isEmpty else { return nil }
        return PlannedChange(
            "warning: the VIP \(vip) cannot move to \(lacking.listed); set up kube-vip or keepalived there, as on \(target.name)"
        )
    }

    /// Refuses a kube-vip that would wait for `kubeadm init`, which waits for the VIP; returns the warning if that is ignored.
    ///
    /// From 1.29, `admin.conf` has no rights until kubeadm has made a ClusterRoleBinding through the VIP (kube-vip issue 684).
    /// From 1.35.5 and 1.36.1, kubeadm uses its own API server for that (kubernetes/kubernetes#138449).
    static func requireKubeVIPRights(
        for version: KubernetesVersion,
        _ facts: any FactReader,
        on target: StepTarget
    ) async throws -> PlannedChange? {
        let cluster = facts.cluster
        let usesOwnServer = version.minor >= 37 || [35: 5, 36: 1][version.minor].map { version.patch >= $0 } == true
        guard version.minor >= 29, !usesOwnServer, let vip = cluster.vip, cluster.hosts(in: .loadBalancer).isEmpty
        else { return nil }
        let seen = try await facts.read(Self(vip, in: cluster), on: target.name)
        guard seen.answer == .free, let manifest = seen.manifestWithAdminConf else { return nil }
        let ignored = try facts.ignored.warning(
            orRefusal: .kubeVIPRights,
            "kube-vip could not take the VIP: \(manifest) gives it admin.conf, which has no rights during kubeadm init",
            next: "on this master only, change that hostPath to \(cluster.paths.kubernetes)/super-admin.conf, "
                + "and change it back after the run"
        )
        return PlannedChange(ignored)
    }

    /// Refuses a VIP that is already in use, or that no host would hold.
    static func requireUsable(_ facts: any FactReader, on target: StepTarget) async throws {
        let cluster = facts.cluster
        guard let vip = cluster.vip, let address = IPAddress(vip) else { return }
        let seen = try await facts.read(Self(vip, in: cluster), on: target.name)
        let another = "set a cluster.vip that is free"
        guard seen.answer != .api else {
            throw OperatorMessage.refusal("an API server answers at the VIP \(vip) already", next: another)
        }

        let balancers = cluster.hosts(in: .loadBalancer)
        if balancers.isEmpty {
            // If anything answers, it is a load balancer outside the inventory.
            guard seen.answer == .free, !seen.hasCarrier else { return }
            throw OperatorMessage.refusal(
                "nothing would carry the VIP \(vip): the inventory has no load balancers, and nothing answers there",
                next:
                    "list loadBalancers, which may be the masters. If an external load balancer does not answer "
                    + "yet, remove cluster.vip, and give its name: --control-plane-endpoint NAME"
            )
        }
        // A load balancer that is left out of the plan may hold the VIP.
        guard seen.answer == .host, target.present(balancers) == balancers else { return }
        for balancer in balancers {
            let own = try await facts.read(HostAddresses(cluster.paths), on: balancer.name)
            if !own.isKnown || !own.places(address).isEmpty { return }
        }
        throw OperatorMessage.refusal(
            "the VIP \(vip) answers already, and no load balancer of the inventory holds it",
            next: another
        )
    }
}
