import ClusterModel
import RunEngine

/// Restarts a static pod of the control plane by a change of its manifest, as `kubeadm upgrade` does.
///
/// The kubelet replaces a pod whenever its manifest changes, so a label with the time is enough. Neither restarting the kubelet nor
/// `kubectl delete pod` restarts the pod. The manifest is replaced by a rename instead of being moved away for a while, so the kubelet
/// keeps running the pod wherever this step is interrupted.
enum StaticPodRestart {
    /// In dependency order.
    static let components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    static func command(_ component: String, in kubernetes: String) -> RemoteCommand {
        RemoteCommand(Script.staticPodRestart, [kubernetes, component])
    }

    /// How long the drain of an API server and the restart may take together.
    static let timeout = Duration.seconds(480)

    /// What plans say of `api-server-drain.sh`.
    static let drain =
        "before an API server or its only etcd stops: remove it from the EndpointSlice default/kubernetes, and send it SIGTERM"

    /// The same, for a step that also runs on hosts without an API server.
    static func drain(on target: StepTarget) -> [String] { target.host?.has(.master) == true ? [drain] : [] }

    /// What plans say of `etcd-drain.sh`.
    static let drainOfEtcd =
        "before an etcd older than 3.5.18 stops, if other hosts use it: hold back its new requests with nft, for 3 s at most"

    /// What plans say of `api-server-of-etcd.sh`.
    static let endOfBlockingAPIServer =
        "restart its API server, if that has no other etcd, and is down or blocks the kubelet"

    /// What plans say of a restart of these components.
    static func commands(for components: [String]) -> [String] {
        if components.contains("etcd") { return [drain, drainOfEtcd, endOfBlockingAPIServer] }
        return components.contains("kube-apiserver") ? [drain] : []
    }

    /// What plans say of `change-control-plane.sh` for these components.
    static func commandsOfChange(to components: [String]) -> [String] {
        let restart = commands(for: components)
        return restart.isEmpty ? [] : restart + [repairByNewKubelet]
    }

    /// What plans say of `kubeadm-restarts.sh`.
    static let pauseOfKubeadm = "pause kubeadm with SIGSTOP meanwhile, at most for 3 minutes"

    /// What plans say of `kubelet-restarts.sh`.
    static let endOfOldPods =
        "once the new kubelet has started an API server: end the old processes of the control plane"

    /// What plans say of `end-back-off.sh`.
    static let endOfBackOff = "set the label rollbook.io/restarted in the manifest, which ends a back-off"

    /// What plans say of `after-etcd-start.sh`.
    static let recoveryOfAPIServer = ["if its API server is down: \(endOfBackOff)", startByNewKubelet]

    /// What plans say of `stuck-kubelet.sh`.
    static let startByNewKubelet = "systemctl restart kubelet, only if a pod does not start then either"
    private static let repairByNewKubelet =
        "systemctl restart kubelet, and kill the old processes, only if the API server is down and the kubelet starts no new pod"
    static let stopBySignal =
        "systemctl restart kubelet, and kill the processes, only if the kubelet does not stop them, "
        + "or has run no pod from the API since the host booted"

    /// What plans say of `restart-pending.sh`.
    static let restartWithoutDrain =
        "systemctl restart kubelet, and kill the old processes, if etcd or the API server is restarted, or another pod does not stop"
}

extension StepContext {
    /// For a master whose API server is about to stop for another reason than a restart.
    func drainAPIServer(on host: Host) async throws {
        let command = RemoteCommand(Script.drainApiServer, [cluster.paths.kubernetes])
        try await output(of: command, on: host, deadline: StaticPodRestart.timeout)
    }

    /// Ends the back-off of an API server that has crashed for lack of its only etcd.
    func restartAPIServerAfterEtcd(on host: Host) async throws {
        let command = RemoteCommand(Script.afterEtcdStart, [cluster.paths.kubernetes])
        try await output(of: command, on: host, deadline: StaticPodRestart.timeout)
    }
}
