import ClusterModel
import RunEngine

/// What one look of a wait found.
enum Awaited<Value> {
    case done(Value)
    case notYet(Obstacle)

    static func notYet(_ text: String, next: String) -> Self { .notYet(Obstacle(text, next: next)) }
}

/// The one way for a step to wait: with a deadline, and showing why.
extension StepContext {
    /// Looks until it is done or `patience` is over, and returns the last look.
    ///
    /// For a step to which the deadline is no failure, or that tells of it in its own way. Others use `wait`.
    func watch<Value>(
        within patience: Duration,
        every pause: Duration = .seconds(1),
        _ look: () async throws -> Awaited<Value>
    ) async throws -> Awaited<Value> {
        let end = time.uptime + patience
        while true {
            let found = try await look()
            guard case .notYet(let obstacle) = found, time.uptime < end else { return found }
            progress(obstacle.text)
            try await time.sleep(for: pause)
        }
    }

    /// Gives something time to end, and goes on whether it has or not; `reason` says what is still there.
    func linger(upTo patience: Duration, while reason: () async throws -> String?) async throws {
        let _: Awaited<Void> = try await watch(within: patience) {
            try await reason().map { .notYet($0, next: "") } ?? .done(())
        }
    }

    /// Looks until it is done.
    ///
    /// - Throws: `deadline`, as "FAILURE after PATIENCE: OBSTACLE", with the obstacle's next step.
    func wait<Value>(
        within patience: Duration,
        every pause: Duration = .seconds(1),
        failure: String,
        _ look: () async throws -> Awaited<Value>
    ) async throws -> Value {
        switch try await watch(within: patience, every: pause, look) {
        case .done(let value): return value
        case .notYet(let obstacle):
            let event = "\(failure) after \(patience.brief): \(obstacle.text)"
            throw OperatorMessage(.deadline, event, next: obstacle.next)
        }
    }

    /// Asks until there is no problem; `next` helps with any of them.
    func wait(
        within patience: Duration,
        every pause: Duration = .seconds(1),
        failure: String,
        next: String,
        for problem: () async throws -> String?
    ) async throws {
        try await wait(within: patience, every: pause, failure: failure) {
            try await problem().map { .notYet($0, next: next) } ?? .done(())
        }
    }
}
