import ClusterModel
import RunEngine

/// The images that kubeadm of a version names; none if that kubeadm has not been fetched.
struct KubeadmImageList: ChangingFact {
    static let name = "kubeadm.images"
    let command: RemoteCommand

    init(_ images: KubeadmImages) {
        let kubeadm = FetchedPrograms.path(of: "kubeadm", images.version)
        command = RemoteCommand(Script.kubeadmImageList, [kubeadm, images.configuration])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(succeeded: answer).lines("images")
    }
}

/// The images that the nodes of a cluster need for an upgrade.
struct UpgradeImages {
    static let controlPlane = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    private let cluster: KubeadmImages
    /// Where the nodes get kube-proxy's image; nil if the upgrade leaves kube-proxy alone.
    private let proxyRepository: String?
    /// The names of the images that the masters need, and whose tags only kubeadm knows.
    let chosenByKubeadm: [String]
    /// The add-ons whose images kubeadm pulls on the masters, although the upgrade will not run these images.
    private let pulledInVain: [AddOn.Name]

    /// `ignored` are the preflight checks that kubeadm ignores; `ImagePull` also pulls images that nothing runs.
    init(
        toward version: KubernetesVersion,
        ignoringChecks ignored: [String] = [],
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws {
        let configuration = BlockYAML(try await ConfigMapText.kubeadm(api).read(facts))
        cluster = try KubeadmImages(configuration, registry: "registry.k8s.io")
        // If the add-ons cannot be read, none counts as upgraded; the check of the add-ons reports that.
        let upgraded = ((try? await AddOn.all(at: version, api, facts)) ?? []).filter(\.isUpgraded)
        let usual = upgraded.filter { !$0.hasOwnRepository }.map(\.name)
        proxyRepository = upgraded.first { $0.name == .kubeProxy }?.newImage.repository

        let pullsAll = !ignored.contains { ["all", "imagepull"].contains($0.lowercased()) }
        let needs = [
            "coredns": usual.contains(.coreDNS), "etcd": facts.cluster.topology == .stacked, "pause": pullsAll,
        ]
        chosenByKubeadm = needs.filter(\.value).keys.sorted()
        pulledInVain = AddOn.Name.allCases.filter {
            pullsAll && !usual.contains($0) && configuration[$0 == .coreDNS ? "dns" : "proxy", "disabled"] != "true"
        }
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

    /// The images that only kubeadm's check `ImagePull` needs, as far as they are known.
    func unused(by version: KubernetesVersion, on master: HostName, _ facts: any FactReader) async -> [String] {
        let proxy = pulledInVain.contains(.kubeProxy) ? ["\(cluster.registry)/kube-proxy:\(version.tag)"] : []
        guard pulledInVain.contains(.coreDNS) else { return proxy }
        return proxy + (await listed(["coredns"], for: version, on: master, facts).values)
    }

    private func listed(
        _ names: [String],
        for version: KubernetesVersion,
        on master: HostName,
        _ facts: any FactReader
    ) async -> [String: String] {
        guard case .seen(let images) = await facts.look(at: KubeadmImageList(settings(for: version)), on: master) else {
            return [:]
        }
        return names.reduce(into: [:]) { found, name in found[name] = images.first { $0.contains("/\(name):") } }
    }
}
