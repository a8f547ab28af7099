import BackupStore
import ClusterModel
import ClusterSteps
import Journal
import Manifests
import RunEngine
import ShippedRunbooks
import SystemPackage

/// What comes before a run has its notifier: finding the runbook, loading the inventory, opening the state folder.
///
/// If that fails and no terminal shows the error, the inventory's notifications report it, as far as the inventory can be read.
struct RunStart {
    let surroundings: Surroundings
    let options: ClusterOptions
    let action: String
    /// As the command line names it.
    let runbook: String
    /// Nil until the runbook is read.
    var known: (name: String, report: Runbook.Report)?

    func reportingFailure<Value>(_ work: () throws -> Value) async throws -> Value {
        let began = surroundings.time.uptime
        do {
            try DiskTimeout.requireAnswer(from: surroundings.stateDirectory(options.state.stateDir))
            return try work()
        } catch {
            if !surroundings.tellsOnTerminal, !surroundings.answersToTerminal {
                await notifier()?.ended(RunOutcome(error), took: surroundings.time.uptime - began)
            }
            throw error
        }
    }

    /// The name and report of a runbook that does not load, taken from its file or from the shipped runbook that it overrides.
    private var salvagedRunbook: (name: String, report: Runbook.Report) {
        let bytes = (try? ManifestFile.read(runbook)) ?? ShippedRunbooks.all[runbook] ?? []
        let text = "\n" + String(decoding: bytes, as: UTF8.self)
        let name =
            text.firstMatch(of: /\nrunbook: *["']?([a-z0-9-]+)/).map { String($0.1) } ?? FilePath(runbook).stem
            ?? action
        return (name.replacing(/[^A-Za-z0-9._-]/, with: "-"), text.contains(/\nreport: *backup/) ? .backup : .none)
    }

    private func notifier() -> Notifier? {
        guard let path = try? InventoryFinder(surroundings).find(options.inventory),
            let bytes = try? ManifestFile.read(path)
        else { return nil }
        let context = InventoryContext(
            homeDirectory: surroundings.home,
            user: surroundings.user,
            workingDirectory: surroundings.workingDirectory
        )
        var (id, policy) = InventoryLoader.salvage(bytes, path: path, context: context)
        // Samples under another cluster's name would never be replaced.
        if id == nil { (policy.metricsFile, policy.backupMetricsFile) = (nil, nil) }
        guard let cluster = id ?? ClusterID("unknown") else { return nil }
        let known = known ?? salvagedRunbook
        let root = surroundings.stateDirectory(options.state.stateDir) + "/backups"
        let run = surroundings.time.newRunID
        return Notifier(
            policy: policy,
            cluster: cluster,
            runbook: known.name,
            run: { run },
            action: action,
            controller: surroundings.hostname,
            user: surroundings.user,
            time: surroundings.time,
            report: known.report,
            backups: { try BackupStore(root: root, cluster: cluster, create: false).catalogue() }
        )
    }
}
