import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Which trouble of a cluster is passing")
struct TroubleTests {
    private let trial = EngineTrial(.sample(masters: 3, workers: 0, loadBalancers: 1), registry: .shipped)
    private let drain = Runbook.toy([.toy(on: "master1", [KubernetesTrial.call("loadBalancer.drain-backend")])])

    /// The load balancer shows master2 with this status during that time.
    private func show(_ status: String, during period: Range<Duration>) {
        let proxy = SimulatedHAProxy(trial.cluster)
        let kubernetes = SimulatedKubernetes(trial.cluster, time: trial.time)
        for master in ["master1", "master2", "master3"] {
            trial.hosts[master].responder = { kubernetes.answer(&$0, master, $1, $2) }
        }
        trial.hosts["lb1"].responder = { [time = trial.time] _, script, arguments in
            let answer = proxy.answer(script, arguments)
            guard let text = answer?.output.text, period.contains(time.elapsed) else { return answer }
            return CommandResult(text: text.replacing("master2,3,UP,", with: "master2,3,\(status),"))
        }
    }

    @Test(
        "a plan waits for a server between UP and DOWN, and for no other",
        arguments: [("UP 1/2", true), ("DOWN 1/2", true), ("DOWN", false), ("DRAIN 1/2", false)]
    )
    func planned(status: String, isPassing: Bool) async throws {
        show(status, during: .zero ..< .seconds(3))
        let plan = try await Planner.patiently(time: trial.time, isUnattended: false) { try await trial.plan(drain) }
        #expect(plan.obstacles.isEmpty == isPassing)
        #expect(trial.time.elapsed == .seconds(isPassing ? 5 : 0))
    }

    @Test("a drain waits for slow checks of another master")
    func drained() async throws {
        show("UP 1/2", during: .seconds(1) ..< .seconds(20))
        let plan = try await trial.plan(drain)
        trial.time.advance(by: .seconds(1))
        let ending = try await trial.execute(plan, on: try trial.journal(for: plan))
        #expect(ending.exitCode == .done && trial.time.elapsed >= .seconds(20), "\(ending.problems)")
    }

    @Test(
        "the recorded answers of etcd and of API servers",
        arguments: [
            ("etcd.status", "healthy-leader", Trouble?.none), ("etcd.status", "no-quorum", .passing),
            ("etcd.status", "not-answering", .passing), ("etcd.status", "no-process", .lasting),
            ("apiserver.ready", "ready", nil), ("apiserver.ready", "silent", .passing),
            ("apiserver.ready", "etcd-failed", .passing), ("apiserver.ready", "refused", .lasting),
            ("controlplane.state", "ready", nil), ("controlplane.state", "silent", .passing),
        ]
    )
    func recorded(name: String, answer: String, trouble: Trouble?) throws {
        let fact = try #require(Fixtures.fact(name, about: "master1", in: trial.cluster))
        let value = try fact.parse(Fixtures.answer(name, answer))
        #expect(try #require(value as? any TroubleReporting).trouble == trouble)
    }

    @Test("a list that timed out is passing, and a refused connection is not")
    func lists() {
        let late = #expect(throws: OperatorMessage.self) {
            try KubernetesRows(ProbeBatch.Answer(exitCode: 124, output: []))
        }
        let refused = #expect(throws: OperatorMessage.self) {
            try KubernetesRows(Fixtures.answer(ClusterNodes.name, "refused"))
        }
        #expect(late?.isPassing == true && refused?.isPassing == false)
    }

    @Test("members that were read before and after a change of leader")
    func changeOfLeader() {
        #expect(Members.health("Lvv") { $0[2].leader = 2 }.isSettling)
        #expect(!Members.health("Lvx") { $0[1].leader = 2 }.isSettling)
        #expect(!Members.health("Lvv").isSettling)
    }
}
