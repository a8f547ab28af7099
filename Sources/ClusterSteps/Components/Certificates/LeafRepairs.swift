import ClusterModel
import RunEngine

/// The repair that each leaf certificate of a master needs: a pure function of the host's facts.
struct LeafRepairs {
    /// As `recover-certificates.sh` takes them.
    enum Action: String {
        /// kubeadm issues the certificate again with its existing subject and names.
        case renew
        /// kubeadm issues the certificate with kubeadm's default subject and names.
        case create
        /// A kubeconfig that only needs the current ca.crt.
        case trust
    }

    /// What the master can do alone.
    private(set) var own: [(name: String, way: Action)] = []
    /// What only an external CA can sign.
    private(set) var external: [PKIState.Certificate] = []
    /// The names of the API server's certificate, if it is created from scratch.
    private(set) var apiNames: [String]?

    var issues: Bool { own.contains { $0.way != .trust } }

    /// The API server's certificate also gets the names in `missing`.
    init(_ state: PKIState.Value, missing: [String], at now: UTCMoment) {
        for leaf in state.leaves {
            let lacksNames = leaf.name == "apiserver" && !missing.isEmpty
            guard leaf.isUnusable(at: now) || leaf.isDamaged || lacksNames else {
                if leaf.condition == .distrusting { own.append((leaf.name, .trust)) }
                continue
            }
            if state.isExternal(leaf.authority) {
                external.append(leaf)
            } else if leaf.condition == .unreadable || lacksNames {
                own.append((leaf.name, .create))
                if leaf.name == "apiserver" { apiNames = state.names + missing }
            } else {
                own.append((leaf.name, .renew))
            }
        }
    }
}

extension StepContext {
    /// Performs the repairs that need no external CA; the master's old files are saved as in a renewal.
    func perform(_ repairs: LeafRepairs) async throws {
        let issuer = repairs.issues ? try await KubeadmIssuer(on: target.requiredHost, facts) : nil
        let configuration = issuer?.configuration(apiNames: repairs.apiNames) ?? ""
        let arguments = [run.text, configuration] + repairs.own.flatMap { [$0.name, $0.way.rawValue] }
        try await output(of: cluster.paths.command(Script.recoverCertificates, arguments))
    }

    /// Waits until the master's API server serves the certificate in its file, and a client in Go accepts it.
    func proveServedCertificate() async throws {
        try await proveAPIServer(of: target.requiredHost, within: .minutes(5))
        try await output(of: cluster.paths.command(Script.servesCertificate))
        try await proveAPIServer(of: target.requiredHost, within: .minutes(1))
    }
}
