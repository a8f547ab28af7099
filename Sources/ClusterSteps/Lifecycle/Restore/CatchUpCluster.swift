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
    @Parameter("true: the masters were rebuilt from the backup") var rebuilt: Bool?

    /// The run's later steps, such as its backup, must not depend on a wait that may never end.
    private static let continuation = Continuation.resume(
        or: .ignore(Guess.catchUp.rawValue, why: "If \(Guess.catchUp.exception)")
    )

    private static let role = "node-role.kubernetes.io/control-plane"
    /// The labels that kubeadm gives a master's Node.
    private static let labelsOfMasters = [role, "node.kubernetes.io/exclude-from-external-load-balancers"]

    private struct Work {
        let version: KubernetesVersion?
        let hasOtherCAs: Bool
        let lacksKubeletBinding: Bool
        let nodes: NodesSinceBackup

        var newMasters: [Host] { nodes.joined.filter { $0.has(.master) } }
    }

    private func work(_ facts: any FactReader, _ target: StepTarget) async throws -> Work {
        let changes = try ChangesSinceBackup(
            backup,
            identity: identity,
            for: rebuilt == true ? .rebuilt : rollback ? .rolledBack : .present,
            facts,
            target
        )
        let versions = try await changes.versions()
        return Work(
            version: versions.toRecord,
            hasOtherCAs: try await changes.hasOtherCAs(),
            lacksKubeletBinding: await KubeletClientBinding.isOwed(after: changes, versions),
            nodes: try await changes.nodes()
        )
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.isFirst else { return .noop("one master is enough") }
        let work = try await work(facts, target)
        var changes = work.newMasters.map { PlannedChange("mark the Node of \($0.name) as a master, like the others") }
        if let version = work.version { changes.append(PlannedChange("write \(version.tag) into kubeadm-config")) }
        if work.lacksKubeletBinding {
            changes.append(
                PlannedChange(
                    "create the ClusterRoleBinding \(KubeletClientBinding.name) if it is missing, for kubectl logs and exec"
                )
            )
        }
        if !work.nodes.joined.isEmpty {
            changes.append(PlannedChange("give the newer Nodes the annotation cri-socket, if their kubeadm needs it"))
        }
        if work.hasOtherCAs {
            changes.append(PlannedChange("update the CAs in cluster-info and extension-apiserver-authentication"))
            changes.append(AddOnRestart.change)
        }
        if !work.nodes.lines.isEmpty {
            changes.append(PlannedChange("name the nodes that joined or left in the summary"))
        }
        return changes.isEmpty ? .noop("versions, CAs and nodes match the backup") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let work = try await work(context.facts, context.target)
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        var notes: [String] = []
        /// Its failure holds the run, unless the operator has chosen to go on without it.
        func attempt(_ task: String, _ work: () async throws -> String?) async throws {
            do { notes += [try await work()].compactMap(\.self) } catch let failure as OperatorMessage {
                guard context.facts.ignored.contains(.catchUp) else { throw failure.continued(by: Self.continuation) }
                notes.append("you must still \(task): \(failure.event)")
            }
        }
        if work.hasOtherCAs {
            try await attempt("update the CAs in cluster-info and extension-apiserver-authentication") {
                _ = try await PublishAuthority(parameters: [:]).perform(context)
                return nil
            }
        }
        for master in work.newMasters {
            try await attempt("give \(master.name) the label and the taint \(Self.role)") {
                try await markAsMaster(master, through: api, context)
                return nil
            }
        }
        try await attempt("set the annotation \(SocketAnnotation.key)") {
            try await SocketAnnotation.restore(on: work.nodes.joined, through: api, context)
        }
        if work.hasOtherCAs {
            try await attempt("restart kube-proxy, CoreDNS and other pods that use the API") {
                try await AddOnRestart(api: api, context: context).run()
            }
        }
        // An admission webhook may refuse these two until kube-proxy works again.
        if let version = work.version {
            try await attempt("write \(version.tag) as kubernetesVersion into the ConfigMap kubeadm-config") {
                try await ConfigMapText.kubeadm(api).update(in: context) { text in
                    var configuration = BlockYAML(text)
                    configuration.set("kubernetesVersion", to: version.tag)
                    return configuration.text
                }
                return nil
            }
        }
        if work.lacksKubeletBinding {
            try await attempt("create the ClusterRoleBinding \(KubeletClientBinding.name)") {
                try await KubeletClientBinding.createIfMissing(through: api, context)
                return nil
            }
        }
        notes += [work.nodes.aboutJoined, work.nodes.aboutLeft].compactMap(\.self)
        return StepNote(notes.isEmpty ? nil : notes.joined(separator: "; "))
    }

    /// Gives a Node the label and the taint of a master.
    ///
    /// Without the label, kubeadm does not count the Node as a master. Without the taint, the Node would get ordinary pods.
    private func markAsMaster(_ master: Host, through api: KubernetesAPI, _ context: StepContext) async throws {
        let (node, others) = try await context.wait(
            within: .minutes(3),
            failure: "\(master.name) has no Node"
        ) {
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
