import ClusterModel
import RunEngine

/// `runtime.prepare`: downloads the containerd versions of a node's upgrade path, and lets the last one read the node's configuration.
struct PrepareRuntime: RepeatableStep {
    static let kind = "runtime.prepare"
    static let summary = "Download a newer containerd, and check how it migrates the configuration"
    static let stepClass = StepClass.idempotent

    @Parameter(RuntimeWork.help) var version: String
    @Parameter("true: skip releases that the repositories lack, although containerd does not support that")
    var skipReleases = false
    @Parameter("settings and features that may be lost, by the names that the refusal gives")
    var acceptLoss: [String] = []

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        _ = try RuntimeWork.wanted(Self(parameters: parameters).version)
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] { RuntimeWork.facts(on: target.name) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard case .route(let route, let found) = try await RuntimeWork(toward: version, on: target.name, facts) else {
            return .noop("no download is needed")
        }
        try requireAllowed(route, found)
        let jumps = route.steps.filter { !$0.isSupported }.map {
            PlannedChange("containerd does not support the step from \($0.from.release) to \($0.to.release)")
        }
        let summary = "download containerd \(route.stops); stop if the configuration would lose a setting"
        return .change([PlannedChange(summary)] + jumps)
    }

    private func requireAllowed(_ route: ContainerdRoute, _ found: ContainerdPackage.Value) throws {
        if !skipReleases, let jump = route.steps.first(where: { !$0.isSupported }) {
            throw OperatorMessage.refusal(
                "containerd does not support the step from \(jump.from.release) to \(jump.to.release), "
                    + "and its repositories have no way around it",
                next: "add a repository that has the releases between, or --skip-releases"
            )
        }
        guard let last = route.steps.last else { return }
        try requireAccepted(
            RuntimeComparison.losses(ofDeprecated: found.deprecations, in: last.to),
            with: last.to,
            next: "ctr deprecations list says what to do; it forgets a use when containerd restarts"
        )
    }

    private func requireAccepted(_ losses: [RuntimeComparison.Loss], with version: ProgramVersion, next: String) throws
    {
        let refused = losses.filter { !acceptLoss.contains($0.name) }
        guard !refused.isEmpty else { return }
        let names = (acceptLoss + refused.map(\.name)).uniqued.joined(separator: ",")
        throw OperatorMessage.refusal(
            "with containerd \(version), \(refused.map(\.text).joined(separator: "; "))",
            next: "\(next); or accept the loss: --accept-loss \(names)"
        ).continued(by: .resume(when: "after a change of the configuration"))
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let work = try await RuntimeWork(toward: version, on: context.target.name, context.freshFacts())
        guard case .route(let route, let found) = work, let destination = route.steps.last?.to else {
            return StepNote()
        }
        try requireAllowed(route, found)

        context.progress("downloading containerd \(route.stops)")
        let versions = route.steps.compactMap { step in found.offered.first { $0.version == step.to }?.spelling }
        let command = RemoteCommand(Script.prepareRuntime, [version] + versions)
        let output = SectionedOutput(try await context.output(of: command, deadline: .minutes(30)))
        func configuration(_ section: String) throws -> ContainerdConfiguration {
            ContainerdConfiguration(dump: try output.lines(section).map { String($0.dropFirst(2)) })
        }
        let comparison = RuntimeComparison(
            defaults: try configuration("defaults"),
            old: try configuration("old"),
            new: try configuration("new"),
            version: destination
        )
        try requireAccepted(
            comparison.losses,
            with: destination,
            next: "change that in containerd's config.toml"
        )

        let others = try output.lines("others")
        let notes =
            (comparison.otherDefaults.isEmpty ? [] : ["has other defaults: \(comparison.otherDefaults.listed)"])
            + (others.isEmpty ? [] : ["brings \(others.listed)"])
        return StepNote(notes.isEmpty ? nil : "containerd \(destination) \(notes.joined(separator: "; it "))")
    }
}
