package import ClusterModel

/// Checks an obstacle to a start again, before the run is refused because of it.
///
/// An election, a restart and a timeout pass without help, and a nightly backup that is refused for one of them is lost. An obstacle counts
/// as permanent if it is unchanged after half a minute, or not gone after a minute.
struct SecondLook: Sendable {
    private static let pause = Duration.seconds(5)
    private static let timeout = Duration.seconds(60)
    private static let equalLooks = 7

    private let time: any TimeSource
    private let end: Duration
    private var seen: [OperatorMessage] = []
    private var looks = 0

    init(time: any TimeSource) {
        self.time = time
        end = time.uptime + Self.timeout
    }

    /// Waits until the next check is due; false if these obstacles count as permanent, or there are none.
    mutating func isWorthwhile(after obstacles: [OperatorMessage]) async throws -> Bool {
        looks = obstacles == seen ? looks + 1 : 1
        seen = obstacles
        guard !obstacles.isEmpty, obstacles.allSatisfy(\.code.mayPass), looks < Self.equalLooks, time.uptime < end
        else { return false }
        try await time.sleep(for: Self.pause)
        return true
    }
}

extension ExitCode {
    /// Whether waiting may end this kind of failure; it does not fix a wrong input or an unexpected machine.
    fileprivate var mayPass: Bool { [.refused, .unreachable, .deadline, .stepFailed].contains(self) }
}

extension Planner {
    /// Plans again while a required gate is closed, for unattended runs that no operator would start again.
    ///
    /// `make` must read all facts again; `tell` is called for each closed gate.
    package static func patiently(
        time: any TimeSource,
        tell: (PlannedStage, PlannedGate) -> Void = { _, _ in },
        _ make: () async throws -> Plan
    ) async throws -> Plan {
        var again = SecondLook(time: time)
        while true {
            let plan = try await make()
            for stage in plan.stages {
                for gate in stage.require where gate.closed != nil { tell(stage, gate) }
            }
            let closed = plan.stages.flatMap(\.require).compactMap(\.closed)
            guard plan.stages.flatMap(\.require).allSatisfy({ $0.isFinal != true }) else { return plan }
            guard try await again.isWorthwhile(after: closed) else { return plan }
        }
    }
}
