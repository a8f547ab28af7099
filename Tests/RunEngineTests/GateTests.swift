import ClusterModel
import Journal
import RunEngine
import Synchronization
import TestSupport
import Testing

@Suite("Gates")
struct GateTests {
    private let trial = EngineTrial(.sample(masters: 2, workers: 1))

    private func setReady(_ value: String) {
        for host in ["master1", "master2"] { trial.hosts[host].values["ready"] = value }
    }

    private func verdicts(_ journal: InMemoryJournal) -> [Bool] {
        journal.records.compactMap { if case .stageGate(let gate) = $0.event { gate.passed } else { nil } }
    }

    private var runbook: Runbook {
        .toy([
            .toy(on: "masters", pace: .serial([.count(1)]), gates: [.gate("ready", "yes")], [.add("k", "e")]),
            .toy(on: "workers", [.add("k", "e")]),
        ])
    }

    @Test("a gate opens after three good reads in a row, two seconds apart")
    func threeReads() async throws {
        setReady("yes")
        let finished = try await Finished(trial, runbook)
        #expect(finished.ending.exitCode == .done)
        #expect(verdicts(finished.journal) == [true, true, true, true, true, true])
        #expect(trial.time.elapsed == .seconds(8))
    }

    @Test("a gate is told which hosts its batch were, and the journal which gate it was")
    func batch() async throws {
        setReady("yes")
        let finished = try await Finished(trial, runbook)
        let gates = finished.journal.records.compactMap { record -> StageGate? in
            if case .stageGate(let gate) = record.event { gate } else { nil }
        }
        #expect(gates.map(\.detail).filter { $0 == "ready is yes after master1" }.count == 3)
        #expect(gates.map(\.detail).filter { $0 == "ready is yes after master2" }.count == 3)
        #expect(gates.allSatisfy { $0.gate == "toy.is" })
    }

    @Test("one bad read begins the count again")
    func flapping() async throws {
        setReady("yes")
        trial.time.at(.seconds(4)) { trial.hosts["master2"].values["ready"] = "no" }
        trial.time.at(.seconds(6)) { trial.hosts["master2"].values["ready"] = "yes" }
        let plan = try await trial.plan(runbook)
        let journal = try trial.journal(for: plan)
        // Two good reads at 0 s and 2 s, a bad one at 4 s, three good ones until 10 s; then the second batch.
        #expect(try await trial.execute(plan, on: journal).exitCode == .done)
        #expect(verdicts(journal).prefix(6) == [true, true, false, true, true, true])
    }

    @Test("the next batch does not begin while the gate is closed")
    func closedMeanwhile() async throws {
        setReady("no")
        let began = Mutex<Duration?>(nil)
        trial.hosts.watch { [time = trial.time] call in
            if call.host.text == "master2", call.isChanging { began.withLock { $0 = time.elapsed } }
        }
        trial.time.at(.seconds(120)) { [trial] in
            for host in ["master1", "master2"] { trial.hosts[host].values["ready"] = "yes" }
        }
        let finished = try await Finished(trial, runbook)
        #expect(finished.ending.exitCode == .done)
        #expect(began.withLock { $0 } == .seconds(124))
    }

    @Test("a gate that stays closed is abandoned after ten minutes with 14, and says what it waits for")
    func deadline() async throws {
        setReady("no")
        let finished = try await Finished(trial, runbook)
        #expect(finished.ending.result == .held)
        #expect(finished.ending.exitCode == .deadline)
        #expect(finished.ending.problems.map(\.event) == ["still waits: ready of master1 is no"])
        #expect(trial.time.elapsed == .seconds(600))
        #expect(trial.hosts["master2"].effects.isEmpty)
    }

    @Test("a gate that no waiting opens is waited for nowhere: not after a batch, not before a stage, not by a plan")
    func final() async throws {
        setReady("never")
        let finished = try await Finished(trial, runbook)
        #expect(finished.ending.exitCode == .refused)
        #expect(finished.ending.problems.map(\.event) == ["ready of master1 is never"])
        #expect(trial.time.elapsed == .zero)

        let required = Runbook.toy([.toy(on: "workers", require: [.gate("ready", "yes")], [.add("k", "f")])])
        var plans = 0
        let plan = try await Planner.patiently(time: trial.time) {
            plans += 1
            return try await trial.plan(required)
        }
        #expect(plans == 1 && plan.stages[0].require[0].isFinal == true)
        setReady("yes")
        let open = try await trial.plan(required)
        setReady("never")
        #expect(try await trial.execute(open, on: try trial.journal(for: open)).exitCode == .refused)
        #expect(trial.time.elapsed == .zero)
    }

    @Test("a required gate that is closed now refuses the stage, whatever the plan saw")
    func requirement() async throws {
        setReady("yes")
        let finished = try await Finished(
            trial,
            .toy([
                .toy(on: "workers", [.add("k", "e")]),
                .toy(on: "masters", require: [.gate("ready", "yes")], [.add("k", "e")]),
            ])
        ) { setReady("no") }
        #expect(finished.ending.exitCode == .refused)
        #expect(finished.phase("1.worker1.toy.add") == .ok)
        #expect(finished.phase("2.master1.toy.add") == nil)
    }

