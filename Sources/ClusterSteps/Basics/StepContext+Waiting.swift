import ClusterModel
import RunEngine

/// The result of one poll during a wait.
enum Awaited<Value> {
    case done(Value)
    case notYet(Obstacle)

    static func notYet(_ text: String, next: String) -> Self { .notYet(Obstacle(text, next: next)) }
}

/// All steps wait through these functions, which have a timeout and show the reason for waiting.
extension StepContext {
    /// Polls until the result is `done` or the timeout expires, and returns the last result.
    ///
    /// For steps that do not fail on a timeout, or that report it in their own way. Other steps use `wait`.
    func watch<Value>(
        within timeout: Duration,
        every pause: Duration = .seconds(1),
        _ look: () async throws -> Awaited<Value>
    ) async throws -> Awaited<Value> {
        let end = time.uptime + timeout
        while true {
            let found = try await look()
            guard case .notYet(let obstacle) = found, time.uptime < end else { return found }
            progress(obstacle.text)
            try await time.sleep(for: pause)
        }
    }

    /// Waits for something to end, and continues after the timeout anyway; `reason` says what is still there.
    func linger(upTo timeout: Duration, while reason: () async throws -> String?) async throws {
        let _: Awaited<Void> = try await watch(within: timeout) {
            try await reason().map { .notYet($0, next: "") } ?? .done(())
        }
    }

    /// Polls until the result is `done`.
    ///
    /// - Throws: `deadline`, as "FAILURE after TIMEOUT: OBSTACLE", with the obstacle's next step.
    func wait<Value>(
        within timeout: Duration,
        every pause: Duration = .seconds(1),
        failure: String,
        then continuation: Continuation? = nil,
        _ look: () async throws -> Awaited<Value>
    ) async throws -> Value {
        switch try await watch(within: timeout, every: pause, look) {
        case .done(let value): return value
        case .notYet(let obstacle):
            let event = "\(failure) after \(timeout.brief): \(obstacle.text)"
            throw OperatorMessage(.deadline, event, next: obstacle.next.isEmpty ? nil : obstacle.next).continued(
                by: continuation
            )
        }
    }

    /// Polls until there is no problem; `next` is the advice for any problem.
    func wait(
        within timeout: Duration,
        every pause: Duration = .seconds(1),
        failure: String,
        next: String,
        then continuation: Continuation? = nil,
        for problem: () async throws -> String?
    ) async throws {
        try await wait(within: timeout, every: pause, failure: failure, then: continuation) {
            try await problem().map { .notYet($0, next: next) } ?? .done(())
        }
    }
}
