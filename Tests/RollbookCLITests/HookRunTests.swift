import ClusterModel
import ClusterSteps
import Foundation
import Journal
import RemoteShell
import RunEngine
import SystemPackage
import TestSupport
import Testing

@testable import RollbookCLI

/// One worker's turn with a hook; the host and the admin machine are this machine's shell, with their records in a folder.
private final class HookTrial: HostConnections {
    let folder = FileManager.default.temporaryDirectory.appending(path: "rollbook-hooks-\(UUID().uuidString)").path
    let trial: EngineTrial

    /// Each command first writes its name into the log, and then runs the given text.
    init(on place: HostHook.Place, waitFor: String = "", before: String = "", after: String = "") throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try "0123456789abcdef0123456789abcdef\n".write(toFile: folder + "/id", atomically: true, encoding: .utf8)
        let start = "cd '\(folder)'\n"
        func command(_ name: String, _ text: String) -> HostHook.Command {
            HostHook.Command(run: "\(start)echo \(name) >>log\n\(text)", on: place, timeout: .seconds(5))
        }
        var cluster = Cluster.sample(masters: 0, workers: 1, loadBalancers: 0)
        var hook = HostHook(name: "own", hosts: cluster.hosts.map(\.name))
        hook.waitFor = command("wait", waitFor)
        hook.before = command("before", before)
        hook.after = command("after", after)
        cluster.hooks = [hook]
        trial = EngineTrial(cluster, registry: .shipped)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    var log: [String] {
        ((try? String(contentsOfFile: folder + "/log", encoding: .utf8)) ?? "").split(separator: "\n").map(String.init)
    }

    var changes: [String] { log.filter { $0 != "wait" } }

    func connection(to host: ClusterModel.Host) async throws(TransportError) -> any HostConnection {
        let moved = [("/etc/machine-id", folder + "/id"), (" /etc/systemd/", " \(folder)/systemd/")]
        return FramedConnection(
            LocalTransport(host: host.name, folder: folder + "/host", replacing: moved),
            become: .no
        )
    }

    func drop(_ host: HostName) async {}

    /// The hook's steps around one that reads, and exits with `code`.
    func plan(workEndingWith code: Int = 0, onFailure: RunbookStage.FailurePolicy = .hold) async throws -> Plan {
        let place = ClusterModel.SourceLocation(file: "own.yaml", line: 1, column: 1)
        let work: [String: JSONValue] = ["script": .string("exit \(code)"), "changes": .bool(false)]
        let calls = ["hook.wait", "hook.before", "shell.run", "hook.after"].map {
            StepCall(kind: $0, parameters: $0 == "shell.run" ? work : [:], location: place)
        }
        let facts = FactCache(cluster: trial.cluster, connections: self, parallel: 1, time: trial.time)
        let planner = Planner(cluster: trial.cluster, registry: .shipped, facts: facts, views: StepServices()) {
            throw StepFault("no runbook \($0)")
        }
        return try await planner.plan(
            Planner.Request(
                runbook: .toy([.toy(on: "workers", onFailure: onFailure, calls)]),
                inputs: [:],
                bindings: PlanBindings(inventory: "sha256:i", runbook: "sha256:r", knownHosts: "sha256:k"),
                program: "rollbook test",
                moment: trial.time.now
            )
        )
    }

    func executor(_ plan: Plan, _ journal: any RunJournal, earlier: [JournalRecord] = []) -> Executor {
        var services = StepServices()
        let shell = LocalShell(folder: RunFolder(path: FilePath(folder), run: trial.run), environment: ["OWN": "kept"])
        services.add(shell as any AdminMachine)
        return Executor(
            plan: plan,
            planID: ContentHash(of: Array(plan.runbook.utf8)),
            run: trial.run,
            registry: .shipped,
            connections: self,
            journal: journal,
            outputs: trial.outputs,
            services: services,
            time: trial.time,
            stop: trial.stop,
            parallel: 1,
            earlier: earlier,
            events: { _ in }
        )
    }

    /// The executor of a later process, which continues `journal`.
    func reopen(_ plan: Plan, _ journal: inout InMemoryJournal, dyingAfter records: Int? = nil) throws -> Executor {
        journal = try trial.resumed(journal, of: plan)
        return executor(plan, CrashingJournal(journal, crashAfter: records), earlier: journal.records)
    }

    /// Runs a plan until it ends, or until its process dies after so many records.
    func start(_ plan: Plan, dyingAfter records: Int? = nil) async throws -> (Executor.Ending?, InMemoryJournal) {
        let journal = try trial.journal(for: plan)
        return (try? await executor(plan, CrashingJournal(journal, crashAfter: records)).execute(), journal)
    }
}

@Suite("Hooks in a real shell")
struct HookRunTests {
    /// Each of the four steps has an intent and an outcome.
    private static let records = 1...8

    @Test("wherever the process dies, resume runs each command once", arguments: HostHook.Place.allCases, records)
    func resumed(place: HostHook.Place, records: Int) async throws {
        let hooks = try HookTrial(on: place)
        let plan = try await hooks.plan()
        var (ending, journal) = try await hooks.start(plan, dyingAfter: records)
        #expect(ending == nil)
        ending = try await hooks.reopen(plan, &journal).execute()
        #expect(ending?.exitCode == .done && hooks.changes == ["before", "after"], "\(hooks.log)")
        // Until the intent of `before`, the condition's result does not count for a later session.
        #expect(hooks.log.count { $0 == "wait" } == (records <= 2 ? 2 : 1))
    }

