package import BackupStore
package import ClusterModel

/// Level 4: the backup's own API server lists every object, with the backup's own keys.
package struct ReadTest: Sendable, Hashable {
    /// Whose flags and keys were used.
    package let master: HostName
    package let version: String
    package var resources = 0
    package var objects = 0
    package var secrets = 0
    /// How long the API server took to start.
    var start = Duration.zero
    /// What the restored cluster could not read.
    package var findings: [String] = []
    /// What cannot be checked in isolation, each with its reason.
    package var unchecked: [String] = []

    /// One test for each set of encryption keys that the masters had: as a rule, one.
    package static func all(of id: BackupID, in store: BackupStore, _ access: SnapshotAccess) async throws -> [ReadTest]
    {
        var tests: [ReadTest] = []
        for settings in try await ArchivedAPIServer.all(in: id, of: store, access) {
            tests.append(try await of(id, by: settings, in: store, access))
        }
        return tests
    }

    static func of(
        _ id: BackupID,
        by server: ArchivedAPIServer,
        in store: BackupStore,
        _ access: SnapshotAccess
    ) async throws -> ReadTest {
        try access.tools.require(.curl)
        return try await LiveBackup.open(id, in: store, access) { try await run(on: $0, server) }
    }

    private static func run(on backup: LiveBackup, _ settings: ArchivedAPIServer) async throws -> ReadTest {
        var test = ReadTest(master: settings.master, version: settings.version.description)
        if case .lost(let path) = settings.keys {
            test.findings.append("the backup lacks \(path), which has the encryption keys")
        }
        // The API server can start without reading Secrets, but may need any other resource.
        let needed = (settings.encryption?.resourcesOfKMS ?? []).filter { $0 != "secrets" }
        let lackOfKMS = "level 4: the API server does not start without the KMS that encrypts \(needed.listed)"
        let server: OfflineAPIServer
        let served: ServedResources
        do {
            let startedAt = backup.room.time.uptime
            server = try await OfflineAPIServer(on: backup, settings, withSecrets: true)
            test.start = backup.room.time.uptime - startedAt
            served = try await ServedResources(of: server)
        } catch let failure as OperatorMessage {
            if needed.isEmpty { test.findings.append(failure.event) } else { test.unchecked.append(lackOfKMS) }
            return test
        } catch BackupError.deadline(let what, let limit) {
            guard try await hasCRDsOfKMS(backup, settings) else { throw BackupError.deadline(what, limit: limit) }
            test.unchecked.append(lackOfKMS)
            return test
        }
        var listings: [ServedResource: Listing] = [:]
        for resource in served.resources { listings[resource] = try await listing(of: resource, by: server) }
        test.check(listings)
        // After the lists, so that what the server itself changed meanwhile has a later revision.
        let keys = try await backup.etcd.keys(in: settings.root).filter { $0.revision <= backup.revision }
        let lasting = try await withoutHiddenLeases(keys, listings, below: settings.root) {
            try await backup.etcd.keys(in: $0, withValues: true)
        }
        test.compare(listings, with: lasting, below: settings.root)
        if !served.aggregated.isEmpty { test.unchecked.append("\(served.aggregated.listed): served by other servers") }
        return test
    }

    /// An API server that cannot read its CRDs neither starts nor exits.
    private static func hasCRDsOfKMS(_ backup: LiveBackup, _ settings: ArchivedAPIServer) async throws -> Bool {
        guard let encryption = settings.encryption, !encryption.resourcesOfKMS.isEmpty else { return false }
        let folder = settings.root + "apiextensions.k8s.io/customresourcedefinitions/"
        return encryption.divide(try await backup.etcd.keys(in: folder, withValues: true)).ofKMS > 0
    }

    /// A list fails at its first unreadable object.
    ///
    /// Where a KMS explains that, the other keys are still tried, on one object each.
    private static func listing(of resource: ServedResource, by server: OfflineAPIServer) async throws -> Listing {
        let why: String
        do { return .listed(try await server.revisions(of: resource)) } catch let problem as OperatorMessage {
            why = problem.event
        }
        guard let encryption = server.settings.encryption, !encryption.resourcesOfKMS.isEmpty else {
            return .failed(why)
        }
        var sealed = 0
        for folder in RegistryLayout.folders(of: resource.fullName).map({ server.settings.root + $0 + "/" }) {
            let (ofKMS, examples) = encryption.divide(try await server.backup.etcd.keys(in: folder, withValues: true))
            sealed += ofKMS
            for key in examples {
                let names = key.dropFirst(folder.count).split(separator: "/").map(String.init)
                let response = try await server.get(
                    resource.path(in: names.dropLast().first) + "/" + (names.last ?? "")
                )
                guard response.status == 200 else { return .failed("\(key): \(response.complaint)") }
            }
        }
        return sealed > 0 ? .needsKMS(objects: sealed) : .failed(why)
    }

    package var summary: String {
        "kube-apiserver \(version) listed \(objects) objects of \(resources) resources, \(secrets) Secrets among them"
    }
}

/// What asking for all objects of a resource gave.
enum Listing: Sendable, Hashable {
    /// The revision of each object, which belongs to exactly one key of etcd.
    case listed([Int64])
    case needsKMS(objects: Int)
    case failed(String)

    var revisions: [Int64]? {
        guard case .listed(let revisions) = self else { return nil }
        return revisions
    }
}

