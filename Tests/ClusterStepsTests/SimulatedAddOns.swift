import ClusterModel
import RemoteShell

@testable import ClusterSteps

/// A kube-proxy and a CoreDNS without edits, which have the version of the upgrade and work.
enum SimulatedAddOns {
    static let nodes = ["master1", "master2", "master3", "worker1", "worker2"]

    static func answer(_ script: String, _ arguments: [String]) -> String? {
        switch script {
        case "\(Script.addOnObjects)": objects(live: "v\(UpgradeScene.wanted)")
        case "\(Script.configMapText)" where arguments.contains("rollbook-add-ons"): ConfigMapText.answer([:])
        case "\(Script.testService)": arguments.last == "end" ? "" : "10.96.0.99"
        case "\(Script.runKubectl)": kubectl(arguments)
        default: nil
        }
    }

    private static func kubectl(_ arguments: [String]) -> String? {
        if arguments.contains("rollbook-add-ons") || arguments.contains("--server-side") { return "" }
        if arguments.suffix(4) == ["deployment", "coredns", "-o", "json"] {
            return #"{"status":{"replicas":2,"updatedReplicas":2,"availableReplicas":2}}"#
        }
        guard arguments.contains("--selector=k8s-app=kube-proxy"), arguments.last?.contains("restartCount") == true
        else { return nil }
        return nodes.map { pod(on: $0, tag: "v\(UpgradeScene.wanted)") }.asText
    }

    /// A row for `KubeProxyPod`.
    static func pod(on node: String, tag: String, restarts: Int = 0) -> String {
        "\(node)-\(tag)|\(node)||\(restarts)|2026-11-20T22:00:00Z|registry.k8s.io/kube-proxy:\(tag)|kube-proxy"
    }

    /// The fact's answer, where the cluster's kube-proxy has this tag.
    static func objects(live tag: String) -> String {
        func workload(_ kind: String, _ name: String, _ tag: String) -> String {
            let pod = #"{"containers":[{"name":"\#(name)","image":"registry.k8s.io/\#(name):\#(tag)"}]}"#
            return #"{"kind":"\#(kind)","metadata":{"name":"\#(name)"},"spec":{"template":{"spec":\#(pod)}}}"#
        }
        let dns = workload("Deployment", "coredns", "v1.11.3")
        return [
            "plain\tkube-proxy\t" + workload("DaemonSet", "kube-proxy", "v\(UpgradeScene.wanted)"),
            "plain\tcoredns\t" + dns, "live\t" + workload("DaemonSet", "kube-proxy", tag), "live\t" + dns, "end",
        ].asText
    }
}
