import ClusterModel
import RunEngine

/// `etcd.install`: sets a prepared host up like the other members of an external etcd, and leaves its etcd stopped.
struct InstallEtcd: RepeatableStep {
    static let kind = "etcd.install"
    static let summary = "Set up an empty host like the other members of an external etcd, with its etcd stopped"
    static let stepClass = StepClass.guarded

    private static let parked = "/var/lib/rollbook-host/parked/etcd.yaml"
    private static let kubeletFile = "/var/lib/kubelet/config.yaml"

    /// Adapts a peer's manifest for this host, because it has the image and the flags that the members use now.
    static func manifest(_ text: String, of peer: Host, for host: Host) throws -> String {
        var part = ControlPlaneSettings.Part(.etcd)
        let theirs = try ComponentSettings(manifest: text, program: "etcd").flags
        for (flag, values) in theirs where flag.hasSuffix("-urls") {
            let urls = values.flatMap { $0.split(separator: ",") }.map(String.init).map { url in
                guard peer.hasAddress(url.hostOfURL), let parts = url.wholeMatch(of: /(\w+):\/\/.*:(\d+)/),
                    let port = Int(parts.2)
                else { return url }
                return "\(parts.1)://\(host.clusterAddress.withPort(port))"
            }
            part.flags[flag] = urls.joined(separator: ",")
        }
        part.flags["name"] = host.name.text
        // A member without data must never start a new cluster.
        part.flags["initial-cluster-state"] = "existing"
        guard part.flags["initial-advertise-peer-urls"] == "https://" + host.clusterAddress.withPort(2380) else {
            throw OperatorMessage.refusal(
                "the member on \(peer.name) is not at port 2380 of its address in the inventory, so its manifest cannot be used",
                next: "set \(host.name) up by hand, then: rollbook run etcd-member-replace --reason new-host"
            )
        }
        if let flag = unfitFlags(theirs, changedBy: part, for: host).first {
            throw OperatorMessage.refusal(
                "the manifest of \(peer.name) has a --\(flag) that does not fit another member",
                next: "set \(host.name) up by hand, then: rollbook run etcd-member-replace --reason new-host"
            )
        }
        var pod = BlockYAML(try part.applied(toManifest: text))
        let annotation = ["metadata", "annotations", "kubeadm.kubernetes.io/etcd.advertise-client-urls"]
        try pod.replace(annotation, with: part.flags["advertise-client-urls"].map(BlockYAML.quoted))
        return pod.text
    }

    /// What would give the new member a peer's address or key, a certificate that is not issued, or a cluster of its own.
    private static func unfitFlags(
        _ flags: [String: [String]],
        changedBy part: ControlPlaneSettings.Part,
        for host: Host
    ) -> [String] {
        let issued = ["cert-file": "/etcd/server.crt", "peer-cert-file": "/etcd/peer.crt"]
        let local = ["localhost", "127.0.0.1", "::1", "0.0.0.0", "::"]
        return flags.keys.sorted().filter { flag in
            let value = part.flags[flag] ?? flags[flag]?.last ?? ""
            if flag.hasSuffix("-urls") {
                let addresses = value.split(separator: ",").map { String($0).hostOfURL }
                return addresses.contains { !host.hasAddress($0) && !local.contains($0) }
            }
            if let ending = issued[flag] { return !value.hasSuffix(ending) }
            return flag.hasSuffix("client-cert-file") || (flag == "force-new-cluster" && value != "false")
        }
    }

    /// The files that the flags name besides the member's own certificates and the CA, such as a certificate revocation list.
    static func sharedFiles(of manifest: String) throws -> [String] {
        let settings = try ComponentSettings(manifest: manifest, program: "etcd")
        let own = ["cert-file", "key-file", "trusted-ca-file"].flatMap { [$0, "peer-" + $0] }
        let named = settings.flags.filter { $0.key.hasSuffix("-file") && !own.contains($0.key) }
        return named.values.joined().compactMap(settings.hostPath).sorted()
    }

