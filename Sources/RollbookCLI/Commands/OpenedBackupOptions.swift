import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps

/// The options of the commands that start an API server on a backup.
struct OpenedBackupOptions: ParsableArguments {
    @Argument(help: "Backup id (else the newest with files of a master).") var id: String?
    @OptionGroup var cluster: ClusterOptions
    @Option(help: "age identity file, for encrypted backups.") var identity: String?
    @Flag(help: "Allow Secrets to be read.") var secrets = false

    /// A backup, and how it is opened.
    struct Chosen: Sendable {
        let id: BackupID
        let store: BackupStore
        let access: SnapshotAccess
    }

    private static func newestReadable(in store: BackupStore, of cluster: Cluster) throws -> BackupID? {
        try store.catalogue().sets.map(\.id).first {
            try !BackupUse.objects.passesOver(store.manifest(of: $0).manifest, in: cluster)
        }
    }

    /// `deadline` is for the whole command.
    func choose(deadline: Duration) throws -> Chosen {
        guard cluster.state.format == .text else {
            throw OperatorMessage(.usage, at: "--format", "this command has only one output format")
        }
        let backups = try Backups(cluster)
        let store = try backups.store()
        let id = try backups.identify(id ?? Self.newestReadable(in: store, of: backups.cluster)?.text, in: store)
        let taken = try store.manifest(of: id).manifest.started
        if !cluster.state.quiet { Terminal.error("opening \(id), taken \(taken)") }
        let access = SnapshotAccess(
            identity: identity.map(backups.surroundings.absolute),
            tools: backups.surroundings.etcdTools,
            deadline: deadline,
            time: backups.surroundings.time
        )
        return Chosen(id: id, store: store, access: access)
    }
}
