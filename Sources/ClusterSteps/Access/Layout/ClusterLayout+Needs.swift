package import ClusterModel
import RunEngine

extension ClusterLayout {
    /// The refusal that a runbook with these needs gets; nil if nothing that was read rules it out.
    package func refusal(of needs: [ClusterNeed]) -> OperatorMessage? {
        do { _ = try require(needs, ignoring: IgnoredNames()) } catch { return error }
        return nil
    }

    /// The cause of that refusal, for advice that would name such a runbook.
    func firstObstacle(among needs: [ClusterNeed]) -> Obstacle? {
        needs.lazy.compactMap { installer?.conflict(with: $0) }.first ?? needs.lazy.compactMap(obstacle).first
    }

    /// Returns a warning for each refusal that the operator has ignored.
    ///
    /// The installer comes first, because its way to do the task also solves the other obstacles.
    func require(_ needs: [ClusterNeed], ignoring ignored: IgnoredNames) throws(OperatorMessage) -> [String] {
        var warnings: [String] = []
        for conflict in needs.compactMap({ installer?.conflict(with: $0) }) {
            warnings.append(try ignored.warning(orRefusal: .installer, conflict.text, next: conflict.next))
        }
        if let obstacle = needs.lazy.compactMap(obstacle).first {
            throw OperatorMessage(.refused, obstacle.text, state: "Nothing was changed", next: obstacle.next)
        }
        return warnings
    }

    private func obstacle(to need: ClusterNeed) -> Obstacle? {
        switch need {
        case .manageVersions, .manageNodes, .manageSettings, .manageEncryption, .manageRuntime, .manageEtcd:
            return nil
        case .kubeadm:
            guard let other = otherControlPlane else { return nil }
            return Obstacle(
                "the control plane is run by \(other), and not as kubeadm's static pods",
                next: "use the tool that has installed this cluster"
            )
        case .kubernetesPackages:
            guard let (host, kubelet) = kubelets.first(where: { !$0.kubelet.isPackaged }) else { return nil }
            return Obstacle(
                "the kubelet of \(host.name)\(kubelet.place) is not from a package",
                next: "use a runbook that handles plain binaries, such as the built-in rolling-upgrade"
            )
        case .packagesOrBinaries:
            let others = kubelets.filter { !$0.kubelet.isPackaged && !$0.kubelet.isPlainBinary }
            guard let (host, kubelet) = others.first else { return nil }
            return Obstacle(
                "the kubelet of \(host.name)\(kubelet.place) is a script, or belongs to another package than kubelet",
                next: "upgrade by hand, as kubernetes.io says in \"Upgrading kubeadm clusters\""
            )
        case .containerdPackage:
            // Nodes may differ, and each step checks its own.
            guard !masters.isEmpty, !masters.contains(where: \.hasContainerdPackage) else { return nil }
            return Obstacle(
                "no master has containerd from a package",
                next: "upgrade the container runtime in the way that it was installed"
            )
        case .caKey:
            guard !masters.isEmpty, masters.allSatisfy({ $0.hasCAKey == false }) else { return nil }
            return Obstacle(
                "the masters have no ca.key (external CA)",
                next: "renew certificates with certificates-request, and set up nodes with kubeadm by hand"
            )
        case .encryption:
            guard !masters.isEmpty, !masters.contains(where: \.encrypts) else { return nil }
            return Obstacle(
                "the API servers have no encryption configuration",
                next: "turn encryption on with control-plane-settings: Docs/Settings.md"
            )
        case .stackedEtcd:
            guard let etcd, etcd != .podsOnMasters || inventory.topology == .external else { return nil }
            return Obstacle(
                "etcd is not kubeadm's static pod on the masters",
                next: "rollbook describe shows the runbooks that fit this cluster"
            )
        case .rebuildableEtcd:
            guard etcd == .unitsOnMasters else { return nil }
            let obstacles = masters.lazy.compactMap {
                Obstacle(toRebuildingEtcdInContainer: $0.hasEtcdContainer, withSecondEtcd: $0.hasSecondEtcd)
            }
            return obstacles.first
        case .externalEtcdPods:
            return obstacleToExternalEtcd
        case .vip:
            guard cluster.vip == nil else { return nil }
            return Obstacle("the cluster has no VIP", next: "if it has one, set cluster.vip in the inventory")
        case .noCluster:
            guard let (host, _) = seen.first(where: { $0.host.has(.master) && $0.layout.apiServer != nil }) else {
                return nil
            }
            return Obstacle(
                "\(host.name) has an API server, and so files from an earlier cluster or a running one",
                next:
                    "check the inventory; node-join adds hosts to a running cluster, and a new cluster needs empty hosts (Docs/Creation.md)"
            )
        }
    }

    private var obstacleToExternalEtcd: Obstacle? {
        switch etcd {
        case .podsOnMasters:
            Obstacle(
                "this cluster's etcd is not external",
                next: "use ca-rotate for a new CA, and master-replace for a new host"
            )
        case .unitsOnMasters, .unitsElsewhere:
            Obstacle(
                "etcd runs as systemd units, which Rollbook has not set up",
                next: "use the tool that has set up this etcd; etcd-member-replace then adds a member without data"
            )
        case .podsElsewhere, .elsewhere, nil: nil
        }
    }
}

extension NodeLayout.Kubelet {
    fileprivate var place: String { program.isEmpty ? "" : ", \(program)," }
}

extension Obstacle {
    static let rebuildByHand = "Docs/Recovery.md, \"Clusters that cannot be rebuilt\""

    /// Why a master with a unit of etcd cannot be rebuilt; nil if it can.
    init?(toRebuildingEtcdInContainer isInContainer: Bool, withSecondEtcd hasSecondEtcd: Bool) {
        if isInContainer {
            self.init(
                "the unit of etcd starts a container or a script, which Rollbook cannot set up",
                next: Self.rebuildByHand
            )
        } else if hasSecondEtcd {
            self.init(
                "the API servers also use a second etcd (--etcd-servers-overrides), which no backup has",
                next: Self.rebuildByHand
            )
        } else {
            return nil
        }
    }
}

/// The planner's way to `ClusterLayout`.
struct ClusterLayoutCheck: LayoutCheck {
    /// No worker is asked, so that a repair never waits for one.
    private func hosts(for needs: [ClusterNeed], in cluster: Cluster) -> [Host] {
        let members = needs.contains(.externalEtcdPods) ? cluster.etcdHosts : []
        return (cluster.hosts(in: .master) + members).uniqued
    }

    func facts(for needs: [ClusterNeed], in cluster: Cluster) -> [FactRequest] {
        ClusterLayout.facts(on: hosts(for: needs, in: cluster), in: cluster)
    }

    func check(
        _ needs: [ClusterNeed],
        without: [HostName],
        _ facts: any FactReader
    ) async throws(OperatorMessage) -> (cluster: Cluster, notes: [String]) {
        let asked = hosts(for: needs, in: facts.cluster).filter { !without.contains($0.name) }
        let layout = await ClusterLayout(of: asked, facts)
        return (layout.cluster, layout.contradictions + (try layout.require(needs, ignoring: facts.ignored)))
    }
}
