import ClusterModel
import RunEngine

/// `restore.catch-up`: updates the restored cluster with the changes to its hosts since the backup.
///
/// A restore rolls the API's objects back but leaves the hosts as they are, so the objects that describe the hosts are out of date.
struct CatchUpCluster: RepeatableStep {
    static let kind = "restore.catch-up"
    static let summary =
        "Give the restored cluster the hosts' current version and CAs, and mark masters that joined since"
    static let stepClass = StepClass.idempotent

    @Parameter("the backup's id") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("true: the hosts were rolled back to the backup's version") var rollback = false

    private static let role = "node-role.kubernetes.io/control-plane"
    /// The labels that kubeadm gives a master's Node.
    private static let labelsOfMasters = [role, "node.kubernetes.io/exclude-from-external-load-balancers"]

    private static let aboutOtherPods =
        "pods that started during the restore may trust only the old CA: restart those that use the API, such as the network plugin and operators"

    private struct Work {
        let version: KubernetesVersion?
        let hasOtherCAs: Bool
        let nodes: NodesSinceBackup

        var newMasters: [Host] { nodes.joined.filter { $0.has(.master) } }
    }

    private func work(_ facts: any FactReader, _ target: StepTarget) async throws -> Work {
        let changes = try ChangesSinceBackup(
            backup,
            identity: identity,
            for: rollback ? .rolledBack : .present,
            facts,
            target
        )
        return Work(
            version: try await changes.versions().toRecord,
            hasOtherCAs: try await changes.hasOtherCAs(),
            nodes: try await changes.nodes()
        )
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.isFirst else { return .noop("one master is enough") }
        let work = try await work(facts, target)
        var changes = work.newMasters.map { PlannedChange("mark the Node of \($0.name) as a master, like the others") }
        if let version = work.version { changes.append(PlannedChange("write \(version.tag) into kubeadm-config")) }
        if work.hasOtherCAs {
            changes.append(PlannedChange("update the CAs in cluster-info and extension-apiserver-authentication"))
            changes.append(PlannedChange("restart CoreDNS and kube-proxy, which may have started with the old CA"))
        }
        if !work.nodes.lines.isEmpty {
            changes.append(PlannedChange("name the nodes that joined or left in the summary"))
        }
        return changes.isEmpty ? .noop("versions, CAs and nodes match the backup") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let work = try await work(context.facts, context.target)
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        if work.hasOtherCAs { _ = try await PublishAuthority(parameters: [:]).perform(context) }
        if let version = work.version {
            try await ConfigMapText.kubeadm(api).update(in: context) { text in
                var configuration = BlockYAML(text)
                configuration.set("kubernetesVersion", to: version.tag)
                return configuration.text
            }
        }
        for master in work.newMasters { try await markAsMaster(master, through: api, context) }
        if work.hasOtherCAs { try await restartAddOns(through: api, context) }
        let notes = [work.hasOtherCAs ? Self.aboutOtherPods : nil, work.nodes.aboutJoined, work.nodes.aboutLeft]
            .compactMap(\.self)
        return StepNote(notes.isEmpty ? nil : notes.joined(separator: "; "))
    }

    /// Kubelets start the restored pods before a controller manager leads, so these pods get the backup's `kube-root-ca.crt`.
    ///
    /// A process reads its CA only once. Without a restart, CoreDNS never becomes ready, and kube-proxy learns of no change.
    private func restartAddOns(through api: KubernetesAPI, _ context: StepContext) async throws {
        let path = "\(context.cluster.paths.pki)/ca.crt"
        let current = try await context.facts.read(FileTexts([path]), on: api.master.name)[path] ?? ""
        let forPods = ConfigMapText(api: api, map: "kube-root-ca.crt", key: "ca.crt")
        try await context.wait(within: .minutes(3), failure: "pods do not get the current CA") { () -> Awaited<Void> in
            let published = Set(try await forPods.read(context.freshFacts()).lines)
            guard published.isSuperset(of: current.lines) else {
                return .notYet("no controller manager has updated kube-root-ca.crt", next: "rollbook health")
            }
            return .done(())
        }
        try await api.kubectl(
            [
                "-n", "kube-system", "rollout", "restart", "deployment,daemonset", "-l",
                "k8s-app in (kube-dns,kube-proxy)",
            ],
            in: context
        )
        try await context.wait(within: .minutes(3), failure: "cluster DNS does not work") { () -> Awaited<Void> in
            let dns = try await context.freshFacts().read(EssentialServices(api), on: api.master.name).dns
            return dns?.ready.isEmpty == true ? .notYet("it has no ready pod", next: "rollbook health") : .done(())
        }
    }

    /// Gives a Node the label and the taint of a master.
    ///
    /// Without the label, kubeadm does not count the Node as a master. Without the taint, the Node would get ordinary pods.
    private func markAsMaster(_ master: Host, through api: KubernetesAPI, _ context: StepContext) async throws {
        let (node, others) = try await context.wait(within: .minutes(3), failure: "\(master.name) has no Node") {
            () -> Awaited<(NodeEntry, [NodeEntry])> in
            let all = try await context.freshFacts().read(ClusterNodes(api), on: api.master.name)
            guard let own = all.node(of: master) else {
                return .notYet(
                    "its kubelet has not registered",
                    next: "ssh \(master.name) sudo journalctl -u kubelet -n 50"
                )
            }
            return .done((own, context.cluster.hosts(in: .master).compactMap(all.node).filter { $0 != own }))
        }
        try await api.kubectl(
            ["label", "node", node.name, "--overwrite"] + Self.labelsOfMasters.map { $0 + "=" },
            in: context
        )
        guard others.contains(where: { $0.taints.contains { $0.hasPrefix(Self.role) } }) else { return }
        try await api.kubectl(["taint", "node", node.name, "--overwrite", "\(Self.role):NoSchedule"], in: context)
    }
}
