import ClusterModel
import RunEngine

/// Issues certificates with a master's kubeadm, which knows the subjects and usages for its version.
///
/// kubeadm gets an explicit configuration. Otherwise it asks the API, and uses its defaults if the API is down.
struct KubeadmIssuer {
    let master: Host
    let found: IssuingMaster.Value
    private let version: KubernetesVersion
    private let cluster: Cluster
    /// The terms of the certificates in use, until `follow` is called.
    private(set) var terms: CertificateTerms
    /// `ADDRESS:PORT` for new kubeconfigs.
    var endpoint: String

    init(on master: Host, _ facts: any FactReader) async throws {
        try self.init(
            on: master,
            in: facts.cluster,
            await facts.read(IssuingMaster(facts.cluster.paths), on: master.name)
        )
    }

    init(on master: Host, in cluster: Cluster, _ found: IssuingMaster.Value) throws {
        guard let version = found.kubeadm else {
            throw OperatorMessage.refusal(
                "\(master.name) has no kubeadm to issue certificates with",
                next: "install the kubeadm package of the cluster's version on that master"
            )
        }
        self.master = master
        self.found = found
        self.version = version
        self.cluster = cluster
        terms = CertificateTerms(authority: found.authority, leaf: found.leaf).possible(for: version)
        endpoint = found.endpoint(of: master, in: cluster)
    }

    /// Takes the terms of the cluster's ClusterConfiguration.
    mutating func follow(_ configuration: String) throws {
        guard !configuration.isEmpty else { return }
        terms = try CertificateTerms(configuration: BlockYAML(configuration)).possible(for: version)
    }

    /// For `kubeadm-apart.sh`; with `apiNames`, kubeadm can also create an API server's certificate from scratch.
    func configuration(apiNames: [String]? = nil) -> String {
        func list(_ names: [String]) -> String { "[\(names.map { BlockYAML.quoted($0.lowercased()) }.uniqued.listed)]" }
        let apiVersion = version.kubeadmFormat
        let address = BlockYAML.quoted(IPAddress(found.address) == nil ? master.clusterAddress : found.address)
        var lines = [
            apiVersion, "kind: InitConfiguration",
            "localAPIEndpoint: { advertiseAddress: \(address), bindPort: \(Int(found.port) ?? cluster.apiPort) }",
            // Without a socket, kubeadm would look for a container runtime.
            "nodeRegistration: { name: \(BlockYAML.quoted(found.node)), criSocket: \"unix:///run/none.sock\" }",
            "---", apiVersion, "kind: ClusterConfiguration", "kubernetesVersion: \(version.tag)",
            "controlPlaneEndpoint: \(BlockYAML.quoted(endpoint.lowercased()))",
            "etcd: { local: { serverCertSANs: \(list(found.etcd)), peerCertSANs: \(list(found.etcd)) } }",
        ]
        if let apiNames {
            lines.append("apiServer: { certSANs: \(list(apiNames)) }")
            let (services, domain) = (BlockYAML.quoted(found.services), BlockYAML.quoted(found.domain))
            lines.append("networking: { serviceSubnet: \(services), dnsDomain: \(domain) }")
        }
        return (lines + terms.lines(for: version)).joined(separator: "\n")
    }

    /// Issues a new kubeconfig, which the admin machine holds only in memory.
    func kubeconfig(user: String, group: String, hours: Int? = nil, _ context: StepContext) async throws -> String {
        let command = kubeconfigCommand(
            user: user,
            groups: [group],
            lifetime: .seconds((hours ?? terms.leafHours) * 3600)
        )
        return try await context.output(of: command, on: master)
    }

    func kubeconfigCommand(user: String, groups: [String], lifetime: Duration) -> RemoteCommand {
        let named = configuration() + "\nclusterName: \"\(cluster.id)\""
        let arguments = [named, user, groups.joined(separator: ","), "\(lifetime.components.seconds)s"]
        return cluster.paths.command(Script.issueKubeconfig, arguments)
    }
}

extension IssuingMaster.Value {
    /// `ADDRESS:PORT` for new kubeconfigs: from the master's own kubeconfigs, or else from the inventory.
    func endpoint(of master: Host, in cluster: Cluster) -> String {
        guard endpoint.isEmpty else { return endpoint }
        return cluster.vip?.withPort(cluster.loadBalancerPort) ?? master.clusterAddress.withPort(cluster.apiPort)
    }
}
