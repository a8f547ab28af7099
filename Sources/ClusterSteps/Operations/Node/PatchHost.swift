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
        /// Container runtimes that are too far ahead to be a patch, as `NAME VERSION`.
        let withheld: [String]
        /// Updates that apt installs only if it may remove a package, or change one that has to stay, as `NAME VERSION`.
        let blocked: [String]
        /// Whether a repository says which of its updates are for security.
        let hasSecuritySource: Bool
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(succeeded: answer)
        let rows = try output.rows("packages")
        func packages(marked mark: String?) -> [String] {
            rows.filter { $0.count >= 2 && $0.dropFirst(2).first == mark }.map { $0.prefix(2).joined(separator: " ") }
        }
        return Value(
            packages: packages(marked: nil),
            actors: try output.lines("actors"),
            withheld: packages(marked: "withheld"),
            blocked: packages(marked: "blocked"),
            hasSecuritySource: try output.line("security") == "yes"
        )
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
        var warnings = pending.withheld.map { offer in
            let runbook = offer.hasPrefix("containerd") ? ": runtime-upgrade does that" : ""
            return "\(offer) is more than a patch, and is not installed\(runbook)"
        }
        warnings += pending.blocked.map { offer in
            "\(offer) is not installed, because it would remove a package, or change one that has to stay: "
                + "see apt-get --simulate install \(offer.prefix { $0 != " " })"
        }
        if !pending.hasSecuritySource {
            warnings.append("none of its repositories marks security updates, so it may lack some")
        }
        if !pending.actors.isEmpty {
            warnings.append("\(pending.actors.listed) may also reboot the host, without these gates")
        }
        guard !pending.packages.isEmpty else {
            return warnings.isEmpty
                ? .noop("it has all security updates that its repositories mark")
                : .warning(warnings.joined(separator: "; "))
        }
        if case .seen(let state) = await UnboundFacts(facts).look(at: PackageState(), on: target.name),
            state.manager != nil, !state.isDatabaseSound
        {
            throw OperatorMessage.refusal(
                "the package manager cannot read its database",
                next: "rollbook plan preflight --only packages"
            )
        }
        return .change([
            PlannedChange(
                (["install these updates, and any that come out before its turn"] + warnings).joined(separator: "; "),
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
                PackageManager.complaint(about: outcome)
            )
        }
        let left = Self.updatesLeft(in: outcome.text)
        guard !left.isEmpty else { return StepNote() }
        // Without the host's name, hosts that lack the same updates share one note.
        return StepNote(
            "updates that are not installed: \(left.listed); rollbook plan host-maintenance names the hosts and the reasons"
        )
    }

    /// The updates that the script has withheld or found blocked, as `NAME VERSION`.
    static func updatesLeft(in output: String) -> [String] {
        let mark = "[not installed] "
        return output.lines.filter { $0.hasPrefix(mark) }.map { String($0.dropFirst(mark.count)) }
    }
}
