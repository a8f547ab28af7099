import ClusterModel
import Journal

extension Executor {
    /// Runs the stages that have something left to do, in the order of the plan.
    func continueRun() async throws -> Ending {
        var problems: [OperatorMessage] = []
        var watch = HealthWatch(self)
        /// A stage that an earlier session finished, but perhaps without having seen its gates open.
        var unproven: PlannedStage?
        var next = 0
        for (index, stage) in plan.stages.enumerated() where index >= next {
            guard hasWork(stage: index) else {
                if !lanes[index].isEmpty { unproven = stage }
                continue
            }
            if stop.requested != nil { return try await end(problems, isHeld: true) }
            if let finished = unproven,
                let closed = try await obstacle(after: finished.batches.flatMap(\.self), of: finished, &watch)
            {
                return try await end(problems + [closed], isHeld: true)
            }
            unproven = nil
            next = plan.stages[(index + 1)...].firstIndex { $0.withPrevious != true } ?? plan.stages.count
            let together = (index..<next).filter(hasWork)
            let (found, isHeld) =
                if together.count > 1 { try await run(together: together) } else { try await run(stage, index, &watch) }
            problems += found
            if isHeld { return try await end(problems, isHeld: true) }
        }
        if let finished = unproven,
            let closed = try await obstacle(after: finished.batches.flatMap(\.self), of: finished, &watch)
        {
            return try await end(problems + [closed], isHeld: true)
        }
        if let worse = try await watch.compareAtEnd() { problems.append(worse) }
        // A run that has ended can be neither resumed nor abandoned, so nothing would run a step that is still owed.
        return try await end(problems, isHeld: !unfinishedClosings.isEmpty)
    }

    /// Whether something of a stage is left to do.
    ///
    /// A stage without steps exists for its gates, which are checked before any later stage starts.
    private func hasWork(stage index: Int) -> Bool {
        let state = journal.state
        guard lanes[index].isEmpty else {
            return lanes[index].values.contains { $0.contains { !(state[$0.id]?.isSatisfied ?? false) } }
        }
        let stage = plan.stages[index]
        guard !stage.batches.isEmpty, !(stage.require + stage.gates).isEmpty else { return false }
        return !plan.steps.contains { $0.stage > index && state[$0.id] != nil }
    }

    private func announce(stage index: Int) {
        let stage = plan.stages[index]
        events(.stageBegan(index: index, name: stage.name, hosts: stage.batches.reduce(0) { $0 + $1.count }))
    }

    /// These stages have no gates and change no host.
    ///
    /// What holds one of them, such as a changed host key, holds all.
    private func run(together indices: [Int]) async throws -> (problems: [OperatorMessage], isHeld: Bool) {
        let budget = FailureLimit(budget: nil)
        var problems: [Int: [OperatorMessage]] = [:]
        for index in indices { announce(stage: index) }
        try await withThrowingTaskGroup(of: (Int, [OperatorMessage]).self) { group in
            for index in indices {
                let stage = plan.stages[index]
                group.addTask {
                    let failures = try await run(stage.batches.flatMap(\.self), ofStage: index, stage, budget)
                    return (index, failures.map { tolerated($0, stage) })
                }
            }
            for try await (index, found) in group { problems[index] = found }
        }
        return (indices.flatMap { problems[$0] ?? [] }, stop.requested != nil || budget.isExhausted)
    }

    private func run(
        _ stage: PlannedStage,
        _ index: Int,
        _ watch: inout HealthWatch
    ) async throws -> (problems: [OperatorMessage], isHeld: Bool) {
        announce(stage: index)
        if let closed = try await closedRequirement(of: stage, at: index) { return ([closed], true) }
        var problems: [OperatorMessage] = []
        let budget = FailureLimit(budget: stage.maxFailures)
        /// Hosts of batches that had nothing left to do: one check of the gates covers all of them.
        var unproven: [HostName] = []
        for (number, batch) in stage.batches.enumerated() {
            if stop.requested != nil { return (problems, true) }
            let isChanging = isChanging(batch, ofStage: index)
            if isChanging {
                if !unproven.isEmpty, let closed = try await obstacle(after: unproven, of: stage, &watch) {
                    return (problems + [closed], true)
                }
                unproven = []
                // Stages that compare nothing may have made changes since the last comparison.
                if watch.isDue(in: stage), let worse = try await watch.compare(in: stage) {
                    return (problems + [worse], true)
                }
                if let unread = try await watch.prepare(for: Turn(stage: index, batch: number)) {
                    return (problems + [unread], true)
                }
            }
            let failures = try await run(batch, ofStage: index, stage, budget)
            problems += failures.map { tolerated($0, stage) }
            if stop.requested != nil || budget.isExhausted { return (problems, true) }
            guard isChanging else {
                unproven += batch
                continue
            }
            watch.note(batch, ofStage: index)
            if let closed = try await obstacle(after: batch, of: stage, &watch) { return (problems + [closed], true) }
        }
        if !unproven.isEmpty, let closed = try await obstacle(after: unproven, of: stage, &watch) {
            return (problems + [closed], true)
        }
        return (problems, false)
    }

    /// Whether a batch has a step that is not satisfied yet and that may change something.
    private func isChanging(_ batch: [HostName], ofStage index: Int) -> Bool {
        let state = journal.state
        return batch.contains { host in
            steps(ofStage: index, on: host).contains {
                !$0.decision.isNothingToDo && !(state[$0.id]?.isSatisfied ?? false)
            }
        }
    }

    private func run(
        _ batch: [HostName],
        ofStage index: Int,
        _ stage: PlannedStage,
        _ budget: FailureLimit
    ) async throws -> [OperatorMessage] {
        let limit = stage.parallel > 0 ? min(stage.parallel, parallel) : parallel
        var byHost: [HostName: OperatorMessage] = [:]
        try await withThrowingTaskGroup(of: (HostName, OperatorMessage?).self) { group in
            var waiting = batch.makeIterator()
            func startNext() {
                guard let host = waiting.next() else { return }
                group.addTask {
                    let failure = try await StepLane(executor: self, host: host, stage: index, budget: budget).run()
                    if let failure, holds(failure, stage) { budget.countFailure(leastHold(after: failure)) }
                    return (host, failure)
                }
            }
            for _ in 0..<limit { startNext() }
            while let (host, failure) = try await group.next() {
                byHost[host] = failure
                startNext()
            }
        }
        return batch.compactMap { byHost[$0] }
    }

    /// Whether nothing new may begin after this failure, or too many like it.
    private func holds(_ failure: OperatorMessage, _ stage: PlannedStage) -> Bool {
        stage.onFailure == .hold || leastHold(after: failure) > .nothing
    }

    /// What must stop after this failure, whatever `onFailure` and `maxFailures` say.
    private func leastHold(after failure: OperatorMessage) -> FailureLimit.Hold {
        switch failure.code {
        case .security, .locked: .everything
        case .outcomeUnknown: .newHosts
        default: .nothing
        }
    }

    /// In a stage that continues after failures, ordinary failures count as "partial"; those that need an operator keep their code.
    private func tolerated(_ message: OperatorMessage, _ stage: PlannedStage) -> OperatorMessage {
        guard stage.onFailure == .continue || stage.maxFailures != nil else { return message }
        switch message.code {
        case .outcomeUnknown, .integrity, .security, .storage, .locked, .fault: return message
        default: return message.with(code: .partial)
        }
    }
}
