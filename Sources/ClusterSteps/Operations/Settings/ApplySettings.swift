package import ClusterModel
import RunEngine

/// Reads a settings file on the admin machine; the composition root provides it.
package protocol SettingsFiles: Sendable {
    func settings(at path: String) throws -> ControlPlaneSettings
}

extension ControlPlaneSettings {
    /// Reads the file that a step's parameter `file` names.
    static func named(
        in parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> Self {
        let name = parameters["file"]?.stringValue ?? ""
        let path = try views.get((any RunbookFiles).self).path(of: name, namedIn: location)
        return try views.get((any SettingsFiles).self).settings(at: path)
    }

    /// The parameters of a step with the contents of its `file` as `settings`, if it names one.
    static func completing(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        guard parameters["file"]?.stringValue?.isEmpty == false else { return parameters }
        let settings = try named(in: parameters, at: location, views)
        return parameters.merging(["settings": try JSONValue(encoding: settings)]) { $1 }
    }
}

/// `controlplane.settings`: gives a master's components the wanted flags, volumes and files, or leaves them as they were.
struct ApplySettings: RepeatableStep {
    static let kind = "controlplane.settings"
    static let summary = "Apply a settings file to a master, and roll back if it does not serve"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(
        reason: "masters restart one at a time only; run control-plane-settings with the old values"
    )
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true, testsOnRetry: true) }

    @Parameter("the settings file on the admin machine") var file: String
    @Parameter("how long a component may take to serve, once the old one has stopped") var timeout = Duration.minutes(1)
    @Parameter("flags of the API server whose values may be dropped, by the names that the refusal gives")
    var acceptLoss: [String] = []
    /// Filled in when the plan is made.
    var settings: ControlPlaneSettings?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let settings = try ControlPlaneSettings.named(in: parameters, at: location, views)
        return parameters.merging(["settings": try JSONValue(encoding: settings)]) { $1 }
    }

    private var parts: [ControlPlaneSettings.Part] { settings?.parts ?? [] }

    var hasNothingToApply: Bool { parts.isEmpty }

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
        guard !wanted.isEmpty else { return .noop("this master has these settings") }
        if let obstacle = try await facts.read(ControlPlanePods(paths: paths), on: target.name).obstacle(in: paths) {
            return .blocked(obstacle)
        }
        try await requireHarmless(live, wanted, facts, on: target)
        let restarted = parts.map(\.component).filter { wanted[$0.manifest(in: paths)] != nil }
        let stopsAPI = restarted.contains(.apiServer) || restarted.contains(.etcd)
        if stopsAPI {
            try await requireOthersServe(UnboundFacts(facts), besides: target)
        }
        var changes = Self.changes(from: live, to: wanted, in: paths)
        changes.append(
            PlannedChange(
                "restart \(restarted.map(\.program).listed); roll back if that fails",
                commands: StaticPodRestart.commandsOfChange(to: restarted.map(\.program))
            )
        )
        return .change(changes + LeaderTest(of: restarted.map(\.program)).changes(on: target, facts))
    }

    /// What a file held before is not shown: it may have been a credential.
    static func changes(
        from live: [String: String],
        to wanted: [String: String],
        in paths: ClusterPaths
    ) -> [PlannedChange] {
        let manifests = ControlPlaneSettings.Component.allCases.map { $0.manifest(in: paths) }
        return FileTexts.changes(from: live, to: wanted.filter { manifests.contains($0.key) })
            + wanted.filter { !manifests.contains($0.key) && live[$0.key] != $0.value }.sorted(by: <).map {
                path,
                text in
                let lines = LineDiff(nil, Array(text.utf8)).lines
                return PlannedChange("\(live[path] == nil ? "create" : "replace") \(path)", diff: lines)
            }
    }

    private func requireHarmless(
        _ live: [String: String],
        _ wanted: [String: String],
        _ facts: any FactReader,
        on target: StepTarget
    ) async throws {
        let server = ControlPlaneSettings.Component.apiServer
        let path = server.manifest(in: facts.cluster.paths)
        let keys = try await EncryptionConfiguration.of(target.name, facts)
        try await SettingsHazards.requireKept(keys, replacing: wanted.keys.sorted(), on: target.name, facts)
        guard let old = live[path], let new = wanted[path] else { return }
        let hazards = SettingsHazards(
            old: try ComponentSettings(manifest: old, program: server.program),
            new: try ComponentSettings(manifest: new, program: server.program)
        )
        try hazards.requireStillNamed(keys)
        try hazards.requireTokensKept(unless: acceptLoss)
        try hazards.requireProbesAnswered()
    }

    /// A master that does not serve may be repaired at any time, but one that serves is not restarted while another is down.
    private func requireOthersServe(_ facts: any FactReader, besides target: StepTarget) async throws {
        func look(at master: Host) async -> Look<APIServerReadiness.Value> {
            await facts.look(at: APIServerReadiness(of: master, in: facts.cluster), on: master.name)
        }
        guard try await look(at: target.requiredHost).get().isReady else { return }
        for other in target.otherMasters {
            switch await look(at: other) {
            case .seen(let server) where server.isReady: continue
            case .seen:
                throw OperatorMessage.refusal(
                    "the API server of \(other.name) does not serve, so this one is not restarted",
                    next: "repair \(other.name) first, with a file that has only the values of the masters that serve"
                )
            case .couldNotLook(let why):
                throw OperatorMessage.refusal(
                    "whether \(other.name) serves is not known, so this one is not restarted: \(why.event)",
                    next: "bring \(other.name) back first"
                )
            }
        }
    }

    /// Whether another master has the wanted component, and leads with it now.
    ///
    /// Having the files is not enough, because that master's own verification may have been interrupted.
    private func leadsElsewhere(
        _ component: ControlPlaneSettings.Component,
        _ context: StepContext
    ) async throws -> Bool {
        let paths = context.cluster.paths
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        let question = ["-n", "kube-system", "get", "lease", component.program, "--ignore-not-found"]
        let holder = try await api.kubectl(question + ["-o", "jsonpath={.spec.holderIdentity}"], in: context)
        let name = String(holder.prefix { $0 != "_" })
        guard let leader = context.target.otherMasters.first(where: { $0.isCalled(name) }) else { return false }
        let facts = context.freshFacts()
        let state = try await facts.read(ControlPlaneState(of: leader, in: context.cluster), on: leader.name)
        // A crashed leader keeps the lease for a while, but its process is young.
        guard state.ages[component.program] ?? 0 >= 30 else { return false }
        return try wanted(try await facts.read(files(paths), on: leader.name), paths)[component.manifest(in: paths)]
            == nil
    }

    /// Stages the manifests of an earlier attempt anew, because its copies would overwrite what was edited since.
    private func prepareRetry(with files: [String: String], _ context: StepContext) async throws {
        for component in parts.map(\.component) where try await context.hasChanged(component) {
            // `decide` has not checked this if the settings are in place.
            if component == .apiServer || component == .etcd {
                try await requireOthersServe(context.facts, besides: context.target)
            }
            let manifest = component.manifest(in: context.cluster.paths)
            try await context.restage(files.filter { $0.key == manifest })
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let live = try await context.facts.read(files(context.cluster.paths), on: context.target.name)
        let wanted = try wanted(live, context.cluster.paths)
        if context.attempt > 1, !context.isAttaching {
            try await prepareRetry(with: live.merging(wanted) { $1 }, context)
        }
        try await context.changeControlPlane(wanted, within: timeout)
        var untested: [String] = []
        for component in parts.map(\.component) where LeaderTest.candidates.contains(component.program) {
            guard try await context.hasChanged(component), try await !leadsElsewhere(component, context) else {
                continue
            }
            untested.append(component.program)
        }
        return StepNote(try await LeaderTest(of: untested, within: timeout).run(context, failure: context.failure))
    }
}
