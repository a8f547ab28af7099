import ClusterModel
import RunEngine

/// `kubelet.install-certificate`: gives a kubelet the client certificate that an external CA has signed.
///
/// With an external CA, kubeadm turns the controller manager's signing off, so kubelets cannot renew their own.
struct InstallKubeletCertificate: RepeatableStep, SigningFolderStep {
    static let kind = "kubelet.install-certificate"
    static let summary = "Check and install a kubelet's externally signed certificate"
    static let stepClass = StepClass.idempotent

    @Parameter("on the admin machine, with HOST/ca/kubelet.crt") var folder: String

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (signed, leaf) = (SigningFolder(path: folder), KubeadmCertificate.kubelet(in: facts.cluster.paths))
        guard try signed.has(".crt", of: leaf, on: target.name, facts) else {
            guard try signed.has(".csr", of: leaf, on: target.name, facts) else {
                return .noop("there is no request for the kubelet")
            }
            return .warning(
                "the kubelet's request is not signed: without a signer in the cluster, its certificate will expire",
                next: "put kubelet.crt beside \(signed.file(of: leaf, on: target.name)).csr"
            )
        }
        guard try await !signed.new(of: [leaf], on: target.name, facts).isEmpty else {
            return .noop("the certificate is already installed")
        }
        return .change([PlannedChange("install the certificate, and restart the kubelet; its pods keep running")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await context.updateKubelet(with: .signed(SigningFolder(path: folder)))
        return StepNote()
    }
}
