import ClusterModel
import RunEngine

/// `reboot`: restarts a host once, and waits until it is back.
///
/// The boot id before is in the operation's record on the host, so that a controller that died meanwhile finds out, too. Done when
/// another boot id answers, and systemd is `running` or `degraded` (some unit failed; the output says so).
struct RebootHost: Step {
    static let kind = "reboot"
    static let summary = "Restart a host, and wait until it is back"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.nothingToUndo
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }
    /// What runs afterwards is another matter.
    var subjects: [StepSubject] { [.anything] }

    @Parameter("how long to wait until it is back") var timeout = Duration.minutes(15)
    @Parameter("true: only if updates on the host ask for it") var ifNeeded = false

    struct Output: Codable, Sendable {
        /// nil when the host went down before it could tell.
        let bootBefore: String?
        let bootAfter: String
        /// `running` or `degraded`.
        let system: String
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host == nil ? [] : [FactRequest(HostIdentity(), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else { return .blocked(OperatorMessage(.invalidInput, "it is for hosts only")) }
        _ = try await facts.read(HostIdentity(), on: target.name)
        let reasons = ifNeeded ? try await facts.read(RebootNeed(), on: target.name) : []
        if ifNeeded, reasons.isEmpty { return .noop("no reboot is needed") }
        return .change([
            PlannedChange(
                "restart the host, and wait until it is back, \(timeout.brief) at most",
                diff: reasons.map { "  \($0)" },
                commands: ["systemctl reboot"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let end = context.time.uptime + timeout
        let before = try await tell(until: end, context)
        context.progress("restarting")
        return try await waitForHost(until: end, context) {
            let words = try await context.connection.run(RemoteCommand(Script.rebootHostLook)).output.text.words
            guard let boot = words.first, boot != before else { return Self.late("it has not gone down", context) }
            let system = words.dropFirst().first ?? "unknown"
            guard system == "running" || system == "degraded" else {
                return Self.late("it is back, and systemd is \(system)", context)
            }
            return .done(Output(bootBefore: before, bootAfter: boot, system: system))
        }
    }

    /// Tells the host to restart, at most once; the boot id before, or nil when it was restarted before it told.
    private func tell(until end: Duration, _ context: StepContext) async throws -> String? {
        var mayHaveBegun = false
        func isWorthWaiting(_ error: TransportError) -> Bool {
            mayHaveBegun = mayHaveBegun || error.commandMayHaveStarted
            return mayHaveBegun
        }
        return try await waitForHost(until: end, context, isWorthWaiting: isWorthWaiting) {
            do {
                let outcome = try await context.guardedOutcome(RemoteCommand(Script.rebootHost), deadline: .seconds(60))
                guard outcome.exitCode == 0, let boot = outcome.text.words.first else {
                    throw OperatorMessage(.stepFailed, outcome.reason)
                }
                return .done(boot)
            } catch let message as OperatorMessage where message.code == .outcomeUnknown && context.hostWasRestarted {
                return .done(nil)
            }
        }
    }

    /// Looks over a new connection each time.
    ///
    /// A host that is late may still be restarting, so the outcome is unknown.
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
                found = Self.late("it does not answer: \(error.event)", context)
            }
            if case .notYet = found { await context.reconnect() }
            return found
        }
        switch last {
        case .done(let value): return value
        case .notYet(let obstacle):
            throw OperatorMessage(
                .outcomeUnknown,
                "\(timeout.brief) after it was asked to restart: \(obstacle.text)",
                state: "It is not asked a second time",
                next: obstacle.next
            )
        }
    }

    private static func late<Value>(_ why: String, _ context: StepContext) -> Awaited<Value> {
        .notYet(why, next: "look at its console; rollbook resume \(context.run) waits on")
    }

    private static func isAway(_ error: TransportError) -> Bool {
        error.kind != .cancelled && (error.exitCode == .unreachable || error.exitCode == .outcomeUnknown)
    }

    /// Only where the operation vanished without a restart.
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
