import Synchronization

/// Keeps the lanes of a stage from going on, once more hosts failed than may.
final class FailureBudget: Sendable {
    /// What may still be done.
    enum Hold: Int, Comparable, Sendable {
        case nothing
        /// No host begins; one that was started is brought to its end.
        case newHosts
        case everything

        static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    private struct Core {
        var left: Int
        var hold = Hold.nothing
    }

    private let state: Mutex<Core>

    /// `budget` is how many hosts may fail while the others go on.
    init(budget: Int?) { state = Mutex(Core(left: budget ?? 0)) }

    /// Counts a host that failed; `least` is held from now on, whatever the budget is.
    func countFailure(_ least: Hold) {
        state.withLock { core in
            core.left -= 1
            core.hold = max(core.hold, least, core.left < 0 ? .newHosts : .nothing)
        }
    }

    var hold: Hold { state.withLock { $0.hold } }
    var isExhausted: Bool { hold > .nothing }
}
