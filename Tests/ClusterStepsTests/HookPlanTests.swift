import ClusterModel
import Manifests
import TestSupport
import Testing

@testable import ClusterSteps
@testable import RunEngine

@Suite("The inventory's hooks in plans")
struct HookPlanTests {
    private static let cluster = ShippedWorld.cluster(masters: 3, workers: 4)
    private static let work = "steps: [{ uses: availability.report }]"

    private func hook(_ name: String, for duty: HostDuty, together: Bool = false) -> HostHook {
        var hook = HostHook(name: name, hosts: Self.cluster.hosts.map(\.name))
        let command = HostHook.Command(run: "echo ${inputs.x}", on: .controller, timeout: .minutes(1))
        (hook.waitFor, hook.before, hook.after) = (command, command, command)
        (hook.duties, hook.together) = ([duty], together)
        return hook
    }

    private func plan(
        _ stage: String,
        _ hooks: [HostHook]?,
        inputs: [String: String] = [:],
        prepare: (ShippedWorld) -> Void = { _ in }
    ) async throws -> Plan {
        var cluster = Self.cluster
        cluster.hooks = hooks
        let world = try ShippedWorld(cluster, upgrades: true)
        defer { world.close() }
        prepare(world)
        let text = "format: 1\nrunbook: own\nsummary: s\nstages: [{ name: S, \(stage) }]\n"
        let runbook = try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
        return try await world.trial.plan(runbook, inputs: inputs)
    }

    private func hookSteps(_ plan: Plan) -> [PlannedStep] { plan.steps.filter { $0.kind.hasPrefix("hook.") } }

    private func titles(_ plan: Plan) -> [String] { hookSteps(plan).map { StepOutline($0).title } }

    @Test("hooks add their steps and change no other; 'after' has the reverse order, and text stays text")
    func added() async throws {
        let stage = "on: master1, takeOut: [api, pods], \(Self.work)"
        let plain = try await plan(stage, nil)
        let hooked = try await plan(stage, [hook("a", for: .api), hook("b", for: .pods)])
        let stored = String(decoding: try plain.bytes(), as: UTF8.self)
        #expect(hookSteps(plain) == [] && !stored.contains(#""hooks""#))
        #expect(hooked.steps.filter { !$0.kind.hasPrefix("hook.") } == plain.steps)
        #expect(
            titles(hooked) == [
                "hook.wait (a)", "hook.wait (b)", "hook.before (a)", "hook.before (b)", "hook.after (b)",
                "hook.after (a)",
            ]
        )
        for step in hookSteps(hooked) {
            guard case .change(let changes) = step.decision else { throw StepFault("\(step.id) is not planned") }
            #expect(changes.flatMap(\.commands) == ["echo ${inputs.x}"])
        }
        #expect(try Plan.read(hooked.bytes(), from: "plan").cluster == hooked.cluster)
    }

    @Test(
        "a hook runs only if the host has one of its duties, and stops it",
        arguments: [("master1", "api", "balancer"), ("worker1", "api, pods", "rook")]
    )
    func duties(host: String, stopped: String, name: String) async throws {
        let hooks = [hook("rook", for: .pods), hook("balancer", for: .api)]
        let plan = try await plan("on: \(host), takeOut: [\(stopped)], \(Self.work)", hooks)
        #expect(titles(plan) == ["wait", "before", "after"].map { "hook.\($0) (\(name))" })
    }

    @Test("hooks and takeOut agree on which host has which duty")
    func sameDuties() throws {
        let duties = TakeOutRules.shipped.duties
        #expect(duties.map(\.name) == HostDuty.allCases.map(\.rawValue))
        for (duty, named) in zip(duties, HostDuty.allCases) {
            let hosts = Self.cluster.hosts.filter { Self.cluster.duties(of: $0).contains(named) }
            #expect(try HostSelector(duty.hosts).hosts(in: Self.cluster) == hosts)
        }
    }

    @Test("the hosts of a hook leave one at a time, unless it says together", arguments: [false, true])
    func batches(together: Bool) async throws {
        let stage = "on: workers, serial: 2, takeOut: [pods], \(Self.work)"
        let plan = try await plan(stage, [hook("rook", for: .pods, together: together)])
        #expect(plan.stages[0].batches.map(\.count) == (together ? [2, 2] : [1, 1, 1, 1]))
    }

    @Test("--ignore must name a command that a hook has", arguments: ["hook/b/before", "hook/a", "hook/a/befor"])
    func misspelt(name: String) async throws {
        var hook = hook("a", for: .api)
        hook.waitFor = nil
        let stage = "on: master1, takeOut: [api], \(Self.work)"
        let error = await #expect(throws: OperatorMessage.self) {
            try await plan(stage, [hook], inputs: ["ignore": name])
        }
        #expect(error?.code == .usage && error?.event.hasSuffix("there are hook/a/before, hook/a/after") == true)
        let skipping = try await plan(stage, [hook], inputs: ["ignore": "hook/a/before"])
        #expect(hookSteps(skipping).map(\.decision.isNothingToDo) == [true, false])
    }

    @Test("a host that an earlier run left cordoned gets only 'after'")
    func leftCordoned() async throws {
        let step = "{ uses: etcd.snapshot, with: { except: master1 } }"
        let stage = "on: master1, takeOut: [pods], steps: [\(step)]"
        let plan = try await plan(stage, [hook("a", for: .pods)]) { world in
            world.scene?.kubernetes.node("master1") { ($0.isCordoned, $0.by) = (true, "20261119T021500Z-00000002") }
        }
        #expect(hookSteps(plan).filter { !$0.decision.isNothingToDo }.map(\.kind) == ["hook.after"])
    }

    @Test("a host with nothing to do runs no hook")
    func idle() async throws {
        let step = "{ uses: etcd.snapshot, with: { except: master1 } }"
        let plan = try await plan("on: master1, takeOut: [api], steps: [\(step)]", [hook("a", for: .api)])
        let nothing = PlannedStep.Outlook.noop(reason: "there is nothing to prepare it for")
        #expect(hookSteps(plan).map(\.decision) == [nothing, nothing, nothing])
    }
}
