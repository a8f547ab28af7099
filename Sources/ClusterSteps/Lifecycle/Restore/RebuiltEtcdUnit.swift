import BackupStore
import ClusterModel
import RunEngine

/// The etcd of a lost master, where it ran as a systemd unit, as with Kubespray and KubeKey.
///
/// The new master gets the unit, the settings and the certificates as they were, and the binaries that are kept beside the backups.
struct RebuiltEtcdUnit {
    let unit: ArchivedUnit
    private let program: String
    private let files: ArchivedFiles

    init(_ unit: ArchivedUnit, in files: ArchivedFiles, of apiServer: ComponentSettings) throws(OperatorMessage) {
        let hasSecondEtcd = apiServer.flags["etcd-servers-overrides"] != nil
        let program = unit.program ?? ""
        let isWrapped = unit.startsContainer || !unit.startsBinary(named: "etcd")
        if let obstacle = Obstacle(toRebuildingEtcdInContainer: isWrapped, withSecondEtcd: hasSecondEtcd) {
            throw .refusal(obstacle.text, next: obstacle.next)
        }
        (self.unit, self.program, self.files) = (unit, program, files)
    }

    /// The files that this etcd reads: its environment, and what that names.
    var namedFiles: [String] {
        func paths(in texts: [String]) -> [String] {
            texts.flatMap { $0.matches(of: /\/[\w.@+\/-]+/).map { String($0.0) } }
                .filter { $0 != program && files.text(of: $0) != nil }
        }
        let named = paths(in: unit.texts)
        return (unit.environmentFiles + named + paths(in: named.compactMap(files.text))).uniqued
    }

    /// The value of `--quota-backend-bytes`, from a flag, a variable or a configuration file.
    var quotaBytes: Int64? {
        let lines = (unit.texts + namedFiles.compactMap(files.text)).flatMap(\.lines).filter(BlockYAML.isCode)
        let setting = /(?i)quota[-_]backend[-_]bytes[=: ]+["']?(-?[0-9]+)/
        return lines.compactMap { $0.firstMatch(of: setting) }.last.flatMap { Int64($0.1) }
    }

    /// The files and folders that the unit's user needs, and that did not belong to root.
    private var pathsOfUser: [String] {
        let named = namedFiles
        return files.archive.entries.filter { $0.uid != 0 || $0.gid != 0 }.map(\.absolutePath).filter { path in
            named.contains { $0 == path || $0.hasPrefix(path + "/") }
        }
    }

    private static func kept(in backup: Manifest, for machine: String) -> KeptPrograms? {
        let all = (backup.programs ?? []).compactMap(KeptPrograms.init(name:))
        return all.filter { $0.kit == .etcd && $0.architecture == machine }.max { $0.version < $1.version }
    }

    /// The binaries that the host must get; nil if it has an etcd.
    private func toInstall(
        on host: HostName,
        from backup: Manifest,
        _ facts: any FactReader
    ) async throws -> KeptPrograms? {
        guard try await !facts.read(MissingPaths(among: [program]), on: host).isEmpty else { return nil }
        let machine = try await facts.read(StoredBinaries(), on: host).machine
        if let kept = Self.kept(in: backup, for: machine), try facts.view((any RestoreOutlook).self).has(kept) {
            return kept
        }
        throw OperatorMessage.refusal(
            "it lacks \(program), and no etcd for \(machine) is kept beside backup \(backup.id)",
            next: "put etcd \(backup.etcd.version) with etcdctl and etcdutl there, then plan again"
        )
    }

    /// Refuses if the host can get no etcd.
    func change(on host: HostName, from backup: Manifest, _ facts: any FactReader) async throws -> PlannedChange {
        guard let kept = try await toInstall(on: host, from: backup, facts) else {
            return PlannedChange("check that its \(program) has the minor version of etcd \(backup.etcd.version)")
        }
        return PlannedChange("install \(kept), which is kept beside the backups, as \(program)")
    }

    func installBinaries(from backup: Manifest, _ context: StepContext) async throws {
        let kept = try await toInstall(on: context.target.name, from: backup, context.freshFacts())
        let archive = try kept.map { try context.service((any RestoreSource).self).archive(of: $0) }
        let release = ProgramVersion(backup.etcd.version)?.release ?? ""
        let result = try await context.connection.run(
            RemoteCommand(Script.rebuildEtcdPrograms, [program, release]),
            input: archive.map(CommandInput.stream) ?? .none,
            limits: .transfer
        )
        guard result.succeeded else { throw OperatorMessage(.stepFailed, result.errorOutput.lastLine) }
    }

    /// Leaves the unit as `etcd.park` would, so that the steps of a restore can do the rest.
    func installUnit(_ context: StepContext) async throws {
        try await context.output(
            of: RemoteCommand(Script.rebuildFiles, ["replace"]),
            input: RebuiltFiles.packed(unit.unitFiles)
        )
        let values = [context.cluster.paths.kubernetes, unit.user, unit.group ?? unit.user]
        try await context.output(of: RemoteCommand(Script.rebuildEtcdUnit, values + pathsOfUser))
    }
}
