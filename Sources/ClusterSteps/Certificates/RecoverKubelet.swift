import ClusterModel
import RunEngine

/// `kubelet.recover`: gives a kubelet a new client certificate when it can no longer ask for one.
///
/// Source: kubernetes.io "Kubelet client certificate rotation fails".
struct RecoverKubelet: RepeatableStep {
    static let kind = "kubelet.recover"
    static let summary = "Give a kubelet a new client certificate, without the API"
    static let stepClass = StepClass.idempotent

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.certificates(on: target.name)
        let now = try facts.now
        guard let own = state["kubelet"] else { return .noop("it is not a node") }
        guard let problem = own.problem(at: now) ?? state["ca"]?.problem(at: now) else {
            return .noop("the kubelet's certificate is valid until \(own.end.date)")
        }
        try await facts.certificates(on: target.signer.name).requireKeys(of: ["ca"])
        return .change([
            PlannedChange("\(problem): issue a certificate for the kubelet, and restart it; its pods keep running")
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await context.updateKubelet(issuing: true)
        return StepNote()
    }
}

extension StepTarget {
    /// The master whose authority this host follows.
    var signer: Host {
        get throws {
            if let master = host?.has(.master) == true ? host : otherMasters.first { return master }
            throw OperatorMessage.refusal("all masters were left out")
        }
    }
}

extension StepContext {
    /// Makes the kubelet trust a master's ca.crt and restarts it; with `issuing` it also gets a certificate, whose key never leaves the node.
    func updateKubelet(issuing: Bool) async throws {
        let paths = cluster.paths
        let signer = try target.signer
        if signer.name != target.name { try await copy(["\(paths.pki)/ca.crt"], from: signer) }
        var certificate: String?
        if issuing {
            let node = try await facts.certificates(on: target.name).node
            let isAnother = cluster.hosts.contains { $0.name != target.name && $0.isCalled(node) }
            guard isSafeName(node), !isAnother else {
                throw OperatorMessage(.security, "its kubelet claims to be the node '\(node)'")
            }
            let request = try await output(of: paths.command(Script.kubeletRequest))
            certificate = try await output(of: paths.command(Script.kubeletSign, [node]), on: signer, input: request)
        }
        try await output(of: paths.command(Script.kubeletInstall), input: certificate)
    }
}
