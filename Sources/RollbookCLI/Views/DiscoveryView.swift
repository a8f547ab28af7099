import ClusterModel
import ClusterSteps

/// What `init` found, and the commands that lead from there to a nightly backup.
struct DiscoveryView {
    let found: DiscoveredCluster
    let file: String
    /// Whether other commands need `--inventory` to find that file.
    let needsFlag: Bool

    private func command(_ words: String) -> String {
        "rollbook \(words)" + (needsFlag ? " --inventory \(file.asShellWord)" : "")
    }

    var text: String {
        let draft = found.draft
        let vip = draft.vip.map { ", VIP \($0)\(found.hasKubeVIP ? ", which kube-vip holds" : "")" } ?? ""
        let isOnMasters = draft.machines.contains { $0.roles.contains(.etcd) && $0.roles.contains(.master) }
        let place = draft.topology == .external && isOnMasters ? " to kubeadm but on the masters" : ""
        var table = Table(("HOST", .left), ("ROLES", .left), ("ADDRESS", .left), ("LOGIN", .left))
        for machine in draft.machines {
            let roles = machine.roles.map(\.rawValue).joined(separator: ", ")
            table.add(machine.name, roles, machine.address, found.problems[machine.name] == nil ? "works" : "FAILED")
        }
        let failures = found.problems.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value.event)" }
        let parts = [
            "Wrote \(file): cluster \(draft.id), etcd \(draft.topology.rawValue)\(place)\(vip)", table.text,
            "To see who made this cluster, and which runbooks fit it: \(command("describe"))",
            Self.section("Hosts that could not be checked:", failures), Self.section("Not found out:", found.gaps),
            Self.section("Warnings, before the first backup:", found.warnings), Self.section("Next:", repairs + backup),
        ]
        return parts.compactMap(\.self).joined(separator: "\n\n")
    }

    private static func section(_ title: String, _ lines: [String]) -> String? {
        lines.isEmpty ? nil : ([title] + lines.map { "  " + $0 }).joined(separator: "\n")
    }

    /// No command has an offered key in it, because whoever pastes that would trust the key unseen.
    private var repairs: [String] {
        let codes = Set(found.problems.values.map(\.code))
        var lines: [String] = []
        if codes.contains(.security) {
            lines.append("# On the console of each such host: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub")
            lines.append(command("hosts trust HOST --fingerprint SHA256:…"))
        }
        if !codes.subtracting([.security]).isEmpty {
            lines.append("# Correct the addresses and logins in the file; add ssh.jump for hosts behind another.")
            lines.append(command("health"))
        }
        return lines
    }

    private var backup: [String] {
        [
            "# Schedule the backup only if this run ends with 0: while its restore test fails, no old backup is removed.",
            command("run nightly-backup"),
            command("schedule nightly-backup --at 02:15"),
        ]
    }
}
