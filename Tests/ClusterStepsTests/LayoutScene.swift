import ClusterModel
import RemoteShell
import RunEngine
import TestSupport

@testable import ClusterSteps

/// What the script of `node.layout` prints on one host: a master that kubeadm made from packages, unless changed.
struct LayoutScene {
    var sections: [String: [String]] = [
        "static-pods": ["kube-apiserver", "etcd"], "units": [],
        "api-server": ["--etcd-servers=https://127.0.0.1:2379", "--encryption-provider-config=/etc/enc.yaml"],
        "ca": ["/etc/kubernetes/pki/ca.crt", "/etc/kubernetes/pki/ca.key"],
        "kubelet": ["/usr/bin/kubelet"], "kubelet-sources": ["/var/lib/kubelet/kubeadm-flags.env"],
        "kubelet-configuration": ["/var/lib/kubelet/config.yaml"], "kubelet-server": ["https://10.0.1.1:6443"],
        "packages": ["kubelet", "containerd.io"], "endpoint": ["https://10.0.1.1:6443"], "endpoint-addresses": [],
        "kube-vip": [], "network": ["flannel"], "kube-proxy": ["running"], "kubekey": [], "distribution": [],
        "plain-kubelet": [], "etcd-container": [],
    ]

    static let allMembers = "--etcd-servers=https://10.0.1.1:2379,https://10.0.1.2:2379,https://10.0.1.3:2379"

    static let binaries = Self().with([
        "kubelet": ["/usr/local/bin/kubelet"], "plain-kubelet": ["/usr/local/bin/kubelet"], "packages": [],
    ])
    static let etcdUnits = binaries.with([
        "static-pods": ["kube-apiserver"], "units": ["etcd"], "api-server": [allMembers],
    ])
    static let kubespray = etcdUnits.with([
        "kubelet-sources": ["/etc/kubernetes/kubelet.env"],
        "kubelet-configuration": ["/etc/kubernetes/kubelet-config.yaml"], "endpoint": ["https://127.0.0.1:6443"],
    ])
    static let kubeKey = etcdUnits.with(["kubekey": ["/etc/hosts"]])
    static let empty = Self(sections: Self().sections.mapValues { _ in [] })

    func with(_ changed: [String: [String]]) -> Self { Self(sections: sections.merging(changed) { $1 }) }

    var text: String { (sections.flatMap { ["[\($0.key)]"] + $0.value } + ["[end]"]).asText }

    /// The layout of a cluster whose masters all print this.
    func layout(of cluster: Cluster = .sample(masters: 3, workers: 1, loadBalancers: 0)) throws -> ClusterLayout {
        let value = try NodeLayout(cluster.paths).parse(ProbeBatch.Answer(exitCode: 0, output: Array(text.utf8)))
        return ClusterLayout(cluster, seen: cluster.hosts(in: .master).map { ($0, value) })
    }
}
