import RunEngine

/// Restarts a static pod of the control plane by a change of its manifest, as `kubeadm upgrade` does.
///
/// The kubelet replaces a pod whose manifest is another one: a label with the time is enough. Restarting the kubelet does not restart the
/// pod, nor does `kubectl delete pod`. And unlike a manifest that is moved away for a while, one that is replaced by a rename is there at
/// every moment: wherever this is cut off, the kubelet runs the pod.
enum StaticPodRestart {
    /// In the order in which they need each other.
    static let components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    static func command(_ component: String, in kubernetes: String) -> RemoteCommand {
        RemoteCommand(Script.staticPodRestart, [kubernetes, component])
    }

    enum Result {
        case restarted
        /// It has no manifest on this host, like an external etcd.
        case notHere

        /// Operation records keep what the script printed, so its one line stays as it is.
        init(printed: String) { self = printed.lines == ["no manifest"] ? .notHere : .restarted }
    }

    /// How long an API server may take: it waits up to 30 s for watches that never end.
    static let patience = Duration.seconds(240)

    /// What plans say of `end-back-off.sh`.
    static let endOfBackOff = "set the label rollbook.io/restarted in the manifest, which ends a back-off"

    /// What plans say of `stuck-kubelet.sh`.
    static let startByNewKubelet = "systemctl restart kubelet, only if a pod does not start then either"
    static let stopBySignal =
        "systemctl restart kubelet, and kill the processes, only if the kubelet does not stop them"
}
