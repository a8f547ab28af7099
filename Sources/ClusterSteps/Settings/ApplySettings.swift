package import ClusterModel
import RunEngine

/// Reads a file of settings on the controller; the composition root provides it.
package protocol SettingsFiles: Sendable {
    func settings(at path: String) throws -> ControlPlaneSettings
}

/// `controlplane.settings`: gives a master's components the wanted flags, volumes and files, or leaves them as they were.
struct ApplySettings: RepeatableStep {
    static let kind = "controlplane.settings"
    static let summary = "Apply a file of settings to a master, and roll back if it does not serve"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "masters restart one at a time only; run control-plane-settings with the old values"
    )
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    @Parameter("the file of settings on the controller") var file: String
    @Parameter("how long a component may take to serve, once the old one has stopped") var timeout = Duration.minutes(1)
    /// Filled in when the plan is made.
    var settings: ControlPlaneSettings?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let path = try views.get((any RunbookFiles).self).path(
            of: parameters["file"]?.stringValue ?? "",
            namedIn: location
        )
        let settings = try views.get((any SettingsFiles).self).settings(at: path)
        return parameters.merging(["settings": try JSONValue(encoding: settings)]) { $1 }
    }

    private var parts: [ControlPlaneSettings.Part] { settings?.parts ?? [] }

    private func files(_ paths: ClusterPaths) -> FileTexts {
        FileTexts(parts.flatMap { [$0.component.manifest(in: paths)] + $0.files.keys.sorted() })
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [
            FactRequest(files(target.cluster.paths), on: target.name),
            FactRequest(ControlPlanePods(paths: target.cluster.paths), on: target.name),
        ]
    }

    /// All files of the components that change.
    private func wanted(_ live: [String: String], _ paths: ClusterPaths) throws -> [String: String] {
        try parts.reduce(into: [:]) { all, part in
            let path = part.component.manifest(in: paths)
            guard let manifest = live[path] else { throw OperatorMessage.refusal("there is no \(path)") }
            let own = part.files.merging([path: try part.applied(toManifest: manifest)]) { $1 }
            if own.contains(where: { live[$0.key] != $0.value }) { all.merge(own) { $1 } }
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let paths = facts.cluster.paths
        let live = try await facts.read(files(paths), on: target.name)
        let wanted = try wanted(live, paths)
        guard !wanted.isEmpty else { return .noop("it has these settings") }
        if let obstacle = try await facts.read(ControlPlanePods(paths: paths), on: target.name).obstacle(in: paths) {
            return .blocked(obstacle)
        }
        try await requireKeysKept(live, wanted, facts, on: target.name)
        let restarted = parts.map(\.component).filter { wanted[$0.manifest(in: paths)] != nil }.map(\.program)
        return .change(
            FileTexts.changes(from: live, to: wanted) + [
                PlannedChange("restart \(restarted.listed); roll back if that fails")
            ]
        )
    }

    /// An API server without its keys may start all the same, and then cannot read Secrets.
    private func requireKeysKept(
        _ live: [String: String],
        _ wanted: [String: String],
        _ facts: any FactReader,
        on master: HostName
    ) async throws {
        guard let keys = try await EncryptionConfiguration.of(master, facts), keys.mayHoldKeys else { return }
        func flag(in manifest: String?) -> [String] {
            (manifest ?? "").lines.filter { $0.contains("--encryption-provider-config=") }
        }
        let replacesFile = wanted[keys.path] != nil
        let changesFlag = wanted.contains { path, text in flag(in: text) != flag(in: live[path]) }
        guard replacesFile || changesFlag else { return }
        throw OperatorMessage.refusal(
            "these settings would replace the keys in \(keys.path)",
            next: "take that out of the file; rollbook run encryption-rotate changes keys"
        )
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let live = try await context.facts.read(files(context.cluster.paths), on: context.target.name)
        try await context.changeControlPlane(wanted(live, context.cluster.paths), within: timeout)
        return StepNote()
    }
}
