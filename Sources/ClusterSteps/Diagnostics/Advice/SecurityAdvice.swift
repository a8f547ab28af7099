import ClusterModel

/// The rules on access control; `AdviceRule.statement` has the text of each rule.
struct SecurityAdvice {
    let facts: AdviceFacts

    /// The roles that Kubernetes and kubeadm give to every client, for health, version, and the cluster-info that joining nodes read.
    private static let publicRoles = ["system:public-info-viewer", "kubeadm:bootstrap-signer-clusterinfo"]
    /// CNI plugins that only connect pods.
    private static let plainPlugins: Set = [
        "bandwidth", "bridge", "dhcp", "firewall", "flannel", "host-local", "ipvlan", "loopback", "macvlan", "portmap",
        "ptp",
        "static", "tuning",
    ]
    /// Parts of the names of images that enforce NetworkPolicies alongside such plugins.
    private static let enforcers = [
        "calico", "cilium", "kindnet", "kube-network-policies", "kube-router", "kube-ovn", "ovn-kube", "antrea",
        "weave-npc",
    ]

    private static func inKubelets(_ change: String) -> String {
        "set \(change) in /var/lib/kubelet/config.yaml and restart the kubelet; and in: kubectl -n kube-system edit configmap kubelet-config"
    }

    /// What is wrong with the API servers' flags, by master.
    private func faults(
        _ fault: (Host, [String: [String]]) throws(OperatorMessage) -> String?
    ) throws(OperatorMessage) -> String? {
        try AdviceFacts.faults(on: facts.settings) { host, settings throws(OperatorMessage) in
            guard let server = settings[.apiServer] else {
                throw .refusal("\(host.name) has no manifest of kube-apiserver")
            }
            return try fault(host, server.flags)
        }
    }

    func authorization() throws(OperatorMessage) -> Advice.Outcome {
        let wrong = try faults { host, flags throws(OperatorMessage) in
            let flagged = flags["authorization-mode"]?.flatMap { $0.split(separator: ",").map(String.init) }
            let modes = try facts.authorizers[host.name]?.get() ?? flagged ?? ["AlwaysAllow"]
            let isSound = modes.contains("Node") && modes.contains("RBAC") && !modes.contains("AlwaysAllow")
            return isSound ? nil : modes.listed
        }
        guard let wrong else { return .met(read: "Node and RBAC on every master") }
        let inFile = "list Node and RBAC, and no AlwaysAllow, in the file of --authorization-config"
        return .remark(
            read: wrong,
            next: facts.authorizers.isEmpty
                ? .settingsRun(with: #"apiServer: { flags: { authorization-mode: "Node,RBAC" } }"#) : inFile
        )
    }

    func anonymous() throws(OperatorMessage) -> Advice.Outcome {
        let bindings = ((try? facts.load.get())?.openBindings ?? []).filter { !Self.publicRoles.contains($0.role) }
        if let first = bindings.first {
            let kind = first.namespace.isEmpty ? "edit clusterrolebinding" : "-n \(first.namespace) edit rolebinding"
            let roles = bindings.map { "\($0.role) (by \($0.name))" }.briefly
            return .remark(read: "anonymous clients have the role \(roles)", next: "kubectl \(kind) \(first.name)")
        }
        let open = try AdviceFacts.faults(on: facts.exposure) { host, seen throws(OperatorMessage) in
            guard let status = seen.anonymousStatus else {
                throw .refusal("\(host.name): its kubelet could not be asked with curl")
            }
            return [401, 403].contains(status) ? nil : "its kubelet answers \(status) without credentials"
        }
        if let open {
            return .remark(
                read: open,
                next: Self.inKubelets("authentication.anonymous.enabled: false and authorization.mode: Webhook")
            )
        }
        _ = try facts.load.get()
        return .met(read: "only the default bindings; \(facts.exposure.count) kubelets deny access")
    }

    func readOnlyPort() throws(OperatorMessage) -> Advice.Outcome {
        let open = try AdviceFacts.faults(on: facts.exposure) { host, seen throws(OperatorMessage) in
            if let port = seen.readOnlyPort { return "port \(port) answers" }
            guard seen.anonymousStatus != nil else {
                throw .refusal("\(host.name): its kubelet could not be asked with curl")
            }
            return nil
        }
        return open.map { .remark(read: $0, next: Self.inKubelets("readOnlyPort: 0")) }
            ?? .met(read: "closed on \(counted(facts.exposure.count, "node"))")
    }

    func plainSecrets() throws(OperatorMessage) -> Advice.Outcome {
        let plain = try AdviceFacts.faults(on: facts.secretProviders) { _, provider in
            provider == "identity" ? "Secrets are written in plain text" : nil
        }
        guard let plain else {
            return .met(read: "written with " + facts.secretProviders.compactMap { try? $0.value.get() }.uniqued.listed)
        }
        return .remark(
            read: plain,
            next: "add the file of Docs/Settings.md if there is none, then: rollbook plan encryption-rotate"
        )
    }

    func audit() throws(OperatorMessage) -> Advice.Outcome {
        let silent = try faults { _, flags in
            let hasPlace = ["audit-log-path", "audit-webhook-config-file"].contains {
                flags[$0]?.last?.isEmpty == false
            }
            return switch (flags["audit-policy-file"]?.last?.isEmpty == false, hasPlace) {
            case (true, true): nil
            case (true, false): "a policy, but no log or webhook"
            case (false, true): "a log without a policy, which stays empty"
            case (false, false): "no audit log"
            }
        }
        let next =
            "copy the audit lines of the example in Docs/Settings.md, then: rollbook plan control-plane-settings --settings FILE"
        return silent.map { .remark(read: $0, next: next) } ?? .met(read: "a policy and a log on every master")
    }

    /// If Rollbook does not know whether a plugin enforces policies, the outcome is unknown.
    func networkPolicies() throws(OperatorMessage) -> Advice.Outcome {
        let load = try facts.load.get()
        guard load.networkPolicies > 0 else { return .met(read: "there are none") }
        let policies = "\(load.networkPolicies) NetworkPolicies"
        if let enforcer = Self.enforcers.first(where: { name in load.daemonImages.contains { $0.contains(name) } }) {
            return .met(read: "\(policies), and \(enforcer) runs")
        }
        let plugins = facts.exposure.flatMap { (try? $0.value.get())?.plugins ?? [] }.uniqued
        guard !plugins.isEmpty else { throw .refusal("no node shows its CNI plugins") }
        guard Self.plainPlugins.isSuperset(of: plugins) else {
            throw .refusal("it is unknown whether one of the plugins \(plugins.listed) enforces the \(policies)")
        }
        return .remark(
            read: "\(policies), and only the plugins \(plugins.listed)",
            next: "install Calico, Cilium or kube-network-policies"
        )
    }
}
