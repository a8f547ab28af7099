import ClusterModel
import RunEngine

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
        /// What keeps them from being loaded, now or at boot; nil for nothing.
        let blocks: [ModuleBlock]?
        /// True if the kernel loads no more modules until the next boot; else nil.
        let isLoadingDisabled: Bool?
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
        let needed = Self.wanted.filter { !inherent.contains($0) }
        let blocks = try ModuleBlock.all(of: needed, in: output)
        return Value(
            release: try output.line("release"),
            present: Self.wanted.filter { loaded.contains($0) || inherent.contains($0) },
            builtIn: Self.wanted.filter(inherent.contains),
            loadable: Self.wanted.filter { loadable.contains($0) || inherent.contains($0) },
            atBoot: Self.wanted.filter(boot.contains),
            blocks: blocks.isEmpty ? nil : blocks,
            isLoadingDisabled: try output.line("disabled") == "1" ? true : nil
        )
    }
}
