/// A refusal that rests on a guess about software that Rollbook does not control.
///
/// The operator may know better, so `--ignore` with the name turns the refusal into a warning. The names are permanent, and
/// Docs/ExitCodes.md lists them. A refusal that protects etcd's quorum or data is never a guess.
package enum Guess: String, Sendable, Hashable, CaseIterable {
    /// PodDisruptionBudgets allow no eviction of a pod, and no operator seems to manage them.
    case disruptionBudget = "pod-disruption-budget"
    /// Every eviction has to pass a webhook whose Service has no ready endpoint.
    case evictionWebhook = "eviction-webhook"
    /// kubeadm's `controlPlaneEndpoint` leads to the master that is being removed.
    case apiEndpoint = "control-plane-endpoint"
    /// A new node seems to be meant for another container runtime than containerd.
    case containerRuntime = "container-runtime"
    /// keepalived's checks do not seem to move the VIP away from a dead proxy.
    case vipFailover = "keepalived-failover"
    /// A reload of firewalld deletes the iptables rules of other programs.
    case firewalldReload = "firewalld-reload"
    /// The package manager cannot read the repository of a minor version now, or does not find the version there.
    case packageRepository = "package-repository"
    /// A node lacks an image, and does not get it from the registry without the kubelet's credentials.
    case missingImage = "missing-image"
    /// kube-proxy and CoreDNS cannot be compared with kubeadm's, or do not seem to work after their upgrade.
    case addOns = "add-ons"
    /// The manifest of a CNI plugin seems to set another pod range than the inventory.
    case podRange = "pod-range"
    /// firewalld on a new node does not seem to forward the traffic of pods.
    case podForwarding = "pod-forwarding"
    /// kube-vip seems to need a kubeconfig that has no rights while the cluster is created.
    case kubeVIPRights = "kube-vip-kubeconfig"
    /// The installer that has made the cluster would undo the change, or fail because of it.
    case installer
    /// kube-proxy reaches the API through a proxy on each worker, which a new worker seems to lack.
    case localProxy = "local-api-proxy"
    /// A changed controller manager or scheduler does not seem to become the leader.
    case leaderTest = "leader-test"
    /// A part of the cluster's health cannot be read before the first change, so the run could not notice damage to it.
    case healthBaseline = "health-baseline"
    /// After a restore, a newer master does not register, kube-proxy or CoreDNS gets no new pods, or the API refuses an update.
    case catchUp = "catch-up"

    /// What the operator must know in order to ignore the refusal.
    package var exception: String {
        switch self {
        case .disruptionBudget: "a Kubernetes operator moves these pods when their node is cordoned"
        case .evictionWebhook: "the API servers can reach that webhook"
        case .apiEndpoint: "all nodes reach the API in another way"
        case .containerRuntime: "this host should use containerd"
        case .vipFailover: "something else moves the VIP when the proxy dies"
        case .addOns: "you upgrade and verify kube-proxy and CoreDNS yourself"
        case .packageRepository: "the repository will have that version when the host needs it"
        case .missingImage: "the node gets the image in another way"
        case .firewalldReload: "their programs restore them after a reload"
        case .podRange: "that range is free, and your firewalls allow it"
        case .podForwarding: "your own rules forward it, or the CNI plugin bypasses the firewall"
        case .kubeVIPRights: "kube-vip takes the VIP without a lease"
        case .installer: "you no longer use that installer on this cluster"
        case .localProxy: "you set up that proxy on the new worker yourself"
        case .leaderTest: "the component works, and only its election is unusual"
        case .healthBaseline: "you watch these parts yourself during the whole run"
        case .catchUp: "you repair that yourself after the run"
        }
    }
}

extension IgnoredNames {
    /// Refuses because of a guess, unless the operator has named it; then returns the warning that the plan must show.
    ///
    /// - Throws: a refusal that has the name of the guess, and the flag that ignores it.
    package func warning(
        orRefusal guess: Guess,
        _ event: String,
        next: String
    ) throws(OperatorMessage) -> String {
        let named = "\(event) [\(guess.rawValue)]"
        if contains(guess) { return "ignored: \(named)" }
        throw OperatorMessage(
            .refused,
            named,
            state: "Nothing was changed",
            next: "\(next). If \(guess.exception), add --\(Self.input) \(guess.rawValue)"
        )
    }
}
