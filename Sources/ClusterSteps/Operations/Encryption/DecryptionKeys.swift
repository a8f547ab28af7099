import ClusterModel

/// What an EncryptionConfiguration can read, whatever style it is written in.
///
/// Source: `getTransformerOverridesAndKMSPluginProbes` in Kubernetes' apiserver/pkg/server/options/encryptionconfig.
struct DecryptionKeys {
    struct Key: Hashable {
        let prefix: EncryptionPrefix
        /// Empty for `identity` and for a KMS.
        var secret = ""

        static let identity = Key(prefix: .plainText)
    }

    private var groups: [(resources: [String], keys: [Key])] = []
    /// The paths of the sockets of its KMS plugins, as the API server sees them.
    private(set) var kmsSockets: [String] = []

    /// With nil, the keys are those of an API server without an encryption configuration.
    init(_ text: String?) throws(OperatorMessage) {
        for group in try JSONValue(yaml: text ?? "")["resources"]?.arrayValue ?? [] {
            let providers = (group["providers"]?.arrayValue ?? []).flatMap { $0.objectValue ?? [:] }
            let resources = (group["resources"]?.arrayValue ?? []).compactMap(\.stringValue)
            groups.append((resources, providers.flatMap(Self.keys)))
            kmsSockets += providers.compactMap { $0.value["endpoint"]?.stringValue }.map {
                String($0.trimmingPrefix("unix://"))
            }
        }
    }

    private static func keys(of provider: String, _ settings: JSONValue) -> [Key] {
        guard settings != .null else { return [] }
        let entries = provider == "identity" || provider == "kms" ? [settings] : settings["keys"]?.arrayValue ?? []
        return entries.map {
            Key(
                prefix: EncryptionPrefix(provider: provider, name: $0["name"]?.stringValue ?? ""),
                secret: $0["secret"]?.stringValue ?? ""
            )
        }
    }

    /// The place in `resources` of the entry that applies to a resource; nil if none does.
    func place(of resource: StoredResource) -> Int? { places(of: resource).first }

    func keys(of resource: StoredResource) -> [Key] {
        let places = places(of: resource)
        return places.isEmpty ? [.identity] : places.flatMap { groups[$0].keys }
    }

    /// The entries with its own name count, else those with its group's wildcard, else those for all resources.
    private func places(of resource: StoredResource) -> [Int] {
        let rules: [(String) -> Bool] = [
            resource.isCalled, { written in resource.group.map { written == "*.\($0)" } ?? false }, { $0 == "*.*" },
        ]
        let found = rules.map { fits in groups.indices.filter { groups[$0].resources.contains(where: fits) } }
        return found.first { !$0.isEmpty } ?? []
    }
}
