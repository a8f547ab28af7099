import ClusterModel
import RunEngine

/// `clock.set`: sets a clock that is far from the admin machine's, before the host issues any certificate.
struct SetClock: RepeatableStep {
    static let kind = "clock.set"
    static let summary = "Set a host's clock if it is more than a minute from the admin machine's"
    static let stepClass = StepClass.idempotent

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(HostClock(), on: target.name)] }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let clock = try await facts.read(HostClock(), on: target.name)
        let time = try facts.view((any TimeSource).self)
        let own = time.now.milliseconds - time.uptime.milliseconds
        guard let ahead = clock.offset?.certainlyAhead(of: HostClock.Offset(least: own, most: own)),
            abs(ahead.components.seconds) > 60
        else { return .noop("its clock agrees with this machine's") }
        let finding =
            "its clock is \(max(ahead, .zero - ahead).brief) \(ahead > .zero ? "ahead of" : "behind") this machine's"
        guard !clock.isSynchronised else {
            throw OperatorMessage.refusal(
                "\(finding), and is synchronised",
                next: "date -u here: either this machine or the time server is wrong"
            )
        }
        guard clock.container == nil else {
            throw OperatorMessage.refusal(finding, next: "set the clock of the machine that this container runs on")
        }
        return .change([
            PlannedChange("\(finding): set it to this machine's time, now \(time.now)", commands: ["date --set"])
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await context.output(of: RemoteCommand(Script.setClock, [String(context.time.now.seconds)]))
        return StepNote("clock of \(context.target.name) set")
    }
}
