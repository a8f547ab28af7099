import ClusterModel
import RunEngine

/// `window.open`: stops the run unless this host can be finished inside the daily window; `resume` checks again.
struct OpenWindow: Step {
    static let kind = "window.open"
    static let summary = "Start a host only if it can be finished inside a daily window"
    static let stepClass = StepClass.read
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .preparation) }

    @Parameter("as 22:00-05:00, in the inventory's time zone; empty for always") var between = ""
    @Parameter("the time needed for one host; more if an earlier host took longer") var needs = Duration.minutes(30)

    struct Output: Codable, Sendable {
        let start: UTCMoment
        /// The end of the window.
        let end: UTCMoment
    }

    /// Nil outside the window; the host knows the zone's rules, including the nights when clocks change.
    struct TimeLeft: ChangingFact {
        static let name = "window.left"
        let command: RemoteCommand

        func parse(_ answer: ProbeBatch.Answer) throws -> Int64? {
            Int64(try SectionedOutput(succeeded: answer).line("seconds"))
        }
    }

    /// The window, if a host can be finished inside it.
    private func window() throws(OperatorMessage) -> DailyWindow {
        guard let window = DailyWindow(between) else {
            throw OperatorMessage(
                .usage,
                at: "between",
                "'\(between)' is not a valid window",
                next: "write it as 22:00-05:00"
            )
        }
        guard needs < window.length else {
            throw OperatorMessage(.usage, at: "between", "\(between) is too short for a host that needs \(needs.brief)")
        }
        return window
    }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let step = try Self(parameters: parameters)
        if !step.between.isEmpty { _ = try step.window() }
        return parameters
    }

    private func timeLeft(_ facts: any FactReader, on host: HostName) async throws -> Int64? {
        let window = try window()
        return try await facts.read(
            TimeLeft(
                command: RemoteCommand(
                    Script.windowLeft,
                    [facts.cluster.timeZone ?? "UTC", window.start, window.end, "\(facts.now.seconds)"]
                )
            ),
            on: host
        )
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard !between.isEmpty else { return .noop("there is no window") }
        let state = try await timeLeft(facts, on: target.name) == nil ? "closed" : "open"
        return .change([
            PlannedChange(
                "start only with \(needs.brief) left of \(between) \(facts.cluster.timeZone ?? "UTC"), which is \(state) now"
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let now = context.time.now
        let left = try await timeLeft(context.facts, on: context.target.name) ?? 0
        let tonight = try context.results(of: Self.kind).compactMap { try? $0.output.decode(Output.self) }.filter {
            $0.end > now
        }.map(\.start.seconds).sorted()
        let needed = zip(tonight.dropFirst() + [now.seconds], tonight).map(-).reduce(needs.components.seconds, max)
        guard left >= needed else {
            throw OperatorMessage(
                .deadline,
                left == 0
                    ? "the window \(between) is closed"
                    : "\(left / 60) min of the window \(between) are left, and a host needs \(needed / 60)",
                state: "It was not started"
            ).continued(by: .resume(when: "in the next window"))
        }
        return Output(start: now, end: UTCMoment(seconds: now.seconds + left))
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "the step only reads") }
}
