import ClusterModel

/// A certificate that `kubeadm certs renew` renews.
///
/// Source: `certsphase.GetDefaultCertList` and `renewal.NewManager` of kubeadm; CAs and the kubelet's certificate are not included.
struct KubeadmCertificate: Hashable {
    /// What kubeadm calls it.
    let name: String
    /// The CA that signs it, as `HostCertificates.Value.authorities` has it.
    let authority: String
    let path: String

    static let ofEtcdMember = ["etcd-server", "etcd-peer", "etcd-healthcheck-client"]

    /// The kubelet's client certificate, which the kubelet renews automatically unless the CA is external.
    static func kubelet(in paths: ClusterPaths) -> KubeadmCertificate {
        KubeadmCertificate(name: "kubelet", authority: "ca", path: "\(paths.kubernetes)/kubelet.conf")
    }

    static func all(in paths: ClusterPaths) -> [KubeadmCertificate] {
        let files = [
            ("apiserver", "ca", "apiserver"),
            ("apiserver-kubelet-client", "ca", "apiserver-kubelet-client"),
            ("apiserver-etcd-client", "etcd/ca", "apiserver-etcd-client"),
            ("front-proxy-client", "front-proxy-ca", "front-proxy-client"),
            ("etcd-server", "etcd/ca", "etcd/server"),
            ("etcd-peer", "etcd/ca", "etcd/peer"),
            ("etcd-healthcheck-client", "etcd/ca", "etcd/healthcheck-client"),
        ]
        let kubeconfigs = ["admin.conf", "super-admin.conf", "controller-manager.conf", "scheduler.conf"]
        return files.map { KubeadmCertificate(name: $0, authority: $1, path: "\(paths.pki)/\($2).crt") }
            + kubeconfigs.map { KubeadmCertificate(name: $0, authority: "ca", path: "\(paths.kubernetes)/\($0)") }
    }
}
