import ArgumentParser
import ClusterModel
import Journal
import RunEngine
import SystemPackage

/// `resolve RUN STEP --as done|not-done --why TEXT`: the operator states an outcome that neither host nor probe could determine.
struct ResolveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resolve",
        abstract: "State whether a step with an unknown outcome is done; recorded with your name and reason."
    )

    enum Answer: String, ExpressibleByArgument, CaseIterable, Sendable { case done, notDone = "not-done" }

    @Argument(help: "Run id.") var id: String
    @Argument(help: "Step id, as `rollbook show` lists it.") var step: String
    @Option(name: .customLong("as"), help: "What you found: done or not-done.") var answer: Answer
    @Option(help: "How you found out; kept in the journal.") var why: String
    @OptionGroup var state: StateOptions

    func validate() throws {
        guard why.contains(where: { !$0.isWhitespace }), why.utf8.count <= 4096 else {
            throw ValidationError("--why takes a reason of at most 4096 bytes")
        }
    }

    func run() async throws {
        let surroundings = try Surroundings.current()
        let directory = try StateDirectory.prepare(at: FilePath(surroundings.stateDirectory(state.stateDir)))
        let folder = try directory.run(named: id)
        let recorded = try JournalReader.verify(folder, witnesses: try directory.witnesses(of: folder.run))
        guard let begin = recorded.state.begin, let step = StepID(step), let known = recorded.state[step] else {
            throw OperatorMessage(
                .usage,
                at: step,
                "run \(folder.run) has no such step, or it was never started",
                next: "rollbook show \(folder.run)"
            )
        }
        guard known.needsProbe else {
            throw OperatorMessage(
                .refused,
                at: step.text,
                "its outcome is known: it is \(known.phase.rawValue)",
                state: "Nothing was recorded",
                next: "rollbook show \(folder.run)"
            )
        }
        // This command reads no inventory.
        let lock = ClusterLock(
            of: begin.cluster,
            in: directory,
            for: .init(name: "resolve", run: folder.run),
            timeout: BackupPolicy().lockTimeout,
            time: surroundings.time,
            announce: { Terminal.error($0.escapedOnOneLine) }
        )
        try await lock.take()
        defer { lock.release() }
        let (journal, _) = try JournalWriter.reopen(
            folder,
            purpose: .resolve,
            by: surroundings.operatorIdentity,
            clock: surroundings.clock,
            witnesses: try directory.witnesses(of: folder.run)
        )
        try journal.append(
            .stepResolved(
                StepResolved(
                    step: step,
                    attempt: known.attempt,
                    by: "\(surroundings.user)@\(surroundings.hostname)",
                    answer: answer == .done ? .done : .notDone,
                    why: why
                )
            )
        )
        Terminal.answer(
            "rollbook: \(step) of run \(folder.run) is recorded as \(answer.rawValue). Next: rollbook resume \(folder.run)"
                .escapedOnOneLine
        )
    }
}