    @Test(
        "wherever the process dies, abandon runs 'after' once if 'before' ran",
        arguments: HostHook.Place.allCases,
        records
    )
    func abandoned(place: HostHook.Place, records: Int) async throws {
        let hooks = try HookTrial(on: place)
        let plan = try await hooks.plan()
        var (ending, journal) = try await hooks.start(plan, dyingAfter: records)
        ending = try await hooks.reopen(plan, &journal).abandon()
        #expect(ending?.result == .abandoned && ending?.exitCode == .done)
        #expect(hooks.changes == (records <= 2 ? [] : ["before", "after"]))
    }

    @Test(
        "a 'before' that fails halfway is not repeated, and gets one 'after' from an interrupted abandon",
        arguments: 1...3
    )
    func halfway(records: Int) async throws {
        let hooks = try HookTrial(on: .controller, before: "echo broken >&2; false; echo rest >>log")
        let plan = try await hooks.plan()
        var (ending, journal) = try await hooks.start(plan)
        #expect(ending?.problems.first?.event == "the command of hook own on the admin machine ended with 1: broken")
        #expect(try await hooks.reopen(plan, &journal).execute().exitCode == .stepFailed)
        let dying = try hooks.reopen(plan, &journal, dyingAfter: records)
        await #expect(throws: JournalError.self) { try await dying.abandon() }
        #expect(journal.state.steps.keys.contains { $0.text.hasPrefix("undo.") })
        ending = try await hooks.reopen(plan, &journal).abandon()
        #expect(ending?.exitCode == .done && hooks.changes == ["before", "after"])
    }

    @Test("an 'after' that fails does not keep the run from being abandoned")
    func failingAfter() async throws {
        let hooks = try HookTrial(on: .host, after: "exit 3")
        let plan = try await hooks.plan(workEndingWith: 1)
        var (ending, journal) = try await hooks.start(plan)
        ending = try await hooks.reopen(plan, &journal).abandon()
        #expect(ending?.result == .abandoned && ending?.exitCode == .partial)
        #expect(ending?.problems.map(\.place) == ["worker1/hook.after"])
    }

    @Test("a 'before' that always fails is skipped by the name that its message gives")
    func skipped() async throws {
        let hooks = try HookTrial(on: .host, before: "exit 3")
        let plan = try await hooks.plan()
        var (ending, journal) = try await hooks.start(plan)
        #expect(ending?.problems.first?.next?.hasSuffix("--ignore hook/own/before") == true)
        journal = try hooks.trial.resumed(journal, of: plan)
        try journal.note(HealthHistory.note(ignoring: ["hook/own/before"]))
        var executor = hooks.executor(plan, journal, earlier: journal.records)
        executor.retry = Set(plan.steps.filter { $0.kind == "hook.before" }.map(\.id))
        ending = try await executor.execute()
        #expect(ending?.exitCode == .done && hooks.changes == ["before", "after"])
    }

    @Test("a stage that allows failures leaves the run held while an 'after' is missing")
    func toleratedFailure() async throws {
        let hooks = try HookTrial(on: .controller)
        let plan = try await hooks.plan(workEndingWith: 1, onFailure: .continue)
        var (ending, journal) = try await hooks.start(plan)
        #expect(ending?.result == .held && hooks.changes == ["before"])
        ending = try await hooks.reopen(plan, &journal).abandon()
        #expect(ending?.result == .abandoned && hooks.changes == ["before", "after"])
    }

    @Test("an outcome that the admin machine has lost stays unknown")
    func lost() async throws {
        let hooks = try HookTrial(
            on: .controller,
            before: #"read -r pid ticks <"$ROLLBOOK_OPERATION/run/pid"; kill -KILL "$pid""#
        )
        let plan = try await hooks.plan()
        var (ending, journal) = try await hooks.start(plan)
        #expect(ending?.exitCode == .outcomeUnknown)
        ending = try await hooks.reopen(plan, &journal).abandon()
        #expect(ending?.problems.first?.next?.hasPrefix("rollbook resolve") == true && hooks.changes == ["before"])
        #expect(ending?.problems.last?.event.hasSuffix("hook.after has not run yet") == true)
    }

    @Test("a command gets its variables, and is stopped at its timeout")
    func variablesAndTimeout() async throws {
        let names = ["HOST", "ADDRESS", "ROLES", "DUTIES", "RUNBOOK", "RUN"].map { "${ROLLBOOK_\($0)}" }
        let hooks = try HookTrial(on: .controller, before: "echo $OWN \(names.joined(separator: " ")) >>log; sleep 60")
        let (ending, _) = try await hooks.start(try await hooks.plan())
        #expect(ending?.exitCode == .deadline)
        #expect(hooks.changes == ["before", "kept worker1 10.0.2.1 worker pods toy \(hooks.trial.run)"])
    }

    @Test("a condition that does not hold keeps the host in service, until the operator ignores it")
    func condition() async throws {
        let hooks = try HookTrial(on: .controller, waitFor: "echo rebuilding >&2; exit 1")
        let plan = try await hooks.plan()
        var (ending, journal) = try await hooks.start(plan)
        let problem = try #require(ending?.problems.first)
        #expect(problem.code == .deadline && problem.event.hasSuffix("rebuilding") && hooks.changes == [])
        #expect(problem.next?.hasSuffix("--ignore hook/own") == true && IgnoredNames.flaw(of: "hook/own") == nil)
        journal = try hooks.trial.resumed(journal, of: plan)
        try journal.note(HealthHistory.note(ignoring: ["hook/own"]))
        ending = try await hooks.executor(plan, journal, earlier: journal.records).execute()
        #expect(ending?.exitCode == .done && hooks.changes == ["before", "after"])
    }
}