    @Test(
        "gates of a stage without steps are asked when the run begins, and not again once something after it has begun"
    )
    func stageOfGates() async throws {
        setReady("yes")
        let runbook = Runbook.toy([
            .toy("Ready", on: "controller", require: [.gate("ready", "yes")], []),
            .toy("Work", on: "workers", [.add("k", "e"), .add("k", "f")]),
        ])
        let plan = try await trial.plan(runbook)
        let journal = try trial.journal(for: plan)
        setReady("no")
        #expect(try await trial.execute(plan, on: journal).exitCode == .refused)
        #expect(trial.hosts["worker1"].effects.isEmpty)
        setReady("yes")
        // Its verdict, an intent and an outcome; then the process dies.
        let again = try trial.resumed(journal, of: plan)
        let dying = CrashingJournal(again, crashAfter: 3)
        await #expect(throws: JournalError.self) { try await trial.execute(plan, on: dying) }
        setReady("no")
        #expect(try await trial.execute(plan, on: try trial.resumed(again, of: plan)).exitCode == .done)
        #expect(trial.hosts["worker1"].effects == ["add k+e", "add k+f"])
    }

    @Test("a required gate that is closed for a moment costs a moment, for the run and for the plan before it")
    func momentary() async throws {
        let runbook = Runbook.toy([.toy(on: "masters", require: [.gate("ready", "yes")], [.add("k", "e")])])
        setReady("no")
        trial.time.at(.seconds(12)) { setReady("yes") }
        var told: [String] = []
        let plan = try await Planner.patiently(time: trial.time, tell: { told.append($1.kind) }) {
            try await trial.plan(runbook)
        }
        #expect(plan.obstacles.isEmpty && trial.time.elapsed == .seconds(15) && told == ["toy.is", "toy.is", "toy.is"])
        setReady("no")
        trial.time.at(.seconds(30)) { setReady("yes") }
        let journal = try trial.journal(for: plan)
        #expect(try await trial.execute(plan, on: journal).exitCode == .done)
        #expect(verdicts(journal) == [false, false, false, true])
    }

    @Test("one that stays closed is believed after half a minute; one that changes its reason, after a minute")
    func believed() async throws {
        let runbook = Runbook.toy([.toy(on: "masters", require: [.gate("ready", "yes")], [.add("k", "e")])])
        setReady("no")
        let plan = try await Planner.patiently(time: trial.time) { try await trial.plan(runbook) }
        #expect(plan.obstacles.count == 1 && trial.time.elapsed == .seconds(30))
        for second in 31...120 { trial.time.at(.seconds(second)) { setReady("no, \(second)") } }
        _ = try await Planner.patiently(time: trial.time) { try await trial.plan(runbook) }
        #expect(trial.time.elapsed == .seconds(90))
    }

    @Test(
        "a resume gives the host of an interrupted change ten minutes to return",
        arguments: [(300, ExitCode.done), (700, .outcomeUnknown)]
    )
    func requirementAfterCrash(seconds: Int, code: ExitCode) async throws {
        setReady("yes")
        let plan = try await trial.plan(.toy([.toy(on: "master1", require: [.gate("ready", "yes")], [.add("k", "e")])]))
        let journal = try trial.journal(for: plan)
        // The process dies after the verdict and the intent.
        await #expect(throws: JournalError.self) {
            try await trial.execute(plan, on: CrashingJournal(journal, crashAfter: 2))
        }
        setReady("no")
        trial.time.at(.seconds(seconds)) { setReady("yes") }
        #expect(try await trial.execute(plan, on: try trial.resumed(journal, of: plan)).exitCode == code)
        #expect(trial.time.elapsed == .seconds(min(seconds, 600)))
    }

    @Test("a stop request does not wait for a gate")
    func stopWhileWaiting() async throws {
        setReady("no")
        trial.time.at(.seconds(30)) { [stop = trial.stop] in stop.stop(.terminate) }
        let finished = try await Finished(trial, runbook)
        #expect(finished.ending.exitCode == .terminated)
        #expect(trial.time.elapsed == .seconds(30))
    }

    @Test("after a crash between a stage's last outcome and its gate, resume waits for that gate first")
    func gateAfterCrash() async throws {
        setReady("yes")
        let single = Runbook.toy([
            .toy(on: "masters", gates: [.gate("ready", "yes")], [.add("k", "e")]),
            .toy(on: "workers", [.add("k", "e")]),
        ])
        let plan = try await trial.plan(single)
        let journal = try trial.journal(for: plan)
        // Two intents and two outcomes; then the process dies.
        let dying = CrashingJournal(journal, crashAfter: 4)
        await #expect(throws: JournalError.self) { try await trial.execute(plan, on: dying) }
        setReady("no")
        let again = try trial.resumed(journal, of: plan)
        #expect(try await trial.execute(plan, on: again).exitCode == .deadline)
        #expect(trial.hosts["worker1"].effects.isEmpty)
        setReady("yes")
        let third = try trial.resumed(again, of: plan)
        #expect(try await trial.execute(plan, on: third).exitCode == .done)
        #expect(trial.hosts["worker1"].effects == ["add k+e"])
    }

    @Test("a gate is not fooled by another machine at a host's address")
    func wrongMachine() async throws {
        setReady("yes")
        let plan = try await trial.plan(runbook)
        trial.hosts.watch { [trial] call in
            if case .remove = call.kind, call.host.text == "master1" { trial.hosts["master2"].machineID = "another" }
        }
        let ending = try await trial.execute(plan, on: try trial.journal(for: plan))
        #expect(ending.exitCode == .security)
        #expect(trial.hosts["master2"].effects.isEmpty)
    }
}
