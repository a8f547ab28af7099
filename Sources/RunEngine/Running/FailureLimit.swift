import Synchronization

/// Stops the lanes of a stage once more hosts have failed than are allowed to.
final class FailureLimit: Sendable {
    /// What must not continue.
    enum Hold: Int, Comparable, Sendable {
        case nothing
        /// No new host starts; a host that has started finishes its steps.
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

    /// Counts a failed host; at least `least` is stopped from now on, however many failures are allowed.
    func countFailure(_ least: Hold) {
        state.withLock { core in
            core.left -= 1
            core.hold = max(core.hold, least, core.left < 0 ? .newHosts : .nothing)
        }
    }

    var hold: Hold { state.withLock { $0.hold } }
    var isExhausted: Bool { hold > .nothing }
}
