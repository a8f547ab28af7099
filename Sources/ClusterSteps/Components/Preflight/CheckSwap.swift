import ClusterModel
import RunEngine

/// `preflight.swap`: no swap is active, and nothing would bring it back at the next boot.
///
/// A host whose kubelet is configured to run with swap (`failSwapOn: false`) is left alone. Swap that holds more than
/// memory has room for is not turned off: the kernel would kill processes. Source: kubernetes.io "Swap memory management"; kubelet reads
/// `/proc/swaps`, so zram counts.
struct CheckSwap: FixingCheck {
    static let name = "swap"
    static let title = "Swap"
    static let summary = "No swap, now and after the next boot"
    @Parameter("true: fix what can be fixed safely") var fix = false

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(SwapState(), on: target.name)] }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let state = try await facts.read(SwapState(), on: host.name)
        if state.kubeletAllowsSwap { return .ok("the kubelet is configured to work with swap") }
        if !state.active.isEmpty, let memory = state.memory, !memory.hasRoom {
            return .fail(
                "swap is on and holds \(byteCount(memory.swapped)), and \(byteCount(memory.available)) of memory are available: "
                    + "turning it off now would kill processes",
                remedy: "take the load off \(host.name) first (kubectl drain), then \(Self.fixing(host))"
            )
        }
        if let scripts = state.scripts?.joined(separator: ", ") {
            return .fail(
                "swapon is called in \(scripts), so swap would come back",
                remedy: "remove swapon from \(scripts); then \(Self.fixing(host))"
            )
        }
        let changes = Self.changes(for: state)
        guard !changes.isEmpty else { return .ok("no swap, and nothing that would turn it on") }
        let now = state.active.isEmpty ? "swap is off" : "swap is on (\(state.active.joined(separator: ", ")))"
        let causes =
            (state.fstab.isEmpty ? [] : ["/etc/fstab"]) + state.units.map(\.displayName)
            + [state.agent].compactMap { $0 }
        let boot =
            "\(state.active.isEmpty ? ", but" : ", and") the next boot turns it on: \(causes.joined(separator: "; "))"
        // Only the owner of such a service knows what else it does.
        if let caller = state.units.first(where: { $0.origin == .caller }) {
            return .fail(
                now + boot,
                remedy: "systemctl cat \(caller.name), and take swapon out; then \(Self.fixing(host))"
            )
        }
        return .fixable(
            now + (causes.isEmpty ? "" : boot),
            changes,
            RemoteCommand(Script.checkSwap, state.units.map(\.name))
        )
    }

    private static func changes(for state: SwapState.Value) -> [PlannedChange] {
        var changes: [PlannedChange] = []
        if !state.active.isEmpty {
            changes.append(
                PlannedChange(
                    "turn swap off",
                    diff: state.active.map { "- \($0)" } + ["+ none"],
                    commands: state.active.map { "swapoff \($0)" }
                )
            )
        }
        if !state.fstab.isEmpty {
            changes.append(
                PlannedChange(
                    "comment out \(counted(state.fstab.count, "line")) of /etc/fstab",
                    diff: state.fstab.flatMap { ["- \($0)", "+ # rollbook: \($0)"] },
                    commands: [
                        "cp -a /etc/fstab /etc/fstab.rollbook-before", "rewrite /etc/fstab, then rename",
                        "systemctl mask, for swap partitions that systemd finds by their type once fstab has none",
                    ]
                )
            )
        }
        // systemd cannot mask a unit whose own file is in /etc/systemd/system.
        for (verb, units) in [
            ("disable", state.units.filter { $0.origin == .own }), ("mask", state.units.filter { $0.origin != .own }),
        ] where !units.isEmpty {
            changes.append(
                PlannedChange(
                    "\(verb) \(units.map(\.name).joined(separator: ", "))",
                    commands: units.map {
                        "systemctl \(verb) --now \($0.name.contains("\\") ? quotedForShell($0.name) : $0.name)"
                    }
                )
            )
        }
        if let agent = state.agent {
            changes.append(
                PlannedChange(
                    "stop Azure's agent from creating swap",
                    diff: ["- ResourceDisk.EnableSwap=y", "+ ResourceDisk.EnableSwap=n"],
                    commands: ["cp -a \(agent) \(agent).rollbook-before", "rewrite \(agent)"]
                )
            )
        }
        return changes
    }

}
