import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps
import FoundationEssentials
import Journal
import Manifests
import RunEngine
import SSHTransport
import SystemPackage

/// `backups fetch [ID] --from PLACE`: fetches a copy of a backup, even to a new admin machine.
///
/// Anyone who knows the age recipient can write an encrypted backup. So its files go only into the store and into one new folder, and an
/// operator who noted the manifest's hash can have it compared.
struct BackupsFetchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fetch",
        abstract: "Fetch a backup from another place, with the inventory and host keys in it."
    )

    @Argument(help: "Backup id (else the newest complete one).") var id: String?
    @Option(help: "Name of a place of the inventory, or ssh://user@host/folder, or rclone:remote:path.") var from:
        String
    @Option(help: "age identity file that decrypts the backup.") var identity: String
    @Option(help: "Cluster id, if the place has several and there is no inventory.") var cluster: String?
    @Option(help: "rclone's configuration file, for rclone:remote:path.") var rcloneConfig: String?
    @Option(name: .customLong("manifest-sha256"), help: "Refuse the backup unless its manifest has this SHA-256.")
    var manifestSHA256: String?
    @Option(help: "New folder for inventory and keys (else ./CLUSTER-controller).") var output: String?
    @Option(name: .shortAndLong, help: "Inventory file, if --from names one of its places.") var inventory: String?
    @OptionGroup var state: StateOptions

    func run() async throws {
        let surroundings = try Surroundings.current()
        let (copy, known) = try place(surroundings)
        let hostKeys = try KnownHostsStore(paths: copy.ssh?.knownHosts ?? [])
        let connections = try ClusterContext.connections(hostKeys, surroundings, parallel: 1, state: state.stateDir)
        do {
            let source = try BackupPlaces(connections: connections, surroundings: surroundings).open(copy)
            try await fetch(from: source, copy, try await clusterID(at: source, copy, known), surroundings)
        } catch {
            await connections.close()
            throw error
        }
        await connections.close()
    }

    private func place(_ surroundings: Surroundings) throws -> (copy: BackupCopy, cluster: ClusterID?) {
        if from.contains(":") {
            let config = rcloneConfig.map(surroundings.absolute)
            let context = try ClusterContext.inventoryContext(surroundings).context
            do { return (try BackupCopy(from, rcloneConfig: config, context: context), nil) } catch {
                for diagnostic in error.diagnostics { Terminal.error(diagnostic.rendered) }
                throw CommandEnding(code: .usage)
            }
        }
        let path = try InventoryFinder(surroundings).find(inventory)
        let cluster = try ClusterContext.loadInventory(path, surroundings).cluster
        guard let copy = cluster.backup.copies.first(where: { $0.name.text == from }) else {
            let names = cluster.backup.copies.map(\.name.text).joined(separator: ", ")
            throw OperatorMessage(
                .usage,
                at: "--from \(from)",
                names.isEmpty ? "the inventory has no backup.copies" : "the inventory has only these places: \(names)"
            )
        }
        return (copy, cluster.id)
    }

    private func clusterID(at source: any CopyPlace, _ copy: BackupCopy, _ known: ClusterID?) async throws -> ClusterID
    {
        if let known { return known }
        if let cluster {
            guard let id = ClusterID(cluster) else {
                throw OperatorMessage(.usage, at: "--cluster \(cluster)", "is not a valid cluster id")
            }
            return id
        }
        let ids = try await source.folders(in: "").compactMap { ClusterID($0) }
        guard let only = ids.first, ids.count == 1 else {
            throw OperatorMessage(
                .usage,
                at: copy.location,
                ids.isEmpty
                    ? "there are no backups" : "there are backups of \(ids.map(\.text).joined(separator: ", "))",
                next: ids.first.map { "choose one with --cluster \($0)" }
            )
        }
        return only
    }

    private func fetch(
        from source: any CopyPlace,
        _ copy: BackupCopy,
        _ cluster: ClusterID,
        _ surroundings: Surroundings
    ) async throws {
        let records = try await CopyRecord.all(of: cluster, at: source)
        let newest = records.first(where: \.summary.isGood) ?? records.first
        guard let record = id.map({ text in records.first { $0.id.text == text } }) ?? newest else {
            let what = id.map { "copy of \($0)" } ?? "backup of \(cluster)"
            throw OperatorMessage(.refused, at: copy.location, "there is no \(what)")
        }
        let folder = surroundings.absolute(output ?? "\(cluster)-controller")
        guard !FileManager.default.fileExists(atPath: folder) else {
            throw OperatorMessage(
                .refused,
                at: folder,
                "already exists",
                state: "Nothing was fetched",
                next: "name a new folder with --output"
            )
        }
        let directory = try StateDirectory.prepare(at: FilePath(surroundings.stateDirectory(state.stateDir)))
        let store = try BackupStore(root: directory.path.appending("backups").string, cluster: cluster)
        let key = surroundings.absolute(identity)
        let published = try await store.fetch(
            record,
            from: source,
            identity: key,
            manifestSHA256: manifestSHA256,
            tools: .standard,
            time: surroundings.time
        ) { path, bytes in if !state.quiet { Terminal.error("fetching \(path), \(byteCount(bytes))") } }
        let lacking = await store.fetchPrograms(of: published.manifest, from: source) {
            if !state.quiet { Terminal.error("fetching \($0)") }
        }
        for problem in lacking { Terminal.error("rollbook: \(problem)") }
        let files = try await store.controllerFiles(
            of: published.id,
            SnapshotAccess(identity: key, time: surroundings.time)
        )
        try write(files, to: folder)
        try report(published, files.isEmpty ? nil : folder, files.keys.sorted(), key)
    }

    /// Writes the files into a new folder, and refuses names that could lead out of it.
    private func write(_ files: [String: [UInt8]], to folder: String) throws {
        let secret: [FileAttributeKey: Any] = [.posixPermissions: 0o700]
        for (name, content) in files {
            let parts = name.split(separator: "/", omittingEmptySubsequences: false)
            guard parts.count <= 2, parts.allSatisfy({ !$0.isEmpty && !$0.hasPrefix(".") }) else {
                throw OperatorMessage(
                    .security,
                    at: name,
                    "is not a valid name for a file in a backup",
                    state: "It was not written"
                )
            }
            let place = ([folder] + parts.dropLast().map(String.init)).joined(separator: "/")
            try FileManager.default.createDirectory(
                atPath: place,
                withIntermediateDirectories: true,
                attributes: secret
            )
            try PrivateFile.create(at: "\(folder)/\(name)", content)
        }
    }

    private func report(_ published: PublishedBackup, _ folder: String?, _ files: [String], _ key: String) throws {
        if state.format == .json {
            let written = files.map { JSONValue.string("\(folder ?? "")/\($0)") }
            return try JSONAnswer.print(
                .object([
                    "v": .integer(1), "backup": .string(published.id.text), "path": .string(published.path),
                    "manifestSHA256": .string(published.manifestSHA256), "files": .array(written),
                ])
            )
        }
        Terminal.answer("\(published.id): \(byteCount(published.bytes)) verified, manifest \(published.manifestSHA256)")
        guard let folder else { return Terminal.answer("The backup has no inventory: an older Rollbook made it.") }
        Terminal.answer("Inventory, host keys and login keys: \(folder)")
        let cluster = published.manifest.cluster
        Terminal.answer(
            "To restore: rollbook run etcd-restore -i \(folder)/inventory.yaml --backup \(published.id) "
                + "--confirm \(cluster) --identity \(key)"
        )
    }
}
