import ClusterModel
import RunEngine

/// `preflight.sysctl`: the kernel settings Kubernetes needs hold now, and the files say the same for the next boot.
///
/// A setting that is right now may change at the next boot, so the files are evaluated as systemd-sysctl does it (`BootSettings`).
/// Sources: kubernetes.io "Container runtimes" and "Dual-stack support with kubeadm"; kubeadm checks only the live value of one.
struct CheckSysctl: FixingCheck {
    static let name = "sysctl"
    static let title = "Kernel settings"
    static let summary = "Kernel settings, live and as the next boot will set them"
    @Parameter("true: fix what can be fixed safely") var fix = false

    /// What must be 1; the bridge's settings exist only with br_netfilter.
    static func wanted(in cluster: Cluster) -> [KernelSwitch] {
        [.bridge6, .bridge4, .forwarding4] + (usesIPv6(cluster) ? [.forwarding6] : [])
    }

    private static func usesIPv6(_ cluster: Cluster) -> Bool {
        let networks = [cluster.networks.nodes, cluster.networks.pods, cluster.networks.services].compactMap { $0 }
        return cluster.hasIPv6Address || networks.contains { $0.contains(":") }
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [
            FactRequest(SysctlState(in: target.cluster), on: target.name),
            FactRequest(KernelModules(), on: target.name),
        ]
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let wanted = Self.wanted(in: facts.cluster)
        let state = try await facts.read(SysctlState(in: facts.cluster), on: host.name)
        let missing = wanted.map(\.name).filter { state.live[$0] == nil }
        guard missing.isEmpty else {
            let kernel = try await facts.read(KernelModules(), on: host.name)
            if kernel.loadable.contains("br_netfilter"), !kernel.present.contains("br_netfilter") {
                return .later(CheckModules.kind)
            }
            return .fail("the kernel has no \(missing.joined(separator: ", "))", remedy: Self.remedy(missing))
        }
        if state.isLoaderMasked == true {
            return .fail(
                "systemd-sysctl.service is masked, so no kernel setting is applied at boot",
                remedy: "systemctl unmask systemd-sysctl.service; then \(Self.fixing(host))"
            )
        }
        let live = wanted.filter { state.live[$0.name] != "1" }
        let now = BootSettings(state.files)
        let fixed = now.adding(wanted.flatMap(\.names))
        var boot: [String] = []
        for one in wanted {
            guard let last = now.last(of: one) else {
                boot.append("- \(one.name): no file sets it")
                continue
            }
            guard last.value != "1" else { continue }
            boot.append("- \(last.file) sets \(last.key) = \(last.value ?? "")")
            if let later = fixed.last(of: one), later.value != "1" {
                return .fail(
                    "\(later.file) has the last word at boot, with \(later.key) = \(later.value ?? "")",
                    remedy: "set \(later.key) to 1 in \(later.file), or remove that line"
                )
            }
        }
        guard !live.isEmpty || !boot.isEmpty else {
            guard let line = state.manual?.first else { return .ok("all set, now and after the next boot") }
            // Unlike the boot, these two commands read that file last.
            return .warn(
                "\(line.file) sets \(line.key) = \(line.value ?? ""), which the next `sysctl --system` or `sysctl -p` applies",
                remedy: "set \(line.key) to 1 in \(line.file), or remove that line"
            )
        }
        let finding = (live.map { "\($0.name) = \(state.live[$0.name] ?? "")" } + boot.map { String($0.dropFirst(2)) })
            .joined(separator: "; ")
        let turnsForwardingOn =
            live.contains(.forwarding6) || wanted.contains(.forwarding6) && now.last(of: .forwarding6)?.value != "1"
        if turnsForwardingOn, let link = state.advertised.first {
            return .fail(
                "\(finding). The IPv6 default route of \(link) comes from router advertisements, which a host that forwards ignores:"
                    + " with forwarding on, the route would be lost",
                remedy:
                    "make \(link) accept them anyway (sysctl -w net.ipv6.conf.\(link).accept_ra=2, and the same in"
                    + " /etc/sysctl.d; with systemd-networkd IPv6AcceptRA=yes) or a fixed route, then \(Self.fixing(host))"
            )
        }
        let settings = wanted.flatMap(\.names).map { "\($0) = 1" }
        var changes: [PlannedChange] = []
        if !live.isEmpty {
            changes.append(
                PlannedChange(
                    "set \(live.count) kernel setting\(live.count == 1 ? "" : "s")",
                    diff: live.map { "- \($0.name) = \(state.live[$0.name] ?? "")" },
                    commands: ["sysctl -p \(BootSettings.ownFile)"]
                )
            )
        }
        if !boot.isEmpty {
            changes.append(PlannedChange("write \(BootSettings.ownFile)", diff: boot + settings.map { "+ \($0)" }))
        }
        return .fixable(finding, changes, RemoteCommand(Script.checkSysctl, settings))
    }

    private static func remedy(_ missing: [String]) -> String {
        missing.allSatisfy { $0.hasPrefix("net.ipv6.") }
            ? "boot without ipv6.disable=1: the cluster's addresses are IPv6" : "boot a kernel with br_netfilter"
    }

}

/// Kernel settings as they are, and every file that sets them at boot.
struct SysctlState: Fact {
    static let name = "host.sysctl"
    private let switches: [KernelSwitch]

    init(in cluster: Cluster) { switches = CheckSysctl.wanted(in: cluster) }

    struct Value: Codable, Sendable, Hashable {
        let live: [String: String]
        /// Lines about these settings, in the order in which they are read.
        let files: [BootSettings.Line]
        /// Interfaces whose IPv6 default route is lost when the host begins to forward.
        let advertised: [String]
        /// Lines of `/etc/sysctl.conf` that turn one of these settings off; nil for none.
        let manual: [BootSettings.Line]?
        /// True if systemd-sysctl is masked; else nil.
        let isLoaderMasked: Bool?
    }

    var command: RemoteCommand {
        RemoteCommand(
            Script.sysctlState,
            switches.map(\.name)
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        var live: [String: String] = [:]
        for row in try output.rows("live") where row.count == 2 { live[row[0]] = row[1] }
        let files = try output.lines("files").compactMap { line -> BootSettings.Line? in
            guard let space = line.firstIndex(of: " ") else { return nil }
            return BootSettings.Line(line[line.index(after: space)...], in: String(line[..<space]))
        }
        let written = BootSettings(
            try output.lines("manual").compactMap { BootSettings.Line($0[...], in: "/etc/sysctl.conf") }
        )
        let manual = switches.compactMap(written.last).filter { $0.value != "1" }
        return Value(
            live: live,
            files: files.filter { line in switches.contains { $0.names.contains(where: line.matches) } },
            advertised: try output.lines("advertised"),
            manual: manual.isEmpty ? nil : manual,
            isLoaderMasked: try output.line("loader").hasPrefix("masked") ? true : nil
        )
    }
}
