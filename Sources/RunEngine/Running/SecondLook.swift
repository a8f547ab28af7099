package import ClusterModel
import Synchronization

/// Checks an obstacle again, before a plan, a stage or a step is refused because of it.
///
/// An election, a restart and a timeout pass without help, and a nightly backup that is refused for one of them is lost. An obstacle counts
/// as permanent if it is unchanged after half a minute, or not gone after a minute.
struct SecondLook: Sendable {
    private static let pause = Duration.seconds(5)
    private static let timeout = Duration.seconds(60)
    private static let equalLooks = 7

    private let time: any TimeSource
    private let earliestEnd: Duration
    private let end: Duration
    private var seen: [OperatorMessage] = []
    private var looks = 0

    init(time: any TimeSource, atLeast least: Duration = .zero) {
        self.time = time
        earliestEnd = time.uptime + least
        end = time.uptime + Self.timeout
    }

    /// Whether no obstacle has been seen yet.
    var isFirst: Bool { looks == 0 }

    /// Waits until the next check is due; false if these obstacles count as permanent, or there are none.
    ///
    /// `announce` is called before the wait.
    mutating func isWorthwhile(after obstacles: [OperatorMessage], announce: () -> Void = {}) async throws -> Bool {
        // On a busy cluster, the first check alone may take the whole minute.
        let hasTime = time.uptime < end || (isFirst && obstacles.allSatisfy(\.isPassing))
        looks = obstacles == seen ? looks + 1 : 1
        seen = obstacles
        guard !obstacles.isEmpty, obstacles.allSatisfy(\.code.mayPass) else { return false }
        guard time.uptime < earliestEnd || (looks < Self.equalLooks && hasTime) else { return false }
        announce()
        try await time.sleep(for: Self.pause)
        return true
    }
}

extension ExitCode {
    /// Whether waiting may end this kind of failure; it does not fix a wrong input or an unexpected machine.
    fileprivate var mayPass: Bool { [.refused, .unreachable, .deadline, .stepFailed].contains(self) }
}

extension Planner {
    /// Plans again while only passing conditions refuse the plan.
    ///
    /// No operator would start an unattended run again, so it also waits for any other gate that may still open, and calls `tell` for
    /// each closed gate. `make` must read all facts again; `announce` gets the passing conditions before each wait for them.
    package static func patiently(
        time: any TimeSource,
        isUnattended: Bool = true,
        tell: (PlannedStage, PlannedGate) -> Void = { _, _ in },
        announce: ([OperatorMessage]) -> Void = { _ in },
        _ make: () async throws -> Plan
    ) async throws -> Plan {
        var again = SecondLook(time: time)
        while true {
            let plan = try await make()
            for stage in plan.stages where isUnattended {
                for gate in stage.require where gate.closed != nil { tell(stage, gate) }
            }
            let gates = plan.stages.flatMap(\.require)
            guard gates.allSatisfy({ $0.isFinal != true }) else { return plan }

            let closed = gates.compactMap(\.closed)
            if isUnattended, !closed.isEmpty {
                guard try await again.isWorthwhile(after: closed) else { return plan }
            } else {
                let passing = plan.passingConditions(includingTolerated: again.isFirst)
                guard try await again.isWorthwhile(after: passing, announce: { announce(passing) }) else { return plan }
            }
        }
    }
}

extension Plan {
    /// The obstacles, if all of them are passing.
    ///
    /// A blocked step that the run would tolerate is worth only one more plan, because a restore must not wait for a broken member.
    fileprivate func passingConditions(includingTolerated: Bool) -> [OperatorMessage] {
        let obstacles = obstacles
        guard obstacles.isEmpty else { return obstacles.allSatisfy(\.isPassing) ? obstacles : [] }
        guard includingTolerated else { return [] }
        return steps.compactMap { step in
            if case .blocked(let message) = step.decision, message.isPassing { message } else { nil }
        }
    }
}

/// Passes the facts of a step's decision on to its work.
final class DecidedFacts: Sendable {
    let cache = Mutex<FactCache?>(nil)
}

extension StepAttempt {
    /// The decision on facts read now, and the facts themselves; read again while a passing condition would stop the step.
    func decideAtItsTurn() async -> (decision: Decision, reader: RecordingFactReader) {
        let cluster = executor.plan.cluster
        var again = SecondLook(time: executor.time)
        while true {
            let cache = FactCache(cluster: cluster, connections: link, parallel: executor.parallel, time: executor.time)
            await cache.prefetch(typed.facts(on: target) + typed.sharedFacts(in: cluster))
            decided.cache.withLock { $0 = cache }
            let reader = RecordingFactReader(cluster: cluster, cache: cache, views: executor.services)
            let watch = TroubleWatch(reader)
            let decision = await watch.decision(of: typed, on: target)
            guard let obstacle = obstacle(in: decision, reader), watch.marking(obstacle).isPassing,
                executor.stop.requested == nil
            else { return (decision, reader) }

            // A wait that is cancelled leaves the step refused, with nothing sent.
            let hasWaited = try? await again.isWorthwhile(after: [watch.marking(obstacle)]) {
                executor.events(.progress(planned.id, host: planned.host, text: "checking again: \(obstacle.event)"))
            }
            guard hasWaited == true else { return (decision, reader) }
        }
    }

    /// Why the step could not start on these facts; nil if it could.
    private func obstacle(in decision: Decision, _ reader: RecordingFactReader) -> OperatorMessage? {
        switch decision {
        case .blocked(let message), .blockedUntil(_, let message): return message
        case .noop, .warning, .change, .unknown:
            let found = Set(reader.preconditions)
            let changed = planned.preconditions.first { !found.contains($0) }
            return changed.map { OperatorMessage(.refused, "\($0.fact) of \($0.host) differs from the plan") }
        }
    }
}
