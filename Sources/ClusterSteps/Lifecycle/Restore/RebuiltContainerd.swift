import ClusterModel
import RunEngine

/// A lost master's `config.toml` in a format that only newer releases of containerd read.
///
/// The new host's distribution may have an older containerd, which would not start with that file.
struct RebuiltContainerd {
    private static let path = "/etc/containerd/config.toml"
    private static let aside = path + ".of-backup"
    /// Every containerd since 1.3 reads this format.
    private static let commonFormat = 2

    private let file: RebuiltFiles.File
    private let format: Int

    init?(among files: RebuiltFiles) {
        guard let file = files.ofRuntime.first(where: { $0.path == Self.path }) else { return nil }
        guard let format = Self.format(of: file.text), format > Self.commonFormat else { return nil }
        (self.file, self.format) = (file, format)
    }

    /// The key `version` before the first table.
    static func format(of configuration: String) -> Int? {
        let head = configuration.lines.prefix { $0.prefixMatch(of: /\s*\[/) == nil }
        return head.compactMap { $0.prefixMatch(of: /\s*version\s*=\s*([0-9]+)/).flatMap { Int($0.1) } }.first
    }

    var change: PlannedChange {
        PlannedChange(
            "if its containerd cannot read version \(format) of config.toml: keep the backup's as \(Self.aside), and write a new one"
        )
    }

    /// Moves the backup's file aside and leaves an empty one, which `node.prepare` then fills; a file of the host's own is kept.
    func setAsideIfUnreadable(_ context: StepContext) async throws -> StepNote {
        try await context.guarded(
            RemoteCommand(Script.installPrograms, ["containerd"]),
            part: "runtime",
            deadline: PackageManager.timeout
        )
        let defaults = try await context.output(of: RemoteCommand("containerd config default"))
        guard let newest = Self.format(of: defaults), newest < format else { return StepNote() }

        let host = context.target.name
        let present = try await context.freshFacts().read(FileTexts([Self.path], isReliedOn: false), on: host)
        guard present[Self.path] == file.text else { return StepNote() }
        let files = [
            RebuiltFiles.File(path: Self.aside, text: file.text, mode: file.mode),
            RebuiltFiles.File(path: Self.path, text: "", mode: file.mode),
        ]
        try await context.output(of: RemoteCommand(Script.rebuildFiles, ["replace"]), input: RebuiltFiles.packed(files))
        return StepNote("containerd of \(host) is too old for \(Self.aside), and has its default settings")
    }
}
