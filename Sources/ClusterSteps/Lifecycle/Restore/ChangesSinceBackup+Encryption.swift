import BackupStore
import ClusterModel
import RunEngine

/// What a master's EncryptionConfiguration lacks to read every object of a backup.
struct EncryptionSinceBackup {
    /// The master's file, with the missing keys added for reading; nil if its API server has none.
    private(set) var configuration: EncryptionConfiguration?
    private(set) var added: [EncryptionPrefix] = []
    /// The resources for which `identity` is added, because the backup has some of their objects in plain text.
    private(set) var inPlainText: [StoredResource] = []
    /// Warnings about leftover objects that the cluster could not read at the time of the backup either.
    private(set) var warnings: [String] = []

    private typealias Need = (resource: StoredResource, key: DecryptionKeys.Key)

    /// Adds the missing keys, and refuses if a key cannot be added.
    ///
    /// `saved` is the backup's own file, if it has one, and `archive` says where an operator can find that file.
    init(
        stored: [StoredResource: Set<EncryptionPrefix>],
        present: EncryptionConfiguration?,
        saved: EncryptionConfiguration?,
        in archive: String
    ) throws {
        configuration = present
        let needs = try needs(of: stored, present: present, saved: saved)
        guard let first = needs.first else { return }
        let source = "the backup's \(archive) has it as \(saved?.path ?? "")"
        guard var edited = present else {
            throw OperatorMessage.refusal(
                "the backup's \(first.resource.fullName) need \(first.key.prefix), and its API server has no encryption configuration",
                next:
                    "on every master, put that file back, and give kube-apiserver.yaml both --encryption-provider-config and a volume for it; \(source)"
            )
        }
        let own = try DecryptionKeys(edited.text)
        for need in needs { try Self.requireAddable(need, beside: own, in: edited.path, source: source) }
        for need in needs { try? edited.read(need.resource, with: need.key) }
        // Check the result, because editing a file in flow style or JSON may fail or give a wrong result.
        let result = try? DecryptionKeys(edited.text)
        guard needs.allSatisfy({ result?.keys(of: $0.resource).contains($0.key) == true }) else {
            throw OperatorMessage.refusal(
                "\(edited.path) cannot read the backup's \(first.resource.fullName), and is in a style that Rollbook does not edit",
                next: "on every master, add \(first.key.prefix) by hand as the last provider"
                    + (first.key == .identity ? "" : "; \(source)")
            )
        }
        configuration = edited
        added = needs.map(\.key.prefix).uniqued
        inPlainText = needs.filter { $0.key == .identity }.map(\.resource)
    }

    private mutating func needs(
        of stored: [StoredResource: Set<EncryptionPrefix>],
        present: EncryptionConfiguration?,
        saved: EncryptionConfiguration?
    ) throws -> [Need] {
        let (now, then) = (try DecryptionKeys(present?.text), try DecryptionKeys(saved?.text))
        var needs: [Need] = []
        for (resource, prefixes) in stored.sorted(by: { $0.key.fullName < $1.key.fullName }) {
            let own = now.keys(of: resource)
            for prefix in prefixes.sorted(by: { $0.description < $1.description }) {
                let keys = prefix == .plainText ? [.identity] : then.keys(of: resource).filter { $0.prefix == prefix }
                needs += keys.filter { !own.contains($0) }.map { (resource, $0) }
                // If the backup lacks the key, the master's key with the same name is the only one to try.
                guard keys.isEmpty, !own.contains(where: { $0.prefix == prefix }) else { continue }
                let lack =
                    "some \(resource.fullName) of the backup need \(prefix), which neither the master nor the backup has"
                // Such a leftover would be in every backup, so refuse only if no Secret at all is readable.
                let known = (own + then.keys(of: resource)).map(\.prefix) + [.plainText]
                guard resource.fullName == "secrets", prefixes.isDisjoint(with: known) else {
                    warnings.append(lack + ": they stay unreadable")
                    continue
                }
                throw OperatorMessage.refusal(
                    lack,
                    next:
                        "add that key to the encryption configuration of every master, from an older backup's hosts/; "
                        + "or choose another backup: rollbook backups list"
                )
            }
        }
        return needs
    }

    private static func requireAddable(
        _ need: Need,
        beside own: DecryptionKeys,
        in path: String,
        source: String
    ) throws(OperatorMessage) {
        let prefix = need.key.prefix
        if prefix.provider == "kms" {
            throw .refusal(
                "the backup's \(need.resource.fullName) need the KMS provider '\(prefix.name)', which \(path) no longer has",
                next:
                    "on every master, start that KMS plugin, mount its socket into the API server, and add its provider as the last one; \(source)"
            )
        }
        // aescbc is not authenticated: about one value in 256 would seem to decrypt with the wrong key.
        if prefix.provider == "aescbc", own.keys(of: need.resource).contains(where: { $0.prefix == prefix }) {
            throw .refusal(
                "\(path) and the backup have different aescbc keys with the name '\(prefix.name)', "
                    + "which the API server cannot always tell apart",
                next:
                    "while the cluster works: rollbook run encryption-rotate, which gives the current key a new name. "
                    + "If etcd's data is lost: rename that key in \(path) on every master"
            )
        }
    }
}

extension ChangesSinceBackup {
    /// Refuses a master that cannot be made to read the backup.
    func encryption(on master: HostName) async throws -> EncryptionSinceBackup {
        let old = try await savedMaster()
        let saved = old?.apiServer.encryptionFile.flatMap { path in
            old?.files.text(of: path).map { EncryptionConfiguration(path: path, text: $0) }
        }
        let present: EncryptionConfiguration?
        if controlPlane == .rolledBack, let old {
            present = try await file(of: old.apiServer, on: master)
        } else {
            present = try await EncryptionConfiguration.of(master, facts)
        }
        return try EncryptionSinceBackup(
            stored: try await snapshot().encryption,
            present: present,
            saved: saved,
            in: "hosts/\(old?.apiServer.master ?? master).tar"
        )
    }

    /// The master's current copy of the file that an old manifest names.
    private func file(of server: APIServer, on master: HostName) async throws -> EncryptionConfiguration? {
        guard let path = server.encryptionFile else { return nil }
        guard let text = try await facts.read(FileTexts([path]), on: master)[path] else {
            throw OperatorMessage.refusal(
                "the old API server needs \(path), which is gone",
                next: "put it back on every master, from the backup's hosts/\(server.master).tar"
            )
        }
        return EncryptionConfiguration(path: path, text: text)
    }

    /// The API servers as they will run on the restored data, one for each set of keys.
    func apiServersAfterRestore() async throws -> [ArchivedAPIServer] {
        var servers: [ArchivedAPIServer] = []
        for server in try await presentAPIServers() {
            let keys = try await encryption(on: server.master).configuration?.text
            servers.append(
                try ArchivedAPIServer(of: server.master, manifest: server.manifest, version: backup.apiServer?.version)
                {
                    _ in keys
                }
            )
        }
        return ArchivedAPIServer.withDistinctKeys(servers)
    }
}
