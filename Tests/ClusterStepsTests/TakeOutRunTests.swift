import ClusterModel
import Journal
import Manifests
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Runs that take hosts out of service")
struct TakeOutRunTests {
    private static func world() throws -> ShippedWorld {
        try ShippedWorld(ShippedWorld.cluster(masters: 3, workers: 2), upgrades: true)
    }

    private func plan(_ stage: String, in world: ShippedWorld) async throws -> Plan {
        let text = "format: 1\nrunbook: own\nsummary: s\nstages: [{ name: S, \(stage) }]\n"
        let runbook = try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
        return try await world.trial.plan(runbook)
    }

    private static let step = "steps: [{ uses: availability.report }]"

    @Test("a host gets the steps and gates of the duties that it has, and no others")
    func onlyOwnDuties() async throws {
        let world = try Self.world()
        defer { world.close() }
        let plan = try await plan("on: worker1, takeOut: [api, etcd, pods], \(Self.step)", in: world)
        #expect(plan.obstacles == [])
        #expect(!plan.steps(ofStage: 1).contains { $0.kind.hasPrefix("etcd.") || $0.kind.hasSuffix("-backend") })
        #expect(plan.stages[1].gates.map(\.kind) == ["node.ready", "kubernetes.workloads"])
    }

    @Test("a member may leave while it is the broken one, but not while another is", arguments: ["master1", "master2"])
    func quorum(leaving: String) async throws {
        let world = try Self.world()
        defer { world.close() }
        world.etcd.change { state in
            state.sites[1].isParked = true
            state.sites[1].isRunning = false
        }
        let obstacles = try await plan("on: \(leaving), takeOut: [etcd], \(Self.step)", in: world).obstacles.map(
            \.event
        )
        let refusal = "without master1, 1 of 3 etcd members are known to be healthy, and quorum needs 2 (master2"
        #expect(leaving == "master2" ? obstacles.isEmpty : obstacles.contains { $0.hasPrefix(refusal) }, "\(obstacles)")
    }

    @Test("a master never measures during its own turn, and the report has the counts of all that did")
    func observers() async throws {
        let whole = try await ShippedRunbookCase(runbook: "rolling-upgrade", masters: 3).prepared().whole
        var shifts = 1
        var report: AvailabilityCount?
        for case .stepOutcome(let outcome) in whole.events {
            if outcome.step.text.hasSuffix(ReportAvailability.kind) {
                report = try outcome.output.decode(AvailabilityCount.self)
            }
            // In the stage that patches etcd, nobody has a turn.
            guard outcome.step.text.hasSuffix(MeasureAvailability.kind), outcome.result != .skipped else { continue }
            let output = try outcome.output.decode(MeasureAvailability.Output.self)
            #expect(!outcome.step.text.contains(try #require(output.observer).text))
            if output.relieved != nil { shifts += 1 }
        }
        #expect(shifts > 1 && report?.reads.sent == 2900 * shifts && report?.writes.failed == shifts)
    }

    @Test(
        "a former name of an input sets it, also from a runbook that includes this one, and the plan has the name given"
    )
    func formerName() async throws {
        let world = try Self.world()
        defer { world.close() }
        let shipped = try #require(ShippedRunbookCase.library["etcd-save-member"])
        let text =
            "format: 1\nrunbook: own\nsummary: s\ninputs: { member: { type: string }, host: { type: string } }\nstages: [{ name: S, include: etcd-save-member }]\n"
        let including = try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
        for (runbook, name) in [(shipped, "host"), (shipped, "member"), (including, "member")] {
            let plan = try await world.trial.plan(runbook, inputs: [name: "master2"], views: ShippedWorld.views)
            #expect(
                plan.inputs == [name: "master2"] && plan.stages[1].batches.flatMap(\.self).map(\.text) == ["master2"]
            )
        }
        let both = await #expect(throws: OperatorMessage.self) {
            try await world.trial.plan(shipped, inputs: ["host": "master1", "member": "master2"])
        }
        #expect(both?.code == .usage && both?.next == "set only host")
    }

    @Test("an including runbook need not declare inputs that have defaults, so a new one does not break it")
    func includedDefaults() async throws {
        let shipped = ShippedRunbookCase(runbook: "rolling-upgrade", masters: 3)
        let world = try shipped.world(shipped.cluster)
        defer { world.close() }
        func plan(declaring inputs: String, _ given: [String: String]) async throws -> Plan {
            let text = "format: 1\nrunbook: own\nsummary: s\n\(inputs)stages: [{ name: U, include: rolling-upgrade }]\n"
            let including = try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
            return try await world.trial.plan(including, inputs: given, views: ShippedWorld.views)
        }
        let made = try await plan(
            declaring: "inputs: { version: { type: kubernetesVersion } }\n",
            ["version": UpgradeScene.wanted]
        )
        #expect(made.obstacles == [] && made.inputs == ["version": UpgradeScene.wanted])
        #expect(made.steps.first { $0.kind == PatchEtcd.kind }?.parameters["patch"] == .string(""))
        await #expect(throws: OperatorMessage.self) { try await plan(declaring: "", [:]) }
    }

    @Test("an including runbook that has another use for the new name still aims at the host of the former one")
    func formerNameWins() async throws {
        let world = try Self.world()
        defer { world.close() }
        let text = """
            format: 1
            runbook: own
            summary: s
            inputs: { member: { type: string }, host: { type: string } }
            stages:
              - { name: Save, include: etcd-save-member }
              - { name: Own, on: "${inputs.host}", gate: [etcd.healthy] }
            """
        let runbook = try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
        let inputs = ["member": "master2", "host": "master3"]
        let stages = try await world.trial.plan(runbook, inputs: inputs, views: ShippedWorld.views).stages
        #expect([stages[1], stages[stages.count - 1]].map { $0.batches[0][0].text } == ["master2", "master3"])
    }

    @Test("a dead host is named once, and a name that the inventory lacks is refused")
    func leavesOut() async throws {
        let world = try Self.world()
        defer { world.close() }
        let runbook = try #require(ShippedRunbookCase.library["node-remove"])
        #expect(try await world.trial.plan(runbook, inputs: ["host": "worker2"]).without == nil)
        let plan = try await world.trial.plan(runbook, inputs: ["host": "worker2", "dead": "true"])
        #expect(plan.without?.map(\.text) == ["worker2"] && !plan.steps.contains { $0.host.text == "worker2" })
        let wrong = await #expect(throws: OperatorMessage.self) {
            try await world.trial.plan(runbook, inputs: ["host": "wroker2", "dead": "true"])
        }
        #expect(wrong?.place == "--set host" && wrong?.event.hasSuffix("did you mean 'worker2'?") == true)
    }
}
