import ClusterModel
import RunEngine

/// The masters and etcd hosts that a restore leaves out (`--without`), because they are gone.
///
/// A host that is unreachable from here may still serve clients, and accept writes that the restored cluster never sees. So the
/// operator must confirm that the host is powered off, and no remaining host may get an answer from it.
struct LostHosts {
    let hosts: [Host]
    /// The number of members before and after the restore.
    private let members: (before: Int, after: Int)
    private let target: StepTarget

    /// The runbook that the next steps name.
    private let runbook: String

    init(_ target: StepTarget, in runbook: String) {
        self.runbook = runbook
        self.target = target
        let etcd = target.cluster.etcdHosts
        hosts = Self.serving(target.cluster).filter { target.without.contains($0.name) }
        members = (etcd.count, target.present(etcd).count)
    }

    private static func serving(_ cluster: Cluster) -> [Host] {
        cluster.hosts(in: .master) + cluster.etcdHosts.filter { $0.role != .master }
    }

    private var names: String { hosts.map(\.name.text).joined(separator: ", ") }

    /// The plan's lines about the consequences of leaving these hosts out.
    var outlook: [String] {
        guard !hosts.isEmpty else { return [] }
        let spare = Quorum.tolerated(voters: members.after)
        var lines = ["- \(names) must be powered off: anything still running there would serve the old cluster"]
        if members.after < members.before {
            lines.append(
                "- etcd has \(counted(members.after, "member")) afterwards, not \(members.before): "
                    + (spare == 0 ? "none may fail" : "\(spare) may fail") + " until the others are back"
            )
        }
        return lines
            + hosts.map { host in
                // After any other runbook, the binaries on the host may no longer match the cluster.
                runbook == "etcd-restore"
                    ? "  \(host.name) comes back when it is switched on, alone, with: rollbook run etcd-member-replace "
                        + "--host \(host.name) --reason dead"
                    : "  \(host.name) must be installed again, and comes back with: rollbook run master-replace --host \(host.name)"
            }
    }

    /// The command that restores a backup without these hosts, and optionally without one more.
    func command(_ backup: String, losing more: Host? = nil) -> String {
        let all = (hosts + (more.map { [$0] } ?? [])).map(\.name.text)
        return "rollbook run \(runbook) --backup \(backup) --confirm \(target.cluster.id)"
            + (all.isEmpty ? "" : " --powered-off \(all.joined(separator: ","))")
    }

    /// The error for an unreachable or hanging host that the operator has not left out; nil if all hosts answer.
    func unreachable(_ facts: any FactReader, restoring backup: String) async -> OperatorMessage? {
        for host in target.present(Self.serving(target.cluster)) {
            do throws(FactFailure) { _ = try await facts.read(HostIdentity(), on: host.name) } catch {
                // A master with a dying disk accepts the login, and then hangs.
                let isSlow = error.message.code == .deadline
                guard isSlow || error.message.code == .unreachable else { continue }
                let wayBack = isSlow ? "allow it more time with ssh.timeoutFactor" : "bring it back"
                return OperatorMessage(
                    error.message.code,
                    at: host.name.text,
                    "\(error.message.event); it may still serve the old cluster",
                    next: "\(wayBack); or, if it is gone for good, switch it off, then: "
                        + command(backup, losing: host)
                )
            }
        }
        return nil
    }

    /// The hosts that an input names.
    static func names(in text: String?) -> Set<String> {
        Set((text ?? "").split { $0 == "," || $0 == " " }.map(String.init))
    }

    /// Refuses unless the operator has confirmed that exactly these hosts are powered off.
    func requireNamed(in named: String?, restoring backup: String) throws(OperatorMessage) {
        let named = Self.names(in: named)
        if let name = named.subtracting(hosts.map(\.name.text)).min() {
            throw OperatorMessage(
                .usage,
                at: "--powered-off \(name)",
                "it is not a master or an etcd host",
                state: "Nothing was changed",
                next: "remove it from --powered-off, and use --without \(name)"
            )
        }
        if let host = hosts.first(where: { !named.contains($0.name.text) }) {
            throw OperatorMessage(
                .refused,
                at: host.name.text,
                "it is left out, but not confirmed to be powered off: it may still serve clients, and write to the old cluster",
                state: "Nothing was changed",
                next: "switch it off, then: \(command(backup))"
            )
        }
    }

    /// Refuses if one of these hosts answers a remaining host, or if no remaining host can check.
    func requirePoweredOff(_ facts: any FactReader) async throws {
        let survivors = target.present(Self.serving(target.cluster))
        for host in hosts {
            let found = await RemoteAnswer(from: host.clusterAddress, in: target.cluster).asked(by: survivors, facts)
            if found.wasAsked, found.hearing == nil { continue }
            throw OperatorMessage(
                .refused,
                at: host.name.text,
                found.hearing.map { "it is not powered off: \($0.name) gets an answer from \(host.clusterAddress)" }
                    ?? "no other host can tell whether it is powered off: the check needs curl or bash",
                state: "Nothing was changed",
                next: "switch it off, or restore with it: do not leave \(host.name) out"
            )
        }
    }
}
