import ClusterModel
import RunEngine

/// The images that the nodes of a cluster need for an upgrade.
struct UpgradeImages: Sendable {
    static let controlPlane = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    private let cluster: KubeadmImages
    /// Where the nodes get kube-proxy's image; nil if the upgrade leaves kube-proxy alone.
    private let proxyRepository: String?
    /// Nil if the upgrade leaves CoreDNS alone; one that is newer than the old kubeadm's may be older than the new kubeadm's.
    private let coreDNS: AddOn?
    /// The names of the images that only masters need, and whose tags only kubeadm knows.
    private let chosenByKubeadm: [String]
    /// The add-ons whose images kubeadm pulls on the masters, even if the cluster will not run these images.
    private let pulledByKubeadm: [AddOn.Name]
    /// Why the add-ons could not be read; then none of them counts as upgraded.
    private(set) var problem: String?

    /// `ignored` are the preflight checks that kubeadm ignores; `ImagePull` also pulls images that nothing runs.
    init(
        toward version: KubernetesVersion,
        ignoringChecks ignored: [String] = [],
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws {
        let configuration = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))
        cluster = try KubeadmImages(configuration, registry: "registry.k8s.io")
        var addOns: [AddOn] = []
        do { addOns = try await AddOn.all(at: version, api, facts) } catch {
            problem = AddOnUpgrade.reason(of: error)
        }
        proxyRepository = addOns.first { $0.name == .kubeProxy && $0.isUpgraded }?.newImage.repository
        coreDNS = addOns.first { $0.name == .coreDNS && ($0.isUpgraded || $0.standing == .newer) }

        let pullsAll = !ignored.contains { ["all", "imagepull"].contains($0.lowercased()) }
        let needs = ["etcd": facts.cluster.topology == .stacked, "pause": pullsAll]
        chosenByKubeadm = needs.filter(\.value).keys.sorted()
        pulledByKubeadm = AddOn.Name.allCases.filter {
            pullsAll && configuration[$0 == .coreDNS ? "dns" : "proxy", "disabled"] != "true"
        }
    }

    /// The names of the images of kubeadm's list that a node pulls in advance.
    func toPull(on node: Host) -> [String] {
        let mayRunDNS = coreDNS.map { $0.isUpgraded && !$0.hasOwnRepository } ?? false
        guard node.has(.master) else { return mayRunDNS ? ["coredns"] : [] }
        return chosenByKubeadm + (mayRunDNS || pulledByKubeadm.contains(.coreDNS) ? ["coredns"] : [])
    }

    func settings(for version: KubernetesVersion) -> KubeadmImages {
        var settings = cluster
        settings.version = version
        return settings
    }

    func ofControlPlane(_ version: KubernetesVersion) -> [String] {
        Self.controlPlane.map { "\(cluster.registry)/\($0):\(version.tag)" }
    }

    func ofEveryNode(_ version: KubernetesVersion) -> [String] {
        proxyRepository.map { ["\($0):\(version.tag)"] } ?? []
    }

    /// The images of `chosenByKubeadm` by name; none until that version's kubeadm is on the master.
    func listed(for version: KubernetesVersion, on master: HostName, _ facts: any FactReader) async -> [String: String]
    {
        await listed(chosenByKubeadm, for: version, on: master, facts)
    }

    /// The image that CoreDNS gets; none if it keeps its image, or until that version's kubeadm is on the master.
    func ofCoreDNS(_ version: KubernetesVersion, asking master: HostName, _ facts: any FactReader) async -> [String] {
        guard let coreDNS, let listed = await listed(["coredns"], for: version, on: master, facts)["coredns"] else {
            return []
        }
        let new = coreDNS.image(inPlaceOf: AddOn.Image(listed))
        if let own = coreDNS.image(in: coreDNS.workload.live).version, let next = new.version, own > next { return [] }
        return [new.text]
    }

    /// The image of kube-proxy, if only kubeadm's check `ImagePull` needs it.
    func ofUnusedProxy(_ version: KubernetesVersion) -> [String] {
        let image = "\(cluster.registry)/kube-proxy:\(version.tag)"
        return pulledByKubeadm.contains(.kubeProxy) && !ofEveryNode(version).contains(image) ? [image] : []
    }

    /// The images that only kubeadm's check `ImagePull` needs, as far as they are known.
    func unused(by version: KubernetesVersion, on master: HostName, _ facts: any FactReader) async -> [String] {
        guard pulledByKubeadm.contains(.coreDNS) else { return ofUnusedProxy(version) }
        let used = await ofCoreDNS(version, asking: master, facts)
        let pulled = await listed(["coredns"], for: version, on: master, facts).values
        return ofUnusedProxy(version) + pulled.filter { !used.contains($0) }
    }

    private func listed(
        _ names: [String],
        for version: KubernetesVersion,
        on master: HostName,
        _ facts: any FactReader
    ) async -> [String: String] {
        let fetched = await facts.look(at: MissingPrograms.fetchedKubeadm(version), on: master)
        if case .seen(let missing) = fetched, !missing.isEmpty { return [:] }
        guard case .seen(let images) = await facts.look(at: KubeadmImageList(settings(for: version)), on: master) else {
            return [:]
        }
        return names.reduce(into: [:]) { found, name in found[name] = images.first { $0.contains("/\(name):") } }
    }
}
