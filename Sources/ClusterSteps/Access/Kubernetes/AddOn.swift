import ClusterModel
import RunEngine

/// kube-proxy or CoreDNS, and whether an upgrade may change it.
struct AddOn: Sendable {
    enum Name: String, CaseIterable, Sendable {
        case kubeProxy = "kube-proxy"
        case coreDNS = "coredns"

        var title: String { self == .coreDNS ? "CoreDNS" : rawValue }
        var workloadKind: String { self == .coreDNS ? "Deployment" : "DaemonSet" }
        /// Its section in the ClusterConfiguration.
        fileprivate var section: String { self == .coreDNS ? "dns" : "proxy" }
    }

    enum Standing: Hashable, Sendable {
        /// It follows kubeadm, with or without edits.
        case upgraded
        case removed
        /// It exists, although kubeadm-config has `disabled: true` for it.
        case disabled
        case managed(by: String)
        /// Its image has a digest, or a tag that is no plain version.
        case ownImage
        /// Its version is later than the one that kubeadm would install.
        case newer
    }

    struct Image: Hashable, Sendable {
        var repository: String
        var tag: String
        let digest: String

        init(_ text: String) {
            let parts = text.wholeMatch(of: /([^@]*?)(?::([^:\/@]*))?(@.*)?/)
            repository = String(parts?.1 ?? "")
            tag = String(parts?.2 ?? "")
            digest = String(parts?.3 ?? "")
        }

        var text: String { repository + (tag.isEmpty ? "" : ":\(tag)") + digest }
        /// Nil for a tag with a suffix, which another release of that image need not have.
        var version: ProgramVersion? { tag.wholeMatch(of: /v?[0-9.]+/) == nil ? nil : ProgramVersion(tag) }
    }

    /// One object that kubeadm writes.
    struct Object: Sendable {
        /// As the kubeadm from before the upgrade writes it, without patches; nil if that kubeadm does not write it.
        let before: JSONValue?
        /// As the kubeadm that was asked writes it, with patches.
        let written: JSONValue
        let live: JSONValue?

        var kind: String { written["kind"]?.stringValue ?? "" }
        var name: String { written["metadata", "name"]?.stringValue ?? "" }

        /// The tool that would put back its own version of the object; nil if none has marked it.
        var manager: String? {
            let metadata = live?["metadata"]
            if let owner = metadata?["ownerReferences"]?.arrayValue?.first?["kind"]?.stringValue {
                return "a resource of the kind \(owner)"
            }
            func mark(_ key: String) -> String? {
                (metadata?["labels", key] ?? metadata?["annotations", key])?.stringValue
            }
            if let named = mark("app.kubernetes.io/managed-by"), named != "kubeadm" { return named }
            return AddOn.marksOfTools.first { mark($0.key) != nil }?.value
        }
    }

    private static let marksOfTools: KeyValuePairs = [
        "meta.helm.sh/release-name": "Helm",
        "argocd.argoproj.io/tracking-id": "Argo CD",
        "argocd.argoproj.io/instance": "Argo CD",
        "kustomize.toolkit.fluxcd.io/name": "Flux",
        "kapp.k14s.io/app": "kapp",
        "objectset.rio.cattle.io/hash": "Rancher",
        "addonmanager.kubernetes.io/mode": "Kubespray or an add-on manager",
        "app.kubernetes.io/instance": "Argo CD or another tool",
    ]

    let name: Name
    let objects: [Object]
    /// Its DaemonSet or Deployment, which is also among `objects`.
    let workload: Object
    private let isDisabled: Bool

    /// Both add-ons, as the kubeadm on the master of `api` sees them; `patches` replaces the inventory's folder.
    ///
    /// Until that kubeadm is at `version`, it knows the new image of kube-proxy, but not that of CoreDNS.
    static func all(
        at version: KubernetesVersion,
        patches: String? = nil,
        _ api: KubernetesAPI,
        _ facts: any FactReader
    ) async throws -> [AddOn] {
        await facts.readAhead([ConfigMapText.kubeadm(api).request, ConfigMapText.addOnsBeforeUpgrade(api).request])
        let configuration = try await ConfigMapText.kubeadm(api).read(facts)
        guard !configuration.isEmpty else { throw OperatorMessage.refusal("there is no ConfigMap kubeadm-config") }
        let saved = try await ConfigMapText.addOnsBeforeUpgrade(api).read(facts)
        let question = AddOnObjects(
            api,
            in: facts.cluster,
            configuration: configuration,
            version: version,
            patches: patches
        )
        let found = try await facts.read(question, on: api.master.name)
        // Without a readable record, every difference counts as an edit, and is kept.
        let before = try? AddOnObjects.decoded(saved)
        return try Name.allCases.map {
            try AddOn(
                $0,
                found,
                before: before?[$0.rawValue]?.arrayValue,
                configuration: JSONValue(yaml: configuration)
            )
        }
    }

    init(_ name: Name, _ found: AddOnObjects.Value, before: [JSONValue]?, configuration: JSONValue) throws {
        let plain = found.plain[name.rawValue] ?? []
        let objects = (found.patched[name.rawValue] ?? plain).map { written in
            func isSame(_ other: JSONValue) -> Bool {
                other["kind"] == written["kind"] && other["metadata", "name"] == written["metadata", "name"]
            }
            return Object(
                before: (before ?? plain).first(where: isSame),
                written: written,
                live: found.live.first(where: isSame)
            )
        }
        guard let workload = objects.first(where: { $0.kind == name.workloadKind }) else {
            throw OperatorMessage.refusal("kubeadm wrote no \(name.workloadKind) for \(name.title)")
        }
        self.name = name
        self.objects = objects
        self.workload = workload
        isDisabled = configuration[name.section, "disabled"] == .string("true")
    }

    var standing: Standing {
        guard workload.live != nil else { return .removed }
        if let manager = workload.manager { return .managed(by: manager) }
        if isDisabled { return .disabled }
        let live = image(in: workload.live)
        let written = image(in: workload.written)
        let isTagOfKubeadm = [written.tag, image(in: workload.before).tag].contains(live.tag)
        guard live.digest == written.digest, live.version != nil || isTagOfKubeadm else { return .ownImage }
        if let own = live.version, let new = written.version, own > new { return .newer }
        return .upgraded
    }

    var isUpgraded: Bool { standing == .upgraded }

    /// Whether the operator has chosen to replace its pods by hand.
    var isUpdatedOnDelete: Bool { workload.live?["spec", "updateStrategy", "type"] == .string("OnDelete") }

    /// Whether its image comes from a repository that kubeadm-config does not name.
    var hasOwnRepository: Bool {
        ![workload.before, workload.written].contains {
            image(in: $0).repository == image(in: workload.live).repository
        }
    }

    /// The image that an upgraded add-on gets: kubeadm's, from the operator's own repository if there is one.
    var newImage: Image { image(inPlaceOf: image(in: workload.written)) }

    func image(inPlaceOf written: Image) -> Image {
        let live = image(in: workload.live)
        var new = written
        guard hasOwnRepository else { return new }
        new.repository = live.repository
        // CoreDNS's tags on Docker Hub have no `v`.
        if let version = new.version { new.tag = (live.tag.hasPrefix("v") ? "v" : "") + version.description }
        return new
    }

    /// The image of the add-on's own container; empty if the workload has no container of that name.
    func image(in workload: JSONValue?) -> Image {
        let containers = workload?["spec", "template", "spec", "containers"]?.arrayValue ?? []
        return Image(containers.first { $0["name"] == .string(name.rawValue) }?["image"]?.stringValue ?? "")
    }
}
