import ClusterModel
import RunEngine

/// `availability.measure`: reads and writes through the VIP, as clients of the cluster do, until `availability.report`.
///
/// What a run costs is then counted, not promised. Five requests of each kind a second, each over a connection of its own (what kept
/// connections lose, a watch for instance, is not seen): a read of the namespace kube-system, and a write of the ConfigMap
/// `rollbook-availability` there. They come from a transient unit on a master, with the rights of its admin.conf. Its only traces are
/// the unit, files below `/run`, and that ConfigMap.
///
/// One master measures for a run, however often this step comes. A master that is about to leave service is relieved by another, and
/// its count goes into the journal, so a reboot loses nothing. That nothing can be measured never stops a run, which may be the repair.
struct MeasureAvailability: Step {
    static let kind = "availability.measure"
    static let summary = "Start counting failed reads and writes through the VIP"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, changesHost: false, purpose: .preparation) }

    @Parameter("a host that is about to leave service: a master other than this one measures") var except = ""
    @Parameter("how long it goes on, unless a later step renews or ends it") var limit = Duration.minutes(12 * 60)

    struct Output: Codable, Sendable {
        /// Of the transient unit.
        let unit: String
        var observer: HostName?
        var relieved: AvailabilityObservers.Shift?
        /// Why nothing measures, or why a count is lost.
        var note: String?

        /// Journals of earlier releases name no observer: it was the step's host.
        func observer(ofStepOn host: HostName) -> HostName? { observer ?? (note == nil ? host : nil) }
    }

    static func unit(of run: String) -> String { "rollbook-availability-\(run)" }

    private func isOnOwnHost(_ target: StepTarget) -> Bool { except.isEmpty && target.host != nil }

    private func candidates(_ target: StepTarget) -> [Host] {
        if isOnOwnHost(target), let own = target.host { return [own] }
        let masters = target.present(target.cluster.hosts(in: .master))
        let others = masters.filter { $0.name.text != except }
        return others.isEmpty ? masters : others
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        guard target.cluster.vip != nil else { return [] }
        return candidates(target).map { FactRequest(AvailabilityProbe(target.cluster), on: $0.name) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let vip = target.cluster.vip else { return .noop("the inventory names no VIP to measure through") }
        // Where another master can stand in, the plan relies on none of them.
        let facts: any FactReader = isOnOwnHost(target) ? facts : UnboundFacts(facts)
        var reasons: [String] = []
        for host in candidates(target) {
            guard let reason = await Self.hindrance(on: host, facts) else {
                let address = vip.withPort(target.cluster.loadBalancerPort)
                return .change([
                    PlannedChange(
                        "count failed reads and writes (of ConfigMap kube-system/rollbook-availability) through \(address)",
                        commands: ["systemd-run --unit=\(Self.unit(of: "RUN")) …"]
                    )
                ])
            }
            reasons.append(reason)
        }
        return .warning(Self.unmeasured(reasons))
    }

    /// Why a host cannot measure; nil when it can.
    private static func hindrance(on host: Host, _ facts: any FactReader) async -> String? {
        switch await facts.look(at: AvailabilityProbe(facts.cluster), on: host.name) {
        case .seen(let found): found.missing.map { "\(host.name): \($0)" }
        case .couldNotLook(let why): "\(host.name): \(why.event)"
        }
    }

    private static func unmeasured(_ reasons: [String]) -> String {
        "what clients notice cannot be measured: \(reasons.first ?? "every master was left out")"
    }

    func perform(_ context: StepContext) async throws -> Output {
        let atWork = try AvailabilityObservers(context).atWork
        let all = candidates(context.target)
        var output = Output(unit: context.availabilityUnit)
        var reasons: [String] = []
        for host in all.filter({ atWork.contains($0.name) }) + all.filter({ !atWork.contains($0.name) }) {
            switch try await start(on: host, context) {
            case .failed(let reason):
                reasons.append(reason)
                continue
            case .fromNothing where atWork.contains(host.name):
                output.note = "what \(host.name) measured of clients before it was restarted is lost"
            case .fromNothing, .renewed: break
            }
            output.observer = host.name
            break
        }
        guard let observer = output.observer else {
            output.note = Self.unmeasured(reasons)
            return output
        }
        // Only now, so that no moment goes unmeasured.
        if let leaving = atWork.first(where: { $0.text == except && $0 != observer }) {
            let count = try await context.endMeasuring(on: leaving, by: .relieve)
            output.relieved = AvailabilityObservers.Shift(observer: leaving, count: count)
            output.note = count.note ?? output.note
        }
        return output
    }

    private enum Start {
        case fromNothing, renewed
        case failed(String)
    }

    private func start(on host: Host, _ context: StepContext) async throws -> Start {
        if let reason = await Self.hindrance(on: host, context.freshFacts(readingAhead: [])) { return .failed(reason) }
        let result = try await AvailabilityScript.start.run(on: host, in: context, for: limit)
        guard result.succeeded else { return .failed("\(host.name): \(result.errorOutput.lastLine)") }
        return result.output.text.words == ["first"] ? .fromNothing : .renewed
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        guard !(try AvailabilityObservers(context).atWork.contains { $0.text == except }) else {
            return .notDone(detail: "\(except) is not relieved yet")
        }
        for host in await reachable(candidates(context.target), context) {
            guard try await AvailabilityScript.look.run(on: host, in: context).succeeded else { continue }
            return .done(
                output: Output(unit: context.availabilityUnit, observer: host.name),
                detail: "\(host.name) measures"
            )
        }
        return .notDone(detail: "nothing measures")
    }

    /// On every master, for an interrupted step may have started it on another; where that fails, it ends at its limit.
    func undo(_ output: Output, _ context: StepContext) async throws {
        let masters = context.target.present(context.cluster.hosts(in: .master))
        for host in await reachable(masters + candidates(context.target).filter { !masters.contains($0) }, context) {
            _ = try await AvailabilityScript.stop.run(on: host, in: context)
        }
    }

    private func reachable(_ hosts: [Host], _ context: StepContext) async -> [Host] {
        let probe = AvailabilityProbe(context.cluster)
        let facts = await context.freshFacts(readingAhead: hosts.map { FactRequest(probe, on: $0.name) })
        var found: [Host] = []
        for host in hosts {
            if case .seen = await facts.look(at: probe, on: host.name) { found.append(host) }
        }
        return found
    }
}
