import ClusterModel
import RunEngine

/// `kubelet.recover`: gives a kubelet a new client certificate when it can no longer ask for one, and repairs its kubeconfig.
struct RecoverKubelet: RepeatableStep, SigningFolderStep {
    static let kind = "kubelet.recover"
    static let summary = "Give a kubelet a new client certificate, without the API"
    static let stepClass = StepClass.idempotent

    @Parameter("for an external CA: on the admin machine, with HOST/ca/kubelet.crt") var folder = ""

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    private func credential(_ facts: any FactReader, on target: StepTarget) async throws -> KubeletCredential {
        guard try await facts.certificates(on: target.signer.name).isExternal("ca") else {
            // Makes the plan fail if the master has no kubeadm.
            _ = try await KubeadmIssuer(on: target.signer, facts)
            return .issued
        }
        let state = try await facts.certificates(on: target.name)
        let now = try facts.now
        // A broken ca.crt cannot verify any certificate, so it is replaced first.
        guard state["ca"]?.problem(at: now) == nil, state["kubelet"]?.isUnusable(at: now) == true else {
            return .unchanged
        }
        let (signed, leaf) = (SigningFolder(path: folder), KubeadmCertificate.kubelet(in: facts.cluster.paths))
        guard try signed.has(".crt", of: leaf, on: target.name, facts) else {
            throw signed.lacks(leaf, on: target.name)
        }
        _ = try await signed.new(of: [leaf], on: target.name, facts)
        return .signed(signed)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.certificates(on: target.name)
        let now = try facts.now
        guard let own = state["kubelet"] else { return .noop("this host is not a node") }
        guard let problem = own.problem(at: now) ?? state["ca"]?.problem(at: now) else {
            if own.condition == .handMade { return .noop("\(own.path) is not in kubeadm's format; left unchanged") }
            return .noop("the kubelet's certificate is valid until \(own.end.date)")
        }
        let action =
            switch try await credential(facts, on: target) {
            case .unchanged: "write kubelet.conf and ca.crt for the kubelet"
            case .issued: "issue a certificate for the kubelet"
            case .signed: "install the signed certificate for the kubelet"
            }
        return .change([PlannedChange("\(problem): \(action) \(state.node), and restart it; its pods keep running")])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await context.updateKubelet(with: credential(context.facts, on: context.target))
        return StepNote()
    }
}
