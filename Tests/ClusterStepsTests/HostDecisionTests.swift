import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Clocks, groups and verdicts of drills")
struct HostDecisionTests {
    @Test(
        "a wrong clock is set, unless it is synchronised or a container's",
        arguments: [
            (30, "no", "", "agrees"), (-90000, "no", "", "behind this machine\\'s: set it"),
            (900, "yes", "", "is synchronised"), (900, "no", "lxc", "this container"),
        ]
    )
    func clock(ahead: Int, synchronised: String, container: String, expected: String) async throws {
        let trial = EngineTrial(.sample(), registry: .shipped)
        let text =
            "[synchronised]\n\(synchronised)\n[units]\n[container]\n\(container)\n[ticks]\n100\n[clock]\n\(Int(trial.time.now.seconds) + ahead) 50.00 5000\n[end]\n"
        trial.hosts["master1"].answers[HostClock().command] = CommandResult(text: text)
        var views = StepServices()
        views.add(trial.time as any TimeSource)
        let plan = try await trial.plan(
            .toy([.toy(on: "master1", [ShellTrial.call(SetClock.kind, [:])])]),
            views: views
        )
        #expect("\(plan.steps[0].decision)".contains(expected))
    }

    @Test("twenty percent is never all of a group")
    func groups() async throws {
        let sample = Cluster.sample(workers: 10)
        let hosts = sample.hosts.map {
            Host(
                name: $0.name,
                role: $0.role,
                ssh: $0.ssh,
                labels: ["worker1", "worker2"].contains($0.name.text) ? ["group": "web"] : [:]
            )
        }
        var stage = RunbookStage.toy(
            on: "all:&workers",
            pace: .serial([.percent(20)]),
            [ShellTrial.call("reboot", [:])]
        )
        stage.groupLabel = "group"
        let batches = try await EngineTrial(Cluster(id: sample.id, hosts: hosts), registry: .shipped).plan(
            .toy([stage])
        ).stages[0].batches
        #expect(
            batches.prefix(3).map { $0.map(\.text) } == [["worker1", "worker3"], ["worker2", "worker4"], ["worker5"]]
        )
        #expect(batches.joined().count == 10)
    }

    @Test(
        "a drill passes only within both budgets",
        arguments: [
            (5000, 10000, "PASS "), (5001, 0, "FAIL etcd"), (0, 10001, "FAIL etcd"), (15001, 0, "FAIL (aborted)"),
        ]
    )
    func verdict(new: Int, kept: Int, start: String) {
        let clients = DrillResult.Client.all(
            in: "new reads 9 0 0\nnew writes 9 1 \(new)\nkept reads 9 0 \(kept)\nkept writes 9 0 0\n"
        )
        #expect(
            DrillResult(.etcd, on: .controller, clients, DrillPolicy(), course: "", recovery: .zero, earlier: []).note
                .hasPrefix(start)
        )
    }

    @Test(
        "a drill warns of a host that comes back late",
        arguments: [(60, "(gap 0.0 s)"), (297, "4m57s after the fault's end)")]
    )
    func lateHost(seconds: Int, end: String) {
        let result = DrillResult(
            .etcd,
            on: .controller,
            [],
            DrillPolicy(),
            course: "",
            recovery: .seconds(seconds),
            earlier: []
        )
        #expect(result.note.hasSuffix(end))
    }
}