extension ReadTest {
    mutating func check(_ listings: [ServedResource: Listing]) {
        // Events are listed by two groups.
        objects = listings.filter { $0.key.fullName != "events.events.k8s.io" }.map { $0.value.revisions?.count ?? 0 }
            .reduce(0, +)
        for (resource, listing) in listings.sorted(by: { $0.key.fullName < $1.key.fullName }) {
            switch listing {
            case .listed(let revisions):
                resources += 1
                if resource.fullName == "secrets" { secrets = revisions.count }
            case .needsKMS(let objects):
                unchecked.append("\(resource.fullName): \(objects) encrypted by a KMS")
            case .failed(let why) where resource.hasConversionWebhook && why.contains("conversion webhook"):
                unchecked.append("\(resource.fullName): some need their conversion webhook")
            case .failed(let why):
                findings.append("\(resource.fullName) cannot be read: \(why)")
            }
        }
    }

    /// Every key must be the key of a listed object.
    ///
    /// A key with a lease, such as an event, may be about to expire.
    mutating func compare(_ listings: [ServedResource: Listing], with keys: [ScratchEtcd.Key], below root: String) {
        guard keys.contains(where: { $0.name.hasPrefix(root + "namespaces/") }) else {
            findings.append("etcd has no objects of Kubernetes below \(root)")
            return
        }
        var owners: [String: Listing] = [:]
        for (resource, listing) in listings {
            for folder in RegistryLayout.folders(of: resource.fullName) {
                if let other = owners[folder], other.revisions == nil { continue }
                owners[folder] = listing
            }
        }
        for (folder, names) in Self.unlisted(keys, by: listings, below: root).sorted(by: { $0.key < $1.key }) {
            let count = counted(names.count, "key")
            switch owners[folder] {
            case .listed: findings.append("\(count) in \(root)\(folder) not listed, such as \(names[0])")
            case .needsKMS, .failed: break
            case nil: unchecked.append("\(count) in \(root)\(folder): no API of this cluster serves them")
            }
        }
    }

    /// The names of the keys without a lease that belong to no listed object, by folder.
    fileprivate static func unlisted(
        _ keys: [ScratchEtcd.Key],
        by listings: [ServedResource: Listing],
        below root: String
    ) -> [String: [String]] {
        let listed = Set(listings.values.flatMap { $0.revisions ?? [] })
        let names = keys.filter { !$0.hasLease && !listed.contains($0.revision) }.map(\.name)
        return Dictionary(grouping: names) { folder(of: $0.dropFirst(root.count)) }
            .filter { !RegistryLayout.internalFolders.contains($0.key) }
    }

    /// Leaves out the unlisted keys that turn out to have a lease when their folder is read with its values.
    ///
    /// etcd 3.7.0 and 3.7.1 name the lease of a key only together with its value (etcd-io/etcd#22209).
    static func withoutHiddenLeases(
        _ keys: [ScratchEtcd.Key],
        _ listings: [ServedResource: Listing],
        below root: String,
        readingWithValues read: (_ folder: String) async throws -> [ScratchEtcd.Key]
    ) async throws -> [ScratchEtcd.Key] {
        var leased: Set<String> = []
        for folder in unlisted(keys, by: listings, below: root).keys {
            leased.formUnion(try await read("\(root)\(folder)/").filter(\.hasLease).map(\.name))
        }
        return keys.filter { !leased.contains($0.name) }
    }

    /// `pods` of `pods/shop/web`; two names for groups, and for `services/specs` and `services/endpoints`.
    private static func folder(of key: Substring) -> String {
        let names = key.split(separator: "/")
        let hasTwo = names.first.map { $0.contains(".") || $0 == "services" } ?? false
        return names.prefix(hasTwo ? 2 : 1).joined(separator: "/")
    }
}

extension [ReadTest] {
    /// All findings; with the master's name where the masters had different keys.
    package var findings: [Finding] {
        flatMap { test in
            test.findings.map {
                Finding(level: 4, path: "", what: count > 1 ? "with the keys of \(test.master): \($0)" : $0)
            }
        }
    }

    /// Whether level 4 was reached; where no API server could start without its KMS, it was neither reached nor failed.
    package var hasPassed: Bool { !isEmpty && findings.isEmpty && allSatisfy { $0.resources > 0 } }

    package var unchecked: [String] { Set(flatMap(\.unchecked)).sorted() }

    /// Records the result next to the backup.
    ///
    /// A backup that Kubernetes cannot read does not count as good until it passes.
    package func record(for id: BackupID, in store: BackupStore, at moment: UTCMoment, run: RunID? = nil) throws {
        if hasPassed { try store.noteVerified(id, level: 4, at: moment, run: run) }
        if !findings.isEmpty { try store.noteUnreadable(id, why: findings.summary, at: moment) }
    }

    /// The message for exit code 9; nil when there are no findings.
    package func failure(of id: BackupID) -> OperatorMessage? {
        guard !findings.isEmpty else { return nil }
        return OperatorMessage(
            .integrity,
            at: id.text,
            "Kubernetes cannot read all of the backup: \(findings.summary)",
            state: "etcd can restore the backup, so it is kept, but it no longer counts as good",
            next:
                "fix the masters' encryption configuration while their API servers still have the keys, then rollbook run nightly-backup"
        )
    }
}
