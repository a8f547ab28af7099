import ClusterModel
import RunEngine

/// The security updates and container runtime upgrades that a host can get now.
struct PendingPatches: ChangingFact {
    static let name = "host.patches"

    var command: RemoteCommand { RemoteCommand(Script.pendingPatches) }

    struct Value: Codable, Sendable, Hashable {
        /// `NAME VERSION` each.
        let packages: [String]
        /// What else reboots this host.
        let actors: [String]
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(succeeded: answer)
        return Value(packages: try output.lines("packages"), actors: try output.lines("actors"))
    }
}

/// `host.patch`: installs security updates, and upgrades the container runtime; held packages and Kubernetes stay.
struct PatchHost: RepeatableStep {
    static let kind = "host.patch"
    static let summary = "Install security updates and upgrades of the container runtime"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.irreversible(reason: "packages are not downgraded")
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }
    var subjects: [StepSubject] { [.thing("packages")] }

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(PendingPatches(), on: target.name)] }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let pending = try await facts.read(PendingPatches(), on: target.name)
        let rival = pending.actors.isEmpty ? "" : "; \(pending.actors.listed) may also reboot it, without these gates"
        guard !pending.packages.isEmpty else {
            return rival.isEmpty
                ? .noop("it has all security updates") : .warning("it has all security updates" + rival)
        }
        return .change([
            PlannedChange(
                "install these updates, and any that come out before its turn" + rival,
                diff: pending.packages.map { "+ \($0)" }
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let outcome = try await context.guardedOutcome(
            RemoteCommand(Script.patchHost),
            deadline: .minutes(60),
            telling: PackageManager.news
        )
        guard outcome.exitCode == 0 else {
            throw OperatorMessage(
                .stepFailed,
                PackageManager.complaint(output: outcome.text, errorOutput: outcome.errorText)
            )
        }
        return StepNote()
    }
}
