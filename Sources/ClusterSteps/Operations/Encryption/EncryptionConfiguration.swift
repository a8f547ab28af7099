import ClusterModel
import FoundationEssentials
import RunEngine

/// An API server's EncryptionConfiguration; it holds keys, so it never goes into a plan or a journal.
///
/// The first provider of a group writes, and all of them read. Source: kubernetes.io "Encrypting Confidential Data at Rest".
struct EncryptionConfiguration {
    let path: String
    private var yaml: BlockYAML

    init(path: String, text: String) {
        self.path = path
        yaml = BlockYAML(text)
    }

    var text: String { yaml.text }

    /// A run names its key after itself.
    static func keyName(of run: RunID) -> String { "rollbook-\(run)" }

    /// For a new cluster; `identity` lets it read what is restored from a cluster without encryption.
    static func forSecrets(at path: String, madeBy run: RunID) throws -> Self {
        let lines = [
            "apiVersion: apiserver.config.k8s.io/v1", "kind: EncryptionConfiguration", "resources:",
            "  - resources: [secrets]", "    providers:", "      - identity: {}",
        ]
        var configuration = Self(path: path, text: lines.asText)
        try configuration.write(with: configuration.provider(named: keyName(of: run), secret: newSecret()))
        return configuration
    }

    static func newSecret() -> String { Data((0..<32).map { _ in UInt8.random(in: 0...255) }).base64EncodedString() }

    static func fact(_ paths: ClusterPaths) -> FileTexts {
        FileTexts(command: RemoteCommand(Script.encryptionFile, [paths.kubernetes]), isReliedOn: false)
    }

    /// Nil if the master's API server has none.
    static func of(_ master: HostName, _ facts: any FactReader) async throws -> Self? {
        try await facts.read(fact(facts.cluster.paths), on: master).first.map { Self(path: $0.key, text: $0.value) }
    }

    static func required(of master: HostName, _ facts: any FactReader) async throws -> Self {
        if let found = try await of(master, facts) { return found }
        throw OperatorMessage.refusal(
            "the API server of \(master) has no --encryption-provider-config",
            next: "add one with control-plane-settings; Docs/Settings.md has the file"
        )
    }

    /// The resources that get the new key, such as `secrets` and `widgets.example.com`.
    var resources: [String] { get throws { try groups.flatMap(Self.resources) } }
    var providers: [BlockYAML.Entry] { get throws { try groups.flatMap { try $0.entries(["providers"]) } } }

    /// False only if every provider is known to be `identity`, because a file in an unsupported style may hold keys.
    var mayHoldKeys: Bool {
        guard let groups = try? yaml.entries(["resources"]).map(BlockYAML.init), !groups.isEmpty else { return true }
        return groups.contains { group in
            guard let providers = try? group.entries(["providers"]), !providers.isEmpty else { return true }
            return providers.contains { Self.type(of: $0) != "identity" }
        }
    }

    /// Refuses what cannot be rotated here.
    func requireRotatable() throws {
        if text.drop(while: \.isWhitespace).hasPrefix("{") {
            throw OperatorMessage.refusal(
                "\(path) is JSON, which Rollbook does not edit",
                next: "write it as YAML in block style, the same on all masters"
            )
        }
        if try providers.contains(where: { Self.type(of: $0) == "kms" }) {
            throw OperatorMessage.refusal("\(path) uses a KMS provider", next: "rotate the key in the KMS")
        }
        if try resources.isEmpty || resources.contains(where: { $0.contains("*") }) {
            throw OperatorMessage.refusal(
                "\(path) does not list its resources by name",
                next: "list them in block style, without wildcards"
            )
        }
    }

    /// A provider with one key, of the type that is in use; secretbox where nothing is encrypted yet.
    func provider(named name: String, secret: String) throws -> BlockYAML.Entry {
        let type = try providers.map(Self.type).first { $0 != "identity" } ?? "secretbox"
        return ["- \(type):", "    keys:", "    - name: \(name)", "      secret: \(secret)"]
    }

    /// Adds providers at the end, where they only read.
    mutating func read(with more: [BlockYAML.Entry]) throws {
        try editProviders { all in for provider in more where !all.contains(provider) { all.append(provider) } }
    }

    /// Adds a key for one resource at the end of its providers, where it only reads.
    mutating func read(_ resource: StoredResource, with key: DecryptionKeys.Key) throws {
        let present = try DecryptionKeys(text)
        guard !present.keys(of: resource).contains(key) else { return }
        let provider =
            key == .identity
            ? ["- identity: {}"]
            : [
                "- \(key.prefix.provider):", "    keys:", "    - name: \(BlockYAML.quoted(key.prefix.name))",
                "      secret: \(BlockYAML.quoted(key.secret))",
            ]
        try yaml.edit(["resources"]) { groups in
            guard let place = present.place(of: resource), groups.indices.contains(place) else {
                // With identity first, the resource is still written as plain text.
                let providers = (["- identity: {}"] + provider).map { "  " + $0 }
                return groups.append(["- resources:", "  - \(resource.fullName)", "  providers:"] + providers)
            }
            var group = BlockYAML(groups[place])
            try group.edit(["providers"]) { $0.append(provider) }
            groups[place] = group.lines
        }
    }

    mutating func write(with provider: BlockYAML.Entry) throws {
        try editProviders { $0 = [provider] + $0.filter { $0 != provider } }
    }

    mutating func dropKeys(besides provider: BlockYAML.Entry) throws {
        try editProviders { $0 = [provider] + $0.filter { Self.type(of: $0) == "identity" } }
    }

    private var groups: [BlockYAML] {
        get throws { try yaml.entries(["resources"]).map(BlockYAML.init).filter(Self.isEncrypted) }
    }

    private mutating func editProviders(_ change: (inout [BlockYAML.Entry]) -> Void) throws {
        try yaml.edit(["resources"]) { groups in
            groups = try groups.map { entry in
                var group = BlockYAML(entry)
                if try Self.isEncrypted(group) { try group.edit(["providers"], change) }
                return group.lines
            }
        }
    }

    /// A group with only `identity` is an exemption from encryption, unless it includes Secrets.
    private static func isEncrypted(_ group: BlockYAML) throws -> Bool {
        try resources(of: group).contains("secrets")
            || group.entries(["providers"]).contains { type(of: $0) != "identity" }
    }

    private static func resources(of group: BlockYAML) throws -> [String] {
        if let line = group["resources"], line.hasPrefix("[") {
            return line.split { "[], \"'".contains($0) }.map(String.init)
        }
        return try group.entries(["resources"]).compactMap { $0.first(where: BlockYAML.isCode).map(BlockYAML.scalar) }
    }

    private static func type(of provider: BlockYAML.Entry) -> String {
        String((provider.first(where: BlockYAML.isCode) ?? "").drop { !$0.isLetter }.prefix(while: \.isLetter))
    }
}
