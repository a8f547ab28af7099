import ClusterModel
import FoundationEssentials
import Manifests

/// Names a scheduled job so that it replaces no job of another cluster.
struct JobName {
    let job: JobConditions
    let surroundings: Surroundings
    /// The folder that has `systemd/system` and `cron.d`.
    var settings = "/etc"

    /// The runbook's name, followed by the cluster's if this machine knows several clusters.
    ///
    /// An installed job keeps its name, because a second name would make it run twice.
    func of(_ runbook: String) -> String {
        let qualified = "\(runbook)-\(job.clusterName)"
        guard installed(qualified).isEmpty else { return qualified }
        let plain = installed(runbook)
        guard plain.isEmpty else { return plain.allSatisfy(isForThisCluster) ? runbook : qualified }
        return knownClusters.contains { $0 != job.clusterName } ? qualified : runbook
    }

    /// The texts of the jobs with this name; a shell empties the file into which it redirects `schedule`.
    private func installed(_ name: String) -> [String] {
        ["systemd/system/rollbook-\(name).service", "cron.d/rollbook-\(name.replacing(".", with: "-"))"]
            .compactMap { try? String(contentsOfFile: "\(settings)/\($0)", encoding: .utf8) }.filter { !$0.isEmpty }
    }

    private func isForThisCluster(_ text: String) -> Bool {
        guard let match = text.firstMatch(of: /--inventory (?:"([^"]+)"|'([^']+)'|(\S+))/) else { return false }
        let quoted = String(match.1 ?? match.2 ?? match.3 ?? "")
        let path = quoted.replacing("%%", with: "%").replacing("\\%", with: "%").replacing("$$", with: "$")
        return URL(filePath: path).resolvingSymlinksInPath() == URL(filePath: job.inventory).resolvingSymlinksInPath()
    }

    /// The clusters that have backups here, or an inventory beside this one or in a default place.
    private var knownClusters: [String] {
        guard job.cluster != nil else { return [] }
        let finder = InventoryFinder(surroundings)
        let inventories = [job.inventory, nil].flatMap { (try? finder.all($0)) ?? [] } + inNeighbouringFolders
        return inventories.compactMap(cluster) + names(in: job.backups).filter { ClusterID($0) != nil }
    }

    /// With Ansible, each cluster usually has a folder with the same file name; the folders in `/tmp` are unrelated.
    private var inNeighbouringFolders: [String] {
        let file = URL(filePath: job.inventory)
        let parent = file.deletingLastPathComponent().deletingLastPathComponent().path
        guard parent != FileManager.default.temporaryDirectory.path else { return [] }
        return names(in: parent).map { "\(parent)/\($0)/\(file.lastPathComponent)" }
    }

    private func cluster(of inventory: String) -> String? {
        guard let bytes = try? ManifestFile.read(surroundings.absolute(inventory)) else { return nil }
        let context = InventoryContext(
            homeDirectory: surroundings.home,
            user: surroundings.user,
            workingDirectory: surroundings.workingDirectory
        )
        return InventoryLoader.salvage(bytes, path: inventory, context: context).cluster?.text
    }

    private func names(in folder: String) -> [String] {
        (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    }
}
