import ClusterModel
import RunEngine

/// An etcd on dedicated hosts, as Rollbook creates it.
///
/// Each member is kubeadm's static pod under a kubelet that belongs to no cluster. All members have the CA key, so that losing any
/// one member does not lose the key. The masters have only a client certificate.
/// Source: kubernetes.io "Set up a High Availability etcd Cluster with kubeadm".
struct ExternalEtcd {
    private let cluster: Cluster

    init(_ cluster: Cluster) { self.cluster = cluster }

    var authority: String { "\(cluster.paths.pki)/etcd/ca.crt" }
    var authorityKey: String { "\(cluster.paths.pki)/etcd/ca.key" }
    var clientCertificate: String { "\(cluster.paths.pki)/apiserver-etcd-client.crt" }
    var clientKey: String { "\(cluster.paths.pki)/apiserver-etcd-client.key" }

    var clientURLs: [String] { cluster.etcdHosts.map { "https://" + $0.clusterAddress.withPort(2379) } }

    /// The members, in the format of `--initial-cluster`.
    var members: String {
        cluster.etcdHosts.map { "\($0.name)=https://\($0.clusterAddress.withPort(2380))" }.joined(separator: ",")
    }

    /// The section `etcd` of a ClusterConfiguration.
    var kubeadmSection: [String] {
        let files = [("caFile", authority), ("certFile", clientCertificate), ("keyFile", clientKey)]
        return ["etcd:", "  external:", "    endpoints:"] + clientURLs.map { "    - \(BlockYAML.quoted($0))" }
            + files.map { "    \($0): \(BlockYAML.quoted($1))" }
    }

    /// An API server's manifest, by its path; refuses a manifest that uses other etcd certificate files than kubeadm's.
    func manifestOfClient(_ facts: any FactReader, on host: HostName) async throws -> [String: String] {
        let files = try await facts.read(FileTexts([clientManifest], isReliedOn: false), on: host)
        guard files[clientManifest] != nil else { throw OperatorMessage.refusal("there is no \(clientManifest)") }
        if let (flag, file) = try await foreignFlag(facts, on: host) {
            throw OperatorMessage.refusal(
                "its API server's --\(flag) is not \(file)",
                next: "get the certificate from whoever issued it"
            )
        }
        return files
    }

    /// The first of an API server's flags for etcd that does not name kubeadm's file, with that file.
    func foreignFlag(_ facts: any FactReader, on host: HostName) async throws -> (flag: String, file: String)? {
        let files = try await facts.read(FileTexts([clientManifest], isReliedOn: false), on: host)
        guard let text = files[clientManifest] else { return nil }
        let flags = try ComponentSettings(manifest: text, program: "kube-apiserver").flags
        let wanted = [("etcd-cafile", authority), ("etcd-certfile", clientCertificate), ("etcd-keyfile", clientKey)]
        return wanted.first { flags[$0.0] != [$0.1] }
    }

    private var clientManifest: String { ControlPlaneSettings.Component.apiServer.manifest(in: cluster.paths) }

    /// When the master's client certificate expires; nil if the master has no readable certificate.
    func endOfClientCertificate(on master: Host, _ facts: any FactReader) async throws -> UTCMoment? {
        let fact = HostCertificates(paths: cluster.paths, address: master.clusterAddress)
        let found = try await UnboundFacts(facts).read(fact, on: master.name)
        return found.certificates.first { $0.place == .file && $0.path == clientCertificate }?.notAfter
    }

    /// Whether a host has a member in kubeadm's layout, the CA key, and a kubeadm binary to sign with.
    static func canSign(_ host: Host, _ facts: any FactReader) async throws -> Bool {
        guard !host.isNode, try await facts.certificates(on: host.name)["etcd/ca"]?.condition == .sound else {
            return false
        }
        return try await facts.read(IssuingMaster(facts.cluster.paths), on: host.name).kubeadm != nil
    }

    /// The first member's host that can issue certificates.
    static func signer(_ facts: any FactReader, for target: StepTarget) async throws -> Host {
        var unseen: [String] = []
        for host in target.present(facts.cluster.etcdHosts) where host.name != target.name {
            do {
                if try await canSign(host, facts) { return host }
            } catch let failure as any OperatorMessageConvertible {
                unseen.append("; \(host.name) could not be checked: \(failure.operatorMessage.event)")
            }
        }
        throw OperatorMessage.refusal(
            "no etcd host has a static pod of etcd, kubeadm and the key of etcd's CA" + unseen.joined(),
            next: "get the certificates from whoever issued them"
        )
    }

    /// A new client certificate for API servers, its key, and the CAs that `signer` trusts, by their paths.
    ///
    /// The admin machine keeps these files only in memory.
    func clientFiles(from signer: Host, _ context: StepContext) async throws -> [String: String] {
        let issuer = try await KubeadmIssuer(on: signer, context.freshFacts())
        let command = cluster.paths.command(Script.issueEtcdClient, [issuer.configuration()])
        let parts = try await context.output(of: command, on: signer).split(separator: "---8<---\n").map(String.init)
        guard parts.count == 3 else { throw IncompleteAnswer(section: "certificates") }
        return [authority: parts[0], clientCertificate: parts[1], clientKey: parts[2]]
    }
}

extension StepContext {
    /// Waits until the inventory's etcd hosts, and no others, are the healthy members of one etcd.
    func waitForEtcd(within timeout: Duration) async throws {
        try await wait(within: timeout, failure: "etcd is not healthy", next: Diagnosis.etcdMembers) {
            let verdict = try EtcdHealthyGate(parameters: [:]).verdict(on: await EtcdHealth.now(self))
            guard case .closed(let why) = verdict else { return nil }
            return why.event
        }
    }

    /// Waits for the etcd that this run has created, and gives the step's master what it needs to use it.
    func becomeClientOfNewEtcd() async throws {
        for member in cluster.etcdHosts where try await freshFacts().leftovers(on: member.name).run != run.text {
            throw OperatorMessage.refusal(
                "this run has not created the etcd member on \(member.name), and will not use an etcd that may hold another cluster",
                next: "run it with all hosts"
            ).continued(by: .abandon)
        }
        try await waitForEtcd(within: .minutes(5))
        let signer = try await ExternalEtcd.signer(freshFacts(), for: target)
        let files = try await ExternalEtcd(cluster).clientFiles(from: signer, self)
        try await output(of: RemoteCommand(Script.unpackFiles), input: FileTexts.packed(files))
    }
}
