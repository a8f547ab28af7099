import ClusterModel
import RunEngine

/// `preflight.modules`: the kernel features that container networking needs are there, now and after the next boot.
///
/// A feature counts as there when its module is loaded, or built in, or the kernel shows the feature itself: a kernel without
/// modules is as good as any. Source: kubernetes.io "Container runtimes", prerequisites.
struct CheckModules: FixingCheck {
    static let name = "modules"
    static let title = "Kernel modules"
    static let summary = "overlay and br_netfilter, now and after the next boot"
    @Parameter("true: fix what can be fixed safely") var fix = false

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(KernelModules(), on: target.name)] }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let kernel = try await facts.read(KernelModules(), on: host.name)
        let absent = KernelModules.wanted.filter { !kernel.present.contains($0) }
        let unknown = absent.filter { !kernel.loadable.contains($0) }
        guard unknown.isEmpty else {
            return .fail(
                "kernel \(kernel.release) has no \(unknown.joined(separator: ", "))",
                remedy: "install the modules of the running kernel, or boot one that has them"
            )
        }
        let blocks = kernel.blocks ?? []
        // containerd's unit loads overlay with modprobe, which a blacklist does not stop.
        func isHarmless(_ block: ModuleBlock) -> Bool {
            block.kind == .blacklist && block.module == "overlay" && !absent.contains("overlay")
        }
        let harmful = blocks.filter { !isHarmless($0) }
        guard harmful.isEmpty else {
            return .fail(
                harmful.map(\.finding).joined(separator: "; "),
                remedy: harmful.map(\.remedy).joined(separator: "; ") + "; then \(Self.fixing(host))"
            )
        }
        if !absent.isEmpty, kernel.isLoadingDisabled == true {
            return .fail(
                "\(absent.joined(separator: ", ")) cannot be loaded until the next boot: kernel.modules_disabled is 1",
                remedy:
                    "write the lines \(KernelModules.wanted.joined(separator: " and ")) into \(Self.file), and reboot"
            )
        }
        let forgotten = KernelModules.wanted.filter { !kernel.builtIn.contains($0) && !kernel.atBoot.contains($0) }
        guard !absent.isEmpty || !forgotten.isEmpty else {
            if let block = blocks.first { return .warn(block.finding, remedy: block.remedy) }
            return .ok("\(KernelModules.wanted.joined(separator: ", ")) are there, and will be after the next boot")
        }
        var changes: [PlannedChange] = []
        if !absent.isEmpty {
            changes.append(
                PlannedChange("load \(absent.joined(separator: ", "))", commands: absent.map { "modprobe \($0)" })
            )
        }
        if !forgotten.isEmpty {
            changes.append(
                PlannedChange(
                    "load \(forgotten.joined(separator: ", ")) at boot",
                    diff: forgotten.map { "+ \($0)" },
                    commands: ["write \(Self.file)"]
                )
            )
        }
        let finding =
            absent.isEmpty
            ? "\(forgotten.joined(separator: ", ")) would be missing after the next boot"
            : "\(absent.joined(separator: ", ")) \(absent.count == 1 ? "is" : "are") not loaded"
        return .fixable(
            finding,
            changes,
            RemoteCommand(Script.checkModules, [absent.joined(separator: " "), forgotten.joined(separator: " ")])
        )
    }

    private static let file = "/etc/modules-load.d/90-rollbook.conf"

}
