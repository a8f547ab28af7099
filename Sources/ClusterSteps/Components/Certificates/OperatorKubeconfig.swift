package import ClusterModel
package import RunEngine

/// A kubeconfig for an operator, with a short-lived client certificate; no host keeps a copy.
package struct OperatorKubeconfig: Sendable {
    /// kubeadm binds this group to cluster-admin from 1.29 on; unlike `system:masters`, it is subject to RBAC.
    package static let administrators = "kubeadm:cluster-admins"

    package let text: String
    package let server: String
    package let issuer: HostName

    /// Issues the kubeconfig on the first master that answers and has the CA's key.
    package init(
        user: String,
        groups: [String],
        lifetime: Duration,
        _ facts: any FactReader,
        over connections: any HostConnections
    ) async throws {
        let cluster = facts.cluster
        let kubeadm = try await KubeadmIssuer(on: Self.signer(facts), facts)
        if groups.contains(Self.administrators), let version = kubeadm.found.kubeadm, version.minor < 29 {
            throw OperatorMessage.refusal(
                "Kubernetes \(version.release) gives the group \(Self.administrators) no rights",
                next: "--group GROUP, with a group that has a ClusterRoleBinding"
            )
        }
        let command = kubeadm.kubeconfigCommand(user: user, groups: groups, lifetime: lifetime)
        let result = try await connections.connection(to: kubeadm.master).run(
            command,
            limits: CommandLimits(deadline: .minutes(2))
        )
        guard result.succeeded else {
            throw OperatorMessage(.stepFailed, at: kubeadm.master.name.text, result.errorOutput.lastLine)
        }
        (text, server) = Self.reachable(result.output.text, at: kubeadm.endpoint, in: cluster)
        issuer = kubeadm.master.name
    }

    private static func signer(_ facts: any FactReader) async throws -> Host {
        var unseen: [OperatorMessage] = []
        for master in facts.cluster.hosts(in: .master) {
            switch await facts.look(at: PKIState(facts.cluster.paths), on: master.name) {
            case .seen(let state): if state["ca"]?.condition == .sound { return master }
            case .couldNotLook(let why): unseen.append(why)
            }
        }
        throw unseen.first
            ?? OperatorMessage.refusal(
                "no master has the cluster's CA and its key",
                next: "rollbook health; with an external CA, request a certificate from that CA"
            )
    }

    /// Rollbook's own name for the API is known to the nodes only, so the kubeconfig gets the address, and the name for TLS.
    static func reachable(_ text: String, at endpoint: String, in cluster: Cluster) -> (text: String, server: String) {
        let name = endpoint.hostOfURL
        guard name == cluster.defaultEndpoint, let front = cluster.frontAddresses.first else {
            return (text, "https://" + endpoint)
        }
        let server = "https://" + front.withPort(cluster.loadBalancerPort)
        let edited = text.lines.flatMap { line in
            let indent = line.prefix { $0 == " " }
            guard line.words.first == "server:" else { return [line] }
            return ["\(indent)server: \(server)", "\(indent)tls-server-name: \(name)"]
        }
        return (edited.asText, server)
    }
}
