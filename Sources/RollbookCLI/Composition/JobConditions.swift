import BackupStore
import ClusterModel
import FoundationEssentials
import Manifests

/// What a command typed here uses, and what of that a scheduled job will not have.
struct JobConditions {
    let program: String
    let inventory: String
    /// Nil if the inventory is not on this machine.
    let cluster: Cluster?
    private let notify: NotifyPolicy
    private let state: String?
    private let surroundings: Surroundings

    init(_ places: ScheduledJob.Places, _ surroundings: Surroundings) throws {
        self.surroundings = surroundings
        state = places.state
        program = try Self.program(places.program, surroundings)
        inventory = surroundings.absolute(try InventoryFinder(surroundings).find(places.inventory))
        let isHere = FileManager.default.fileExists(atPath: inventory)
        let loaded = isHere ? try ClusterContext.loadInventory(inventory, surroundings) : nil
        cluster = loaded?.cluster
        notify = loaded?.notify ?? NotifyPolicy()
    }

    /// The cluster's id, or else the name of its inventory.
    var clusterName: String { cluster?.id.text ?? URL(filePath: inventory).deletingPathExtension().lastPathComponent }

    /// The folder with the backups of all clusters.
    var backups: String { surroundings.stateDirectory(state) + "/backups" }

    /// Left out only where the job is sure to find the same folder.
    var stateOption: [String] {
        let isChosen = state != nil || surroundings.environment["ROLLBOOK_STATE_DIR"]?.isEmpty == false
        return isChosen || surroundings.userID != 0 ? ["--state-dir", surroundings.stateDirectory(state)] : []
    }

    /// The mount of the backups; nil if the job is for another machine, whose mounts are unknown.
    var mount: String? {
        guard let cluster, Self.isProgram(program) else { return nil }
        let folder = "\(backups)/\(cluster.id)"
        return MountPoints(touching: folder).separateMount(of: folder)
    }

    /// The files and commands that notifications use.
    var notificationPaths: [String] {
        let addresses = notify.webhooks.map(\.address) + notify.pings.map(\.address)
        let addressFiles = addresses.map { if case .file(let path) = $0 { path } else { String?.none } }
        let files = addressFiles + notify.webhooks.map(\.secretFile) + [notify.metricsFile, notify.backupMetricsFile]
        return files.compactMap(\.self) + notify.commands.flatMap(\.words)
    }

    /// What in the inventory does not fit a backup at this interval.
    func warnings(aboutBackupsEvery interval: Duration) -> [String] {
        guard let policy = cluster?.backup else { return [] }
        var found: [String] = []
        let isSeveralADay = interval < .days(1)
        if policy.interval < interval || isSeveralADay && policy.interval != interval {
            found.append(
                "the inventory expects a backup every \(policy.interval.asWritten), so monitoring reports a missing one after "
                    + "\(policy.maxAge.asWritten). Next: write 'interval: \(interval.asWritten)' under 'backup:' in \(inventory)"
            )
        }
        guard isSeveralADay else { return found }
        if policy.retention.hourly == nil, interval * policy.retention.last < .days(1) {
            found.append(
                "retention keeps only the newest \(max(policy.retention.last, policy.retention.minGood)) backups of today. "
                    + "Next: write 'hourly: 24' under 'backup.retention', or 'hourly: 0' if that is enough"
            )
        }
        return found
    }

    var warnings: [String] {
        var found: [String] = []
        if !Self.isProgram(program) {
            found.append("there is no binary \(program) here; the job fails until Rollbook is installed there")
        }
        guard let cluster else {
            return found + ["there is no inventory \(inventory) here, so the job's inputs were not checked"]
        }
        return found
            + [aboutAgent(cluster), aboutVariables(cluster), aboutProxy, aboutPath, aboutShare].compactMap(\.self)
            + LocalProgramCheck(for: cluster, in: surroundings.etcdTools).warnings
    }

    private func aboutAgent(_ cluster: Cluster) -> String? {
        guard surroundings.environment["SSH_AUTH_SOCK"]?.isEmpty == false,
            cluster.hosts.contains(where: {
                $0.ssh.identityAgent != "none" && $0.ssh.identityAgent?.hasPrefix("/") != true
            })
        else { return nil }
        return
            "the job will not have your SSH agent. Next: try the login without it: SSH_AUTH_SOCK= rollbook facts --inventory \(inventory)"
    }

    private func aboutVariables(_ cluster: Cluster) -> String? {
        guard cluster.backup.copies.contains(where: { $0.ssh == nil }) else { return nil }
        let names = surroundings.environment.keys.filter {
            RclonePlace.isPassedOn($0) && !["HOME", "USER", "PATH", "SSH_AUTH_SOCK"].contains($0)
        }
        guard !names.isEmpty else { return nil }
        return "rclone gets \(names.sorted().joined(separator: ", ")) from this shell, and not from the job. "
            + "Next: put what it needs into its configuration file, or set the variables in the job"
    }

    private var aboutProxy: String? {
        guard !notify.webhooks.isEmpty || !notify.pings.isEmpty || notify.backupPing != nil else { return nil }
        let ofCurl = [
            "http_proxy", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "CURL_CA_BUNDLE", "SSL_CERT_FILE",
        ]
        let names = ofCurl.filter { surroundings.environment[$0]?.isEmpty == false }
        guard !names.isEmpty else { return nil }
        return "webhooks and pings get \(names.joined(separator: ", ")) from this shell, and not from the job. "
            + "Next: if they need that, add a line Environment=NAME=VALUE to the service, or NAME=VALUE to cron's file"
    }

    private var aboutShare: String? {
        guard let mount, inventory.hasPrefix(mount + "/") else { return nil }
        return
            "the inventory is on \(mount) too, so no notification can go out while that is not mounted. Next: keep it on the local disk"
    }

    private var aboutPath: String? {
        func has(_ name: String, in tools: ToolPath) -> Bool {
            tools.directories.contains { Self.isProgram("\($0)/\(name)") }
        }
        let names = ["etcd", "etcdutl", "bwrap", "curl"].filter {
            has($0, in: surroundings.etcdTools) && !has($0, in: .standard)
        }
        guard !names.isEmpty else { return nil }
        return "the job will not have your PATH, and only that has \(names.joined(separator: ", ")). "
            + "Next: if a restore test needs them, link them into /usr/local/bin"
    }

    /// Resolves a bare name to a path, because cron and systemd have another PATH; an absolute path need not exist.
    private static func program(_ given: String?, _ surroundings: Surroundings) throws(OperatorMessage) -> String {
        let own = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        let name = given ?? own ?? "/usr/local/bin/rollbook"
        if name.hasPrefix("/"), !FileManager.default.fileExists(atPath: name) { return name }
        let folders = name.contains("/") ? [] : (surroundings.environment["PATH"] ?? "").split(separator: ":")
        let places = (folders.map { "\($0)/\(name)" } + [name]).map(surroundings.absolute)
        if let path = places.first(where: isProgram) { return path }
        throw OperatorMessage(.usage, at: name, "there is no such binary", next: "give its full path with --program")
    }

    private static func isProgram(_ path: String) -> Bool {
        let isFolder = FileManager.default.fileExists(atPath: path + "/.")
        return !isFolder && FileManager.default.isExecutableFile(atPath: path)
    }
}
