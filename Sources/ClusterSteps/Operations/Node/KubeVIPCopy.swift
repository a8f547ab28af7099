import ClusterModel
import RunEngine

/// Another master's manifest of kube-vip, as it has to be on a master that has none.
struct KubeVIPCopy {
    let source: Host
    let path: String
    private(set) var manifest: KubeVIPManifest
    /// What differs from the source, for the plan.
    private(set) var differences: [String] = []

    /// - Throws: a refusal if the manifest needs something that only the operator can choose.
    init(of other: KubeVIPMasters.Member, for host: Host, _ facts: any FactReader) async throws {
        (source, path) = (other.master, other.pod.manifest)
        let file = FileTexts([path], isReliedOn: false)
        let byHand =
            "write a manifest of kube-vip for \(host.name) into its folder of static pods; Rollbook keeps that one"
        do {
            guard
                let found = try await facts.read(file, on: other.master.name)[other.pod.manifest].flatMap(
                    KubeVIPManifest.init
                )
            else {
                throw OperatorMessage.refusal("it is no valid pod")
            }
            manifest = found
            guard try await facts.read(file, on: host.name).isEmpty else {
                throw OperatorMessage.refusal("\(host.name) has another file of that name")
            }
            try requireAdaptableBGP(in: facts.cluster)
            try adaptNames(to: host, in: facts.cluster)
            try await adaptInterfaces(to: host, facts)
            try await requireMounts(on: host, facts)
        } catch let problem as OperatorMessage where problem.code == .refused {
            throw OperatorMessage.refusal(
                "\(other.pod.manifest) of \(other.master.name) cannot be copied: \(problem.event)",
                next: byHand
            )
        }
    }

    /// KubeKey makes the other masters the peers, and Kubespray gives each master an id and a source address.
    private func requireAdaptableBGP(in cluster: Cluster) throws {
        for name in ["bgp_routerid", "bgp_sourceip"] {
            guard let value = manifest.setting(name), !value.isEmpty, value != source.clusterAddress else { continue }
            throw OperatorMessage.refusal("its \(name) is not the address of \(source.name)")
        }
        let peers = ["bgp_peers", "bgp_peeraddress"].compactMap(manifest.setting).joined(separator: ",")
        let withoutMasters = Dictionary(cluster.hosts(in: .master).map { ($0.clusterAddress, "") }) { first, _ in first
        }
        guard peers.replacing(addresses: withoutMasters) == peers else {
            throw OperatorMessage.refusal("its BGP peers are masters")
        }
    }

    private mutating func adaptNames(to host: Host, in cluster: Cluster) throws {
        let before = manifest.text
        let addresses = [source.clusterAddress: host.clusterAddress]
        try manifest.edit { $0.replacing(addresses: addresses) }
        if manifest.text != before { differences.append("\(host.clusterAddress) for \(source.clusterAddress)") }

        // Two masters with one name would both take the lease.
        guard !manifest.isNamedByFlag else {
            throw OperatorMessage.refusal("its flag --nodeName would give both masters the same name")
        }
        if manifest.setting("vip_nodename") != nil {
            try manifest.set("vip_nodename", to: host.name.text.lowercased())
            differences.append("its own vip_nodename")
        }

        // Only the master that has created the cluster has this file.
        let (first, usual) = (cluster.paths.kubernetes + "/super-admin.conf", cluster.paths.kubernetes + "/admin.conf")
        if manifest.hostPaths.contains(first) {
            try manifest.edit { $0.replacing(first, with: usual) }
            differences.append("admin.conf for super-admin.conf")
        }
    }

    /// An interface stands for its network, whatever its name is on the new host.
    private mutating func adaptInterfaces(to host: Host, _ facts: any FactReader) async throws {
        let fact = HostAddresses(facts.cluster.paths)
        let (old, new) = (try await facts.read(fact, on: source.name), try await facts.read(fact, on: host.name))
        guard old.isKnown, new.isKnown else { throw OperatorMessage.refusal(HostAddresses.withoutIP) }
        for name in ["vip_interface", "vip_servicesinterface", "bgp_routerinterface", "bgp_sourceif"] {
            guard let link = manifest.setting(name), !link.isEmpty, link != "lo" else { continue }
            let isOfNodes = IPAddress(source.clusterAddress).flatMap(old.holds)?.link == link
            let ownLink = isOfNodes ? IPAddress(host.clusterAddress).flatMap(new.holds)?.link : nil
            if let ownLink, ownLink != link {
                try manifest.set(name, to: ownLink)
                differences.append("the interface \(ownLink) for \(link)")
            } else if !new.addresses.contains(where: { $0.link == link }) {
                throw OperatorMessage.refusal("\(host.name) has no address on its \(name), \(link)")
            }
        }
    }

    private func requireMounts(on host: Host, _ facts: any FactReader) async throws {
        let paths = facts.cluster.paths
        let ofKubeadm = KubeadmCertificate.all(in: paths).map(\.path) + [paths.kubernetes, paths.pki]
        let others = manifest.hostPaths.filter { !ofKubeadm.contains($0) }
        guard !others.isEmpty, let missing = try await facts.read(MissingPaths(among: others), on: host.name).first
        else { return }
        throw OperatorMessage.refusal("it mounts \(missing), which \(host.name) lacks")
    }
}
