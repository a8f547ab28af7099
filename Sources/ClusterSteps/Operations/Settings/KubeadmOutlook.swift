import ClusterModel
import RunEngine

/// The files that a node's own kubeadm would write now, from the cluster's ConfigMaps and the inventory's patches.
///
/// kubeadm is asked, because only it knows its defaults and how it applies patches.
struct KubeadmOutlook: ChangingFact {
    static let name = "kubeadm.would-write"

    /// Stands for the folder of certificates where kubeadm must not look into the real one.
    ///
    /// If kubeadm finds a ca.crt without its key, it requires all files of the first master, which workers and joined masters lack.
    private static let nowhere = "/run/rollbook-no-certificates"

    let command: RemoteCommand
    /// The real folder of certificates, if the control plane was written with `nowhere` because its CA is external.
    var externalCA: String?

    func parse(_ answer: ProbeBatch.Answer) throws -> NodeSettings.Value {
        if answer.exitCode != 0, let reason = String(decoding: answer.errorOutput, as: UTF8.self).lines.last {
            throw OperatorMessage.refusal(reason)
        }
        let texts = try FileTexts(command: command).parse(answer)
        guard let externalCA else { return try NodeSettings.Value(texts) }
        // With an external CA, kubeadm leaves these two flags empty.
        let signing = /(--cluster-signing-(?:cert|key)-file=)\/run\/rollbook-no-certificates\S*/
        return try NodeSettings.Value(
            texts.mapValues { $0.replacing(signing) { $0.1 }.replacing(Self.nowhere, with: externalCA) }
        )
    }
}

extension KubeadmOutlook {
    /// Asks for those files that the node has; `kubelet` is empty to leave its configuration out.
    ///
    /// With `fetched`, the fact runs the kubeadm of that version, which `upgrade.fetch` has left on the node.
    init(
        for live: NodeSettings.Value,
        on host: Host,
        in cluster: Cluster,
        configuration: String,
        kubelet: String,
        fetched: KubernetesVersion? = nil
    ) {
        var own = BlockYAML(configuration)
        // After an interrupted upgrade, the ConfigMap is ahead of this master.
        if let version = fetched ?? live[.apiServer].flatMap({ KubernetesVersion($0.imageTag) }) {
            own.set("kubernetesVersion", to: version.tag)
        }
        let isExternal = live[.controllerManager]?.flags["cluster-signing-key-file"] == [""]
        let certificates = own["certificatesDir"] ?? cluster.paths.pki
        if isExternal { own.set("certificatesDir", to: Self.nowhere) }
        let apiVersion = "apiVersion: \(own["apiVersion"] ?? "")"
        let endpoint = live[.apiServer]?.endpoint ?? host.clusterAddress.withPort(cluster.apiPort)
        let port = endpoint.split(separator: ":").last ?? ""
        // Neither the node's name nor its socket is compared; without them kubeadm would look them up.
        let node =
            [
                apiVersion, "kind: InitConfiguration",
                "localAPIEndpoint: { advertiseAddress: \(BlockYAML.quoted(endpoint.hostOfURL)), bindPort: \(port) }",
                "nodeRegistration: { name: node, criSocket: \"unix:///run/none.sock\" }",
            ] + cluster.paths.patchesForKubeadm + ["---"]
        let withoutCertificates = [
            apiVersion, "kind: ClusterConfiguration", "kubernetesVersion: \(own["kubernetesVersion"] ?? "")",
            "certificatesDir: \(Self.nowhere)", "---",
        ]
        let forPods = node.asText + own.text
        let forKubelet = (node + withoutCertificates).asText + kubelet
        self.init(
            command: RemoteCommand(
                Script.kubeadmWouldWrite,
                [
                    live.pods.isEmpty ? "" : forPods, live[.etcd] == nil ? "" : forPods,
                    live.kubelet == nil || kubelet.isEmpty ? "" : forKubelet,
                    fetched.map { FetchedPrograms.path(of: "kubeadm", $0) } ?? "", cluster.paths.kubernetes,
                ]
            ),
            externalCA: isExternal ? certificates : nil
        )
    }
}

extension MissingPrograms {
    static func fetchedKubeadm(_ version: KubernetesVersion) -> Self {
        Self(among: [FetchedPrograms.path(of: "kubeadm", version)])
    }
}

/// Where the kubeadm is that has written a master's manifests; only it knows which settings are its own defaults.
enum ManifestAuthor: Equatable {
    case installed
    /// A newer kubeadm is installed, as after an upgrade that has failed, and `upgrade.fetch` has kept this one.
    case kept(KubernetesVersion)
    /// Somebody has replaced it by hand.
    case gone

    var keptVersion: KubernetesVersion? { if case .kept(let version) = self { version } else { nil } }
}

extension FactReader {
    func author(of live: NodeSettings.Value, on host: HostName) async -> ManifestAuthor {
        guard let version = live[.apiServer].flatMap({ KubernetesVersion($0.imageTag) }) else { return .installed }
        guard case .seen(let packages) = await UnboundFacts(self).look(at: KubernetesPackages(), on: host) else {
            return .gone
        }
        guard packages.version(of: "kubeadm") != version else { return .installed }
        guard case .seen([]) = await look(at: MissingPrograms.fetchedKubeadm(version), on: host) else { return .gone }
        return .kept(version)
    }

    /// The manifests that the kubeadm of a later version would write on a master; nil unless `upgrade.fetch` has left it there.
    func manifests(
        of version: KubernetesVersion,
        for live: NodeSettings.Value,
        on master: Host,
        _ configuration: String
    ) async -> Look<NodeSettings.Value>? {
        let program = MissingPrograms.fetchedKubeadm(version)
        guard case .seen(let missing) = await look(at: program, on: master.name), missing.isEmpty else { return nil }
        let outlook = KubeadmOutlook(
            for: live,
            on: master,
            in: cluster,
            configuration: configuration,
            kubelet: "",
            fetched: version
        )
        return await look(at: outlook, on: master.name)
    }
}
