import ClusterModel
import RunEngine

/// `availability.measure`: reads and writes through the VIP, as clients of the cluster do, until `availability.report`.
///
/// This measures the impact of a run. Each second it sends five requests of each kind, each over a new connection (so it misses what
/// long-lived connections lose, such as a watch): a read of the namespace kube-system, and a write of the ConfigMap
/// `rollbook-availability` there. They come from a transient unit on a master, with the rights of its admin.conf. The step creates only
/// the unit, files below `/run`, and that ConfigMap.
///
/// One master measures for a run, however often this step is used. Before that master leaves service, another takes over and the count
/// is saved in the journal, so a reboot loses nothing. If no master can measure, the run continues, because it may be the repair.
struct MeasureAvailability: Step {
    static let kind = "availability.measure"
    static let summary = "Start counting failed reads and writes through the VIP"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, changesHost: false, purpose: .preparation) }

    @Parameter("a host that is about to leave service; another master measures instead") var except = ""
    @Parameter("how long to measure, unless a later step extends or stops it") var limit = Duration.minutes(12 * 60)

    struct Output: Codable, Sendable {
        /// The name of the transient unit.
        let unit: String
        var observer: HostName?
        var relieved: AvailabilityObservers.Shift?
        /// Why no host measures, or why a count is lost.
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
        guard target.cluster.front != nil else { return [] }
        return candidates(target).map { FactRequest(AvailabilityProbe(target.cluster), on: $0.name) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let address = target.cluster.front else { return .noop("the inventory names no VIP to measure through") }
        // If another master can take over, the plan does not depend on any single master.
        let facts: any FactReader = isOnOwnHost(target) ? facts : UnboundFacts(facts)
        var reasons: [String] = []
        for host in candidates(target) {
            guard let reason = await Self.hindrance(on: host, facts) else {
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
        "API availability cannot be measured: \(reasons.first ?? "every master was left out")"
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
                output.note = "\(host.name) was restarted, and its earlier availability measurement is lost"
            case .fromNothing, .renewed: break
            }
            output.observer = host.name
            break
        }
        guard let observer = output.observer else {
            output.note = Self.unmeasured(reasons)
            return output
        }
        // Stop the old observer after the new one has started, so that the measurement has no gap.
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
            return .notDone(detail: "no other master has taken over from \(except) yet")
        }
        for host in await reachable(candidates(context.target), context) {
            guard try await AvailabilityScript.look.run(on: host, in: context).succeeded else { continue }
            return .done(
                output: Output(unit: context.availabilityUnit, observer: host.name),
                detail: "\(host.name) measures"
            )
        }
        return .notDone(detail: "no master is measuring")
    }

    /// Stops the unit on every master, since an interrupted step may have started it on any; if that fails, the unit ends at its limit.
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
