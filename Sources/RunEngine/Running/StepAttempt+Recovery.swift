import ClusterModel
import Journal

extension StepAttempt {
    enum Recovery {
        /// Nothing more to do in this session: it is done, or the message says why not.
        case settled(OperatorMessage?)
        /// It was not done; a new attempt may begin.
        case again
    }

    /// Finds the outcome of an attempt that has none, in the way that the step's class allows.
    func recover(attempt: Int) async throws -> Recovery {
        switch planned.stepClass {
        case .read:
            try record(.notDone, "a read; it is simply done again", attempt: attempt)
            return .again
        case .idempotent, .manual: return try await probe(attempt: attempt)
        case .guarded: return try await attach(attempt: attempt)
        }
    }

    /// Reattaches to a guarded attempt, whose outcome is in its operation records on the host.
    ///
    /// If the host has no record, the same operation is sent again under the same id, so that it runs only once even if the first request
    /// is still on its way.
    private func attach(attempt: Int) async throws -> Recovery {
        let began = executor.time.uptime
        let operations = OperationLedger(attaches: true, acceptsOtherScripts: executor.isPlanOfAnotherBuild)
        do {
            let effect = try await effect(attempt: attempt, operations)
            executor.events(.recovered(planned.id, detail: "the host had kept its outcome"))
            return .settled(try await settle(.success(effect), attempt: attempt, operations, since: began))
        } catch is OperationNotBegun where executor.isAbandoning {
            try record(.notDone, "it had not started", attempt: attempt)
            return .again
        } catch is OperationNotBegun {
            executor.events(.recovered(planned.id, detail: "it had not started; sent again"))
            if let stale = await staleness() {
                try record(.refused, stale.message.event, attempt: attempt)
                return .settled(stale.message)
            }
            return .settled(try await perform(attempt: attempt, isIntended: true))
        } catch let failure as StepFailure {
            try Task.checkCancellation()
            if operations.isGone { return try await probe(attempt: attempt) }
            if !failure.outcomeIsUnknown, !operations.settled.isEmpty {
                return .settled(try await settle(.failure(failure), attempt: attempt, operations, since: began))
            }
            try record(.cannotTell, failure.message.event, attempt: attempt)
            return .settled(undecided(failure.message))
        }
    }

    private static func probe(_ step: some Step, _ context: StepContext) async throws -> Probe<JSONValue> {
        switch try await step.probe(context) {
        case .done(let output, let detail): .done(output: try JSONValue(encoding: output), detail: detail)
        case .notDone(let detail): .notDone(detail: detail)
        case .cannotTell(let detail): .cannotTell(detail: detail)
        }
    }

    /// Asks the step itself whether its effect is there.
    private func probe(attempt: Int) async throws -> Recovery {
        let finding: Probe<JSONValue>
        do {
            finding = try await Self.probe(typed, context(attempt: attempt, OperationLedger(attaches: true)))
        } catch {
            try Task.checkCancellation()
            let message = StepFailure(error, place: place).message
            if mayRepeat, !executor.isAbandoning {
                try record(.notDone, "repeated anyway; checking its outcome failed: \(message.event)", attempt: attempt)
                return .again
            }
            try record(.cannotTell, message.event, attempt: attempt)
            return .settled(undecided(message))
        }
        switch finding {
        case .done(let output, let detail):
            try record(.done, detail, attempt: attempt)
            let (recorded, stored) = try executor.outputs.recorded(output, of: planned.id, attempt: attempt)
            try executor.journal.append(
                .stepOutcome(
                    StepOutcome(
                        step: planned.id,
                        attempt: attempt,
                        result: .ok,
                        reattached: true,
                        output: recorded,
                        message: detail,
                        outputs: stored
                    )
                )
            )
            await removeRecords()
            return .settled(nil)
        case .notDone(let detail) where planned.stepClass == .manual:
            // Rollbook never repeats a manual step, however sure the probe is: an operator must decide.
            try record(.cannotTell, detail, attempt: attempt)
            return .settled(asking("it seems not done (\(detail)), and is never repeated automatically"))
        case .notDone(let detail):
            try record(.notDone, detail, attempt: attempt)
            return .again
        case .cannotTell(let detail):
            try record(.cannotTell, detail, attempt: attempt)
            return .settled(asking("it cannot be determined whether it was done: \(detail)"))
        }
    }

    private func record(_ finding: StepProbe.Finding, _ detail: String, attempt: Int) throws {
        try executor.journal.append(
            .stepProbe(StepProbe(step: planned.id, attempt: attempt, finding: finding, detail: detail))
        )
        executor.events(.recovered(planned.id, detail: detail))
    }

    private func asking(_ event: String) -> OperatorMessage {
        OperatorMessage(
            .outcomeUnknown,
            at: place,
            event,
            next: "rollbook resolve \(executor.run) \(planned.id.text) --as done|not-done --why TEXT"
        )
    }

    /// The reason why the outcome is still unknown, as a message that stops the run.
    private func undecided(_ message: OperatorMessage) -> OperatorMessage {
        guard message.code != .security else { return message }
        return OperatorMessage(
            .outcomeUnknown,
            at: message.place ?? place,
            "its outcome is still not known: \(message.event)",
            state: "It may have been done",
            next: message.next ?? executor.nextCommand(after: [])
        )
    }
}
