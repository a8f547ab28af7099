import ClusterModel
import RunEngine

/// `reboot`: restarts a host once, and waits until it is back.
///
/// The old boot id is saved in the operation's record on the host, so Rollbook can detect the reboot even after its own crash. The step is
/// done when the host reports another boot id, and systemd is `running` or `degraded` (a unit failed; the output says so).
struct RebootHost: Step {
    static let kind = RebootedNodes.stepKind
    static let summary = "Restart a host, and wait until it is back"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.nothingToUndo
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }
    /// A reboot can change anything that runs on the host.
    var subjects: [StepSubject] { [.anything] }

    @Parameter("how long to wait until the host is back") var timeout = Duration.minutes(15)
    @Parameter("true: only if updates on the host ask for it") var ifNeeded = false

    struct Output: Codable, Sendable {
        /// nil if the host went down before it reported its boot id.
        let bootBefore: String?
        let bootAfter: String
        /// `running` or `degraded`.
        let system: String
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host == nil ? [] : [FactRequest(HostIdentity(), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else { return .blocked(OperatorMessage(.invalidInput, "this step needs a host")) }
        _ = try await facts.read(HostIdentity(), on: target.name)
        let reasons = ifNeeded ? try await facts.read(RebootNeed(), on: target.name) : []
        if ifNeeded, reasons.isEmpty { return .noop("no reboot is needed") }
        let hasEtcd = target.cluster.etcdHosts.contains { $0.name == target.name }
        let drains = StaticPodRestart.drain(on: target) + (hasEtcd ? [StaticPodRestart.drainOfEtcd] : [])
        return .change([
            PlannedChange(
                "restart the host, and wait until it is back, \(timeout.brief) at most",
                diff: reasons.map { "  \($0)" },
                commands: drains + ["systemctl reboot"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let end = context.time.uptime + timeout
        let before = try await requestReboot(until: end, context)
        context.progress("restarting")
        return try await waitForHost(until: end, context) {
            let words = try await context.connection.run(RemoteCommand(Script.rebootHostLook)).output.text.words
            guard let boot = words.first, boot != before else { return Self.late("the host is still up", context) }
            let system = words.dropFirst().first ?? "unknown"
            guard system == "running" || system == "degraded" else {
                return Self.late("the host is back, but systemd is \(system)", context)
            }
            return .done(Output(bootBefore: before, bootAfter: boot, system: system))
        }
    }

    /// Requests the reboot at most once, and returns the old boot id, or nil if the host rebooted before reporting it.
    private func requestReboot(until end: Duration, _ context: StepContext) async throws -> String? {
        var mayHaveBegun = false
        func isWorthWaiting(_ error: TransportError) -> Bool {
            mayHaveBegun = mayHaveBegun || error.commandMayHaveStarted
            return mayHaveBegun
        }
        return try await waitForHost(until: end, context, isWorthWaiting: isWorthWaiting) {
            do {
                let command = RemoteCommand(Script.rebootHost, [context.cluster.paths.kubernetes])
                let outcome = try await context.guardedOutcome(command, deadline: StaticPodRestart.timeout)
                guard outcome.exitCode == 0, let boot = outcome.text.words.first else {
                    throw OperatorMessage(.stepFailed, outcome.reason)
                }
                return .done(boot)
            } catch let message as OperatorMessage where message.code == .outcomeUnknown && context.hostWasRestarted {
                return .done(nil)
            }
        }
    }

    /// Polls the host over a new connection each time.
    ///
    /// After the timeout the host may still be restarting, so the outcome is unknown.
    private func waitForHost<Value>(
        until end: Duration,
        _ context: StepContext,
        isWorthWaiting: (TransportError) -> Bool = { _ in true },
        _ look: () async throws -> Awaited<Value>
    ) async throws -> Value {
        let last = try await context.watch(within: end - context.time.uptime, every: .seconds(3)) {
            let found: Awaited<Value>
            do { found = try await look() } catch let error as TransportError
                where Self.isAway(error) && isWorthWaiting(error)
            {
                found = Self.late("the host does not answer: \(error.event)", context)
            }
            if case .notYet = found { await context.reconnect() }
            return found
        }
        switch last {
        case .done(let value): return value
        case .notYet(let obstacle):
            throw OperatorMessage(
                .outcomeUnknown,
                "\(timeout.brief) after the reboot was requested: \(obstacle.text)",
                state: "The reboot is not requested again",
                next: obstacle.next
            )
        }
    }

    private static func late<Value>(_ why: String, _ context: StepContext) -> Awaited<Value> {
        .notYet(why, next: "check the host's console; rollbook resume \(context.run) waits again")
    }

    private static func isAway(_ error: TransportError) -> Bool {
        error.kind != .cancelled && error.mayPass
    }

    /// Called only if the operation's record vanished without a reboot.
    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "the host has not restarted since it was asked to")
    }
}

/// Why a host's updates are not in effect before a reboot.
struct RebootNeed: ChangingFact {
    static let name = "host.reboot-need"

    var command: RemoteCommand { RemoteCommand(Script.rebootNeed) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(complete: answer).lines("reasons")
    }
}