    private func files(
        _ facts: any FactReader,
        for target: StepTarget
    ) async throws -> (
        peer: Host, manifest: String, kubelet: String
    ) {
        let paths = facts.cluster.paths
        let peer = try await ExternalEtcd.signer(facts, for: target)
        let path = ControlPlaneSettings.Component.etcd.manifest(in: paths)
        let texts = try await facts.read(FileTexts([path, Self.kubeletFile], isReliedOn: false), on: peer.name)
        guard let manifest = texts[path], let kubelet = texts[Self.kubeletFile] else {
            throw OperatorMessage.refusal(
                "\(peer.name) has no \(Self.kubeletFile) to copy",
                next: "set \(target.name) up by hand, then: rollbook run etcd-member-replace --reason new-host"
            )
        }
        let host = try target.requiredHost
        return (peer, try Self.manifest(manifest, of: peer, for: host), try await fitted(kubelet, to: host, facts))
    }

    /// The new host gets the cluster's kubelet, but no upgrade or settings file has changed the peer's configuration.
    private func fitted(_ kubelet: String, to host: Host, _ facts: any FactReader) async throws -> String {
        var configuration = BlockYAML(kubelet)
        let system = try await UnboundFacts(facts).read(OperatingSystem(), on: host.name)
        guard system.cgroup == 1, configuration["failCgroupV1"] != "false" else { return kubelet }

        let api = try await KubernetesAPI.chosen(facts)
        let known = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))
        let version = try KubeadmImages(known, registry: "").version
        guard let obstacle = try await SystemRules.cgroupsOfCopiedKubelet(on: host, for: version, facts) else {
            return kubelet
        }
        let ofNodes = BlockYAML(try await ConfigMapText.kubelet(api).read(facts))
        guard ofNodes["failCgroupV1"] == "false" else { throw [obstacle].refusal() }
        configuration.set("failCgroupV1", to: "false")
        return configuration.text
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let host = try target.requiredHost
        guard facts.cluster.topology == .external, !host.isNode else {
            throw OperatorMessage.refusal(
                "it is not a host of an external etcd",
                next: "rollbook run master-replace --host \(host.name)"
            )
        }
        try await NewMember.requireEmpty(host.name, orUnused: true, facts)
        if let obstacle = try await EtcdSurvivors(UnboundFacts(facts), of: host).obstacle(toRemoving: host) {
            return .blocked(obstacle)
        }
        let (peer, manifest, kubelet) = try await files(facts, for: target)
        let allowsCgroupV1 = BlockYAML(kubelet)["failCgroupV1"] == "false"
        return .change([
            PlannedChange(
                "copy etcd's CA and the kubelet's settings from \(peer.name), and issue the member's certificates",
                diff: try Self.sharedFiles(of: manifest).map { "  and copy \($0)" }
                    + (allowsCgroupV1 ? ["  the kubelet gets failCgroupV1: false"] : [])
            ),
            PlannedChange("create \(Self.parked), from \(peer.name)'s", diff: manifest.lines.map { "+ \($0)" }),
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let (peer, manifest, kubelet) = try await files(context.facts, for: context.target)
        guard let image = BlockYAML(manifest)["spec", "containers", "image"] else {
            throw OperatorMessage.refusal("the manifest of \(peer.name) names no image")
        }
        try await context.output(of: RemoteCommand(Script.pullImage, [image]), deadline: .minutes(15))
        try await NewMember.requireEmpty(context.target.name, besides: context.run, orUnused: true, context.facts)
        try await NewMember.setUp(kubelet: BlockYAML(kubelet), authorityFrom: peer, context)
        try await context.copy(Self.sharedFiles(of: manifest), from: peer)
        try await context.output(
            of: RemoteCommand(Script.unpackFiles),
            input: FileTexts.packed([Self.parked: manifest])
        )
        return StepNote()
    }
}
