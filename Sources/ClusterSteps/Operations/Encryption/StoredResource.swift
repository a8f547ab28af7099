/// A resource of Kubernetes, as its folder in etcd shows it.
struct StoredResource: Sendable, Hashable {
    let name: String
    /// Empty for the core group; nil for a built-in resource that this build does not know.
    let group: String?

    /// The folders of built-in resources do not name their group.
    private static let builtIn = [
        "": [
            "configmaps", "endpoints", "events", "limitranges", "namespaces", "nodes", "persistentvolumeclaims",
            "persistentvolumes", "pods", "podtemplates", "replicationcontrollers", "resourcequotas", "secrets",
            "serviceaccounts", "services",
        ],
        "admissionregistration.k8s.io": [
            "mutatingwebhookconfigurations", "validatingadmissionpolicies", "validatingadmissionpolicybindings",
            "validatingwebhookconfigurations",
        ],
        "apps": ["controllerrevisions", "daemonsets", "deployments", "replicasets", "statefulsets"],
        "autoscaling": ["horizontalpodautoscalers"],
        "batch": ["cronjobs", "jobs"],
        "certificates.k8s.io": ["certificatesigningrequests"],
        "coordination.k8s.io": ["leases"],
        "discovery.k8s.io": ["endpointslices"],
        "flowcontrol.apiserver.k8s.io": ["flowschemas", "prioritylevelconfigurations"],
        "networking.k8s.io": ["ingressclasses", "ingresses", "ipaddresses", "networkpolicies", "servicecidrs"],
        "node.k8s.io": ["runtimeclasses"],
        "policy": ["poddisruptionbudgets"],
        "rbac.authorization.k8s.io": ["clusterrolebindings", "clusterroles", "rolebindings", "roles"],
        "scheduling.k8s.io": ["priorityclasses"],
        "storage.k8s.io": ["csidrivers", "csinodes", "csistoragecapacities", "storageclasses", "volumeattachments"],
    ]

    private static let byFolder = builtIn.reduce(into: [String: StoredResource]()) { found, entry in
        for name in entry.value {
            for folder in RegistryLayout.folders(of: name) {
                found[folder] = StoredResource(name: name, group: entry.key)
            }
        }
    }

    /// As an EncryptionConfiguration names it: `secrets`, `deployments.apps`.
    var fullName: String { (group ?? "").isEmpty ? name : "\(name).\(group ?? "")" }

    /// Whether a name without a wildcard in an EncryptionConfiguration means this resource.
    func isCalled(_ written: String) -> Bool {
        group == nil ? written.prefix { $0 != "." } == name : written == fullName
    }
}

extension StoredResource {
    /// Nil for the API server's internal records, which are not resources.
    init?(folder: String, group: String?) {
        guard group != nil || !RegistryLayout.internalFolders.contains(folder) else { return nil }
        self = (group == nil ? Self.byFolder[folder] : nil) ?? StoredResource(name: folder, group: group)
    }
}

/// How a value in etcd says which key has encrypted it: it starts with `k8s:enc:PROVIDER:VERSION:NAME:`.
struct EncryptionPrefix: Sendable, Hashable, CustomStringConvertible {
    /// `identity` for plain text.
    let provider: String
    let name: String

    static let plainText = EncryptionPrefix(provider: "identity", name: "")

    var description: String { self == .plainText ? "identity (plain text)" : "the \(provider) key '\(name)'" }
}

extension EncryptionPrefix {
    init(of value: [UInt8]) {
        let parts =
            value.starts(with: "k8s:enc:".utf8)
            ? value.split(separator: UInt8(ascii: ":"), maxSplits: 5, omittingEmptySubsequences: false) : []
        guard parts.count == 6 else {
            self = .plainText
            return
        }
        self.init(provider: String(decoding: parts[2], as: UTF8.self), name: String(decoding: parts[4], as: UTF8.self))
    }
}
