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
        let forgotten = KernelModules.wanted.filter { !kernel.builtIn.contains($0) && !kernel.atBoot.contains($0) }
        guard !absent.isEmpty || !forgotten.isEmpty else {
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

/// Which of the wanted kernel features a host has.
struct KernelModules: Fact {
    static let name = "host.kernel-modules"
    static let wanted = ["overlay", "br_netfilter"]

    init() {}

    struct Value: Codable, Sendable, Hashable {
        let release: String
        /// Loaded, built in, or shown by the kernel in another way.
        let present: [String]
        /// Part of the kernel, so nothing has to be loaded at boot.
        let builtIn: [String]
        /// A file for them exists.
        let loadable: [String]
        /// Named in a file of modules-load.d that counts.
        let atBoot: [String]
    }

    var command: RemoteCommand {
        RemoteCommand(
            Script.kernelModules,
            as: .root
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        func words(_ section: String) throws -> Set<String> {
            Set(try output.rows(section).compactMap(\.first).map { $0.replacing("-", with: "_") })
        }
        let (loaded, features, builtIn) = (try words("loaded"), try words("features"), try words("builtin"))
        // A feature without a loaded module of that name is part of the kernel itself.
        let inherent = builtIn.union(features.subtracting(loaded))
        let (loadable, boot) = (try words("loadable"), try words("boot"))
        return Value(
            release: try output.line("release"),
            present: Self.wanted.filter { loaded.contains($0) || inherent.contains($0) },
            builtIn: Self.wanted.filter(inherent.contains),
            loadable: Self.wanted.filter { loadable.contains($0) || inherent.contains($0) },
            atBoot: Self.wanted.filter(boot.contains)
        )
    }
}
