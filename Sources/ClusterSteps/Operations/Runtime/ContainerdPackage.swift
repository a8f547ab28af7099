import ClusterModel
import RunEngine

/// The package that a host's containerd came in, and the versions of it that its repositories have now.
struct ContainerdPackage: Fact {
    static let name = "runtime.package"

    struct Offer: Codable, Sendable, Hashable {
        let version: ProgramVersion
        /// As the package manager spells it, without the revision of the package.
        let spelling: String
    }

    struct Value: Codable, Sendable, Hashable {
        let manager: PackageTool?
        /// What systemd starts; empty where there is no such unit.
        let program: String
        /// Empty unless dpkg or rpm installed the binary.
        let package: String
        let installed: ProgramVersion?
        /// The target version of a switch that has been neither verified nor rolled back.
        let unfinished: String?
        let offered: [Offer]
        /// The deprecated features that were used since containerd started, by the ids of `ctr deprecations list`.
        let deprecations: [String]
    }

    var command: RemoteCommand { RemoteCommand(Script.containerdPackage) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(succeeded: answer)
        let releases = try output.lines("offered").filter { !$0.contains(/[~-](alpha|beta|rc)/) }
        return Value(
            manager: PackageTool(rawValue: try output.line("manager")),
            program: try output.line("program"),
            package: try output.line("package"),
            installed: ProgramVersion(in: try output.line("installed")),
            unfinished: try output.lines("unfinished").first,
            offered: releases.compactMap { text in
                ProgramVersion(in: text).map { Offer(version: $0, spelling: text.replacing(/-[^-]*$/, with: "")) }
            },
            deprecations: try output.lines("deprecations")
        )
    }

    /// The route follows from these two.
    func bound(_ value: Value) throws -> JSONValue? {
        try JSONValue(encoding: [
            "installed": [value.installed?.description ?? ""], "offered": value.offered.map(\.spelling),
        ])
    }
}
