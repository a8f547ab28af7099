import ClusterModel
import RunEngine

/// Where a kubelet's next client certificate comes from.
enum KubeletCredential {
    case unchanged
    /// By kubeadm on a master, with a new key.
    ///
    /// Source: kubernetes.io "Kubelet client certificate rotation fails".
    case issued
    /// By an external CA, for the key in use.
    case signed(SigningFolder)
}

extension StepTarget {
    /// The master that provides the CA for this host.
    var signer: Host {
        get throws {
            if let master = host?.has(.master) == true ? host : otherMasters.first { return master }
            throw OperatorMessage.refusal("all masters were left out")
        }
    }
}

extension StepContext {
    /// Makes the kubelet trust a master's ca.crt, gives it this credential, and restarts it.
    func updateKubelet(with credential: KubeletCredential) async throws {
        let paths = cluster.paths
        let signer = try target.signer
        let endpoint = try await facts.read(IssuingMaster(paths), on: signer.name).endpoint(of: signer, in: cluster)
        if signer.name != target.name { try await copy(["\(paths.pki)/ca.crt"], from: signer) }
        let given: String? =
            switch credential {
            case .unchanged: nil
            case .issued: try await issuedKubeconfig(by: signer)
            case .signed(let folder): try await checkedCertificate(in: folder)
            }
        try await output(of: paths.command(Script.kubeletInstall, [endpoint]), input: given)
    }

    private func issuedKubeconfig(by signer: Host) async throws -> String {
        let issuer = try await KubeadmIssuer(on: signer, facts)
        return try await issuer.kubeconfig(user: "system:node:\(nodeName())", group: "system:nodes", self)
    }

    /// A node reports its own name, and must not get the rights of another node.
    private func nodeName() async throws -> String {
        let node = try await facts.certificates(on: target.name).node
        let isAnother = cluster.hosts.contains { $0.name != target.name && $0.isCalled(node) }
        guard isSafeName(node), !isAnother else {
            throw OperatorMessage(.security, "its kubelet claims to be the node '\(node)'")
        }
        return node
    }

    /// Checks the certificate again, because the file may have changed since the plan.
    private func checkedCertificate(in folder: SigningFolder) async throws -> String {
        let leaf = KubeadmCertificate.kubelet(in: cluster.paths)
        _ = try await folder.new(of: [leaf], on: target.name, freshFacts())
        return try folder.certificate(of: leaf, on: target.name, facts)
    }
}
