import BackupStore
import ClusterModel
import ClusterSteps
import Journal
import Manifests
import RunEngine
import SystemPackage

/// What a run's steps may use on the admin machine, and who is notified of the run.
extension RunSession {
    /// Read-only views for planning.
    func views(inputs: [String: String] = [:]) throws -> StepServices {
        var views = StepServices()
        let local = localBackups
        views.add(local as any BackupOutlook)
        views.add(LocalRestores(backups: local, tools: surroundings.etcdTools) as any RestoreOutlook)
        views.add(contents as any BackupContents)
        if let kept = KeptDatabases(local) { views.add(kept as any DatabaseHistory) }
        views.add(RunbookFolder(surroundings: surroundings, given: Set(inputs.values)) as any RunbookFiles)
        views.add(surroundings.time as any TimeSource)
        views.add(RunbookFolder(surroundings: surroundings) as any SettingsFiles)
        views.add(LocalReleases() as any ReleaseFolders)
        views.add(person as any Attendance)
        return views
    }

    /// What steps may use while they act: the views, and the workspace of a backup.
    func services(_ folder: RunFolder) throws -> StepServices {
        var services = try views()
        services.add(RunOutputs(folder: folder) as any FetchedFiles)
        services.add(RunbookFolder(surroundings: surroundings) as any OperatorFiles)
        services.add(RunFinder(state) as any EarlierOutputs)
        services.add(LocalShell(folder: folder, environment: surroundings.environment) as any AdminMachine)
        let newID = surroundings.time.newBackupID
        services.add(BackupPlaces(connections: context.connections, surroundings: surroundings) as any CopyPlaces)
        services.add(
            RestoreWorkspace(
                store: try BackupStore(root: backupRoot, cluster: context.cluster.id, unpacked: localBackups.unpacked),
                tools: surroundings.etcdTools,
                checker: SnapshotChecker(earlier: localBackups.verified),
                newID: newID
            ) as any RestoreSource
        )
        services.add(
            BackupWorkspace(
                store: try BackupStore(root: backupRoot, cluster: context.cluster.id),
                tools: .standard,
                checker: SnapshotChecker(),
                controller: surroundings.hostname,
                newID: newID,
                ownFiles: { [context] in try context.ownFiles(withSecrets: $0) }
            )
        )
        return services
    }

    /// The notifier of a run, configured from the current inventory.
    func notifier(for lock: ClusterLock, _ runbook: String, _ report: Runbook.Report, action: String) -> Notifier {
        Notifier(
            policy: context.inventory.notify,
            cluster: context.cluster.id,
            runbook: runbook,
            run: { lock.run },
            action: action,
            controller: surroundings.hostname,
            user: surroundings.user,
            time: surroundings.time,
            report: report,
            maxAgeForSkipping: context.cluster.backup.maxAgeForSkipping,
            isQuiet: view.isQuiet && view.format == .text && context.cluster.backup.isFrequent,
            backups: { [localBackups] in try localBackups.existing()?.catalogue() },
            disconnect: { [context] in await context.connections.close() },
            reminderFile: state.path.appending("\(context.cluster.id).reminder").string
        )
    }

}
