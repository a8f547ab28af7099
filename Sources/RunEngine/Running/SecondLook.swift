package import ClusterModel

/// What stands in the way of a beginning is looked at again, before anything is refused for it.
///
/// An election, a restart and a time-out pass by themselves, and a night's backup that is refused for one of them is lost. What is still
/// the same after half a minute, or not over after a minute, does not pass.
struct SecondLook: Sendable {
    private static let pause = Duration.seconds(5)
    private static let patience = Duration.seconds(60)
    private static let equalLooks = 7

    private let time: any TimeSource
    private let end: Duration
    private var seen: [OperatorMessage] = []
    private var looks = 0

    init(time: any TimeSource) {
        self.time = time
        end = time.uptime + Self.patience
    }

    /// Waits until it is time for another look; false when these obstacles are to be believed, or there are none.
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
    /// Whether time alone may end it; a wrong input and a doubtful machine stay what they are.
    fileprivate var mayPass: Bool { [.refused, .unreachable, .deadline, .stepFailed].contains(self) }
}

extension Planner {
    /// Plans again while a gate is closed that must be open now: for runs that nobody is there to begin again.
    ///
    /// `make` must read all facts again; `tell` hears of each gate that is looked at again.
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
