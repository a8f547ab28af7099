import ClusterModel

extension KubeadmState.Value {
    /// The images that an upgrade changes, as the plan shows them.
    func diff(to version: KubernetesVersion) -> [String] {
        KubeadmState.components.filter { $0 != "etcd" }.flatMap { pod -> [String] in
            guard let image = images[pod], self.version(of: pod) != version else { return [] }
            let name = image.split(separator: "@").first ?? ""
            let base = name.lastIndex(of: ":").map { name[..<$0] } ?? name
            return ["- image: \(image)", "+ image: \(base):\(version.tag)"]
        }
    }

    /// kubeadm copies etcd's data with every run, and never removes a copy.
    var lackOfSpace: OperatorMessage? {
        let need = 2 * etcdBytes + (1 << 30)
        guard freeBytes + spareBytes < need else { return nil }
        return OperatorMessage(
            .refused,
            "kubeadm copies etcd's data: \(byteCount(need)) have to be free beside /etc/kubernetes/tmp, "
                + "there are \(byteCount(freeBytes))",
            state: "Nothing was changed",
            next: "look for old copies: du -sh /etc/kubernetes/tmp/*"
        )
    }
}
