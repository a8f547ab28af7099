import ClusterModel
import RunEngine

extension CheckCertificates {
    /// The command that renews a certificate.
    struct Renewal {
        private let value: HostCertificates.Value
        private let paths: ClusterPaths

        init(_ value: HostCertificates.Value, _ paths: ClusterPaths) {
            self.value = value
            self.paths = paths
        }

        static let recover = "rollbook run certificates-recover"
        private static let rotated = "/var/lib/kubelet/pki/kubelet-client-current.pem"

        /// The next action for several certificates: the clock first, then CAs, then kubeadm's certificates, then the rest.
        func remedy(for certificates: [HostCertificates.Certificate]) -> String? {
            let files = certificates.filter { $0.place != .served }
            if certificates.contains(where: { ($0.notBefore ?? value.now) > value.now }) {
                return "date -u (is the host's clock right?), then \(Self.recover)"
            }
            let known = KubeadmCertificate.all(in: paths)
            let managed = known.filter { leaf in files.contains { $0.path == leaf.path } }
            let hasAuthority = known.contains { leaf in
                files.contains { $0.path == "\(paths.pki)/\(leaf.authority).crt" }
            }
            let isLate = files.contains { ($0.notAfter ?? value.now) <= value.now }
            if let remedy = ofExternalEtcd(files, isLate: isLate) { return remedy }
            if hasAuthority { return isLate ? Self.recover : "rollbook run ca-rotate" }
            if managed.contains(where: { !value.authorities.contains($0.authority) }) {
                return "rollbook run certificates-request --folder requests"
            }
            if !managed.isEmpty { return isLate ? Self.recover : "rollbook run certificates-renew" }
            return files.first.map { ofOther($0.path, isLate: isLate) } ?? certificates.first.map(ofServed)
        }

        /// Whether `certificates-recover` can replace these certificates: some are kubeadm's or the kubelet's, and their CA can sign.
        func isRepairedByRecovery(_ expired: [HostCertificates.Certificate]) -> Bool {
            let known = KubeadmCertificate.all(in: paths)
            let managed = known.filter { leaf in expired.contains { $0.path == leaf.path } }
            let others =
                known.map { "\(paths.pki)/\($0.authority).crt" } + [Self.rotated, "\(paths.kubernetes)/kubelet.conf"]
            guard ofExternalEtcd(expired, isLate: true) == nil else { return false }
            guard managed.allSatisfy({ value.authorities.contains($0.authority) }) else { return false }
            return !managed.isEmpty || expired.contains { others.contains($0.path) }
        }

        /// Returns nil unless all the certificates belong to an external etcd.
        private func ofExternalEtcd(_ files: [HostCertificates.Certificate], isLate: Bool) -> String? {
            func has(_ name: String) -> Bool { value.certificates.contains { $0.path == "\(paths.pki)/\(name).crt" } }
            let isStacked = has("apiserver") && has("etcd/server")
            let authority = "\(paths.pki)/etcd/ca.crt"
            let ofEtcd =
                KubeadmCertificate.all(in: paths).filter { $0.authority == "etcd/ca" }.map(\.path) + [authority]
            guard !isStacked, !files.isEmpty, files.allSatisfy({ ofEtcd.contains($0.path) }) else { return nil }
            let runbook = files.contains { $0.path == authority } ? "etcd-ca-rotate" : "certificates-renew"
            let command = isLate && runbook != "etcd-ca-rotate" ? Self.recover : "rollbook run \(runbook)"
            return "\(command), if Rollbook has created this etcd; else get new ones from their issuer"
        }

        private func ofServed(_ certificate: HostCertificates.Certificate) -> String {
            switch certificate.port {
            case kubeletPort where isUnverified(certificate):
                "rm /var/lib/kubelet/pki/kubelet.crt /var/lib/kubelet/pki/kubelet.key && systemctl restart kubelet"
            case kubeletPort:
                "kubectl get csr, and kubectl certificate approve NAME for this node's request (signer kubernetes.io/kubelet-serving)"
            case 2379, 2380: CheckCertificates.restart("etcd")
            default: CheckCertificates.restart("kube-apiserver")
            }
        }

        /// The kubelet renews its own certificate, unless the certificate is embedded in `kubelet.conf`.
        private func ofOther(_ path: String, isLate: Bool) -> String {
            guard path == Self.rotated || path.hasSuffix("/kubelet.conf") else {
                return "get a new \(path) from its issuer"
            }
            let rotates = value.certificates.contains {
                $0.path == Self.rotated && CheckCertificates.trouble(with: $0, at: value.now) == nil
            }
            if path != Self.rotated, rotates {
                return "kubeadm init phase kubelet-finalize all (makes \(path) use \(Self.rotated))"
            }
            // A master without ca.key has an external CA, so nothing in the cluster signs kubelet certificates.
            let isMaster = value.certificates.contains { $0.path == "\(paths.pki)/apiserver.crt" }
            if isMaster, !value.authorities.contains("ca") {
                return "rollbook run certificates-request --folder requests"
            }
            return isLate
                ? Self.recover
                : "systemctl restart kubelet, then journalctl -u kubelet (automatic renewal has not happened)"
        }
    }
}
