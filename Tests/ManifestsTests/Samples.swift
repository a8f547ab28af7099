import ClusterSteps
import ClusterModel
import Manifests

/// What the fixtures are read with: a home, a user, a folder and a small `~/.ssh/config`.
extension InventoryContext {
    static let sample = InventoryContext(
        checks: StepCatalogue.checkNames,
        homeDirectory: "/home/op",
        user: "op",
        workingDirectory: "/srv/ops",
        defaultIdentityFiles: [],
        sshDefaults: SampleSSHConfig()
    )
}

/// `bastion` and `m1.example` have entries; `m1.example` is reached through `bastion`.
struct SampleSSHConfig: SSHDefaults {
    func entry(for alias: String) -> SSHDefaultsEntry {
        var entry = SSHDefaultsEntry()
        switch alias {
        case "bastion":
            entry.hostName = "203.0.113.9"
            entry.port = 2222
            entry.user = "jumper"
        case "m1.example":
            entry.hostName = "10.8.0.1"
            entry.identityFiles = ["/home/op/.ssh/work"]
            entry.knownHosts = ["/home/op/.ssh/known_work"]
            entry.hostKeyAlias = "m1"
            entry.proxyJump = ["bastion"]
        default: break
        }
        return entry
    }
}

/// Warnings or errors as shown, then the cluster as text.
func describe(inventory bytes: [UInt8], path: String) -> String {
    do {
        let inventory = try InventoryLoader.load(bytes, path: path, context: .sample)
        return
            (inventory.warnings.map(\.rendered) + describe(inventory.cluster) + describeOptions(inventory.cluster)
            + describe(inventory.notify))
            .joined(separator: "\n") + "\n"
    } catch {
        return error.description + "\n"
    }
}

private func describe(_ cluster: Cluster) -> [String] {
    let networks = [cluster.networks.nodes, cluster.networks.pods, cluster.networks.services].map { $0 ?? "-" }
    let backup = cluster.backup
    let keep = backup.retention
    let balanced = cluster.loadBalancerPort == cluster.apiPort ? "" : " balanced at \(cluster.loadBalancerPort)"
    return [
        "cluster \(cluster.id) \(cluster.topology.rawValue) vip \(cluster.vip ?? "-") port \(cluster.apiPort)\(balanced)",
        "networks \(networks.joined(separator: " "))",
        "paths \(cluster.paths.etcdData) \(cluster.paths.pki) \(cluster.paths.haproxy)",
        "backup \(backup.snapshotFrom.rawValue) \(backup.encryption.rawValue) \(backup.recipients)"
            + " \(backup.whenDegraded.rawValue) every \(backup.interval.brief)",
        "keep last \(keep.last) daily \(keep.daily) weekly \(keep.weekly) monthly \(keep.monthly) good \(keep.minGood)",
    ] + [describeFrequent(backup)].compactMap(\.self)
        + backup.copies.flatMap { copy in
            let keep = copy.retention.map { "last \($0.last) monthly \($0.monthly)" } ?? "never removes"
            return ["copy \(copy.name) \(copy.location) config \(copy.rcloneConfig ?? "-") \(keep)"]
                + (copy.ssh.map { [describe(Host(name: copy.name, role: .worker, ssh: $0))] } ?? [])
        } + cluster.hosts.map(describe) + (cluster.ingress ?? []).map(describe)
}

private func describeOptions(_ cluster: Cluster) -> [String] {
    let drills = cluster.drills.map { "drills \($0.budget) kept \($0.keptBudget) limit \($0.limit)" }
    return [drills, cluster.timeZone.map { "time zone \($0)" }, cluster.binaries.map { "binaries \($0)" }]
        .compactMap(\.self)
}

private func describe(_ entry: IngressPort) -> String {
    "ingress \(entry.port) to \(entry.nodePort) check \(entry.check ?? "-") at \(entry.checkPort ?? entry.nodePort)"
        + " proxy \(entry.proxyProtocol)"
}

private func describe(_ policy: NotifyPolicy) -> [String] {
    func address(_ address: NotifyPolicy.Address) -> String {
        switch address {
        case .url(let url): "\(url.text) shown as \(url)"
        case .file(let path): "in \(path)"
        }
    }
    func filter(_ filter: NotifyPolicy.Filter) -> String {
        "on \(filter.on.map(\.rawValue).sorted()) of \(filter.runbooks.isEmpty ? "all" : "\(filter.runbooks)")"
    }
    return policy.webhooks.map {
        "webhook \($0.preset.rawValue) \(address($0.address)) secret \($0.secretFile ?? "-") \(filter($0.filter))"
    } + policy.commands.map { "command \($0.words) \(filter($0.filter))" }
        + policy.pings.map { "ping \(address($0.address)) \(filter($0.filter))" }
        + (policy.metricsFile.map { ["run metrics \($0)"] } ?? [])
}

private func describe(_ host: Host) -> String {
    let ssh = host.ssh
    let keys = ssh.identities.map { identity in
        switch identity {
        case .agent: "agent"
        case .certificate(let path): "certificate \(path)"
        case .file(let path, let passphrase): path + (passphrase.map { " (\($0))" } ?? "")
        }
    }
    let become =
        switch ssh.become {
        case .no: "no"
        case .sudo: "sudo"
        case .sudoWithPassword(let file): "sudo (\(file))"
        }
    let hops = ssh.jump.map { "\($0.name)=\($0.user)@\($0.address):\($0.port)" }
    let labels = host.labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
    let names = ([host.name] + host.otherNames).map(\.text).joined(separator: " or ")
    let roles = host.roles.map(\.rawValue).joined(separator: "+")
    return "\(roles) \(names) \(ssh.user)@\(ssh.address):\(ssh.port) as \(host.clusterAddress)"
        + " keys \(keys) known \(ssh.knownHosts) alias \(ssh.hostKeyAlias ?? "-") via \(hops) become \(become)"
        + " timeout \(ssh.connectTimeout.brief) labels \(labels)"
}

private func describeFrequent(_ backup: BackupPolicy) -> String? {
    guard let hourly = backup.retention.hourly else { return nil }
    return "hourly \(hourly) in copies \(backup.copies.map { $0.retention?.hourly ?? 0 })"
        + " test every \(backup.verification?.every?.asWritten ?? "-")"
        + " lock timeout \(backup.lockTimeout.asWritten) runs \(backup.keepRuns)"
}
