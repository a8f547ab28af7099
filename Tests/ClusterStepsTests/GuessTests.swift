import ClusterModel
import Foundation
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Refusals that rest on a guess")
struct GuessTests {
    private let trial = KubernetesTrial()

    /// A StatefulSet with a pod on each worker, and a PodDisruptionBudget that needs all pods that it covers.
    private func deploy(first: String, second: String) {
        trial.addPod("db-0") { ($0.owner, $0.labels) = ("StatefulSet/db", first) }
        trial.addPod("db-1") { ($0.owner, $0.labels, $0.node) = ("StatefulSet/db", second, "worker2") }
        trial.kubernetes.change { $0.budgets.append(.init(name: "db", labels: first, needed: first == second ? 2 : 1)) }
    }

    /// The gate of an upgrade, and the drain of worker1.
    private func plan(ignoring names: String = "") async throws -> Plan {
        let gate = KubernetesTrial.call("upgrade.ready", ["version": .string("1.32.13")])
        let stage = RunbookStage.toy(on: "worker1", require: [gate], [KubernetesTrial.call("node.drain")])
        return try await trial.engine.plan(.toy([stage]), inputs: names.isEmpty ? [:] : ["ignore": names])
    }

    private func warnings(in plan: Plan) -> [String] {
        plan.stages[0].require.flatMap(\.remarks) + plan.steps[0].decision.changes.dropFirst().map(\.summary)
    }

    @Test("a PodDisruptionBudget for the primary alone is a sign of an operator")
    func primary() async throws {
        deploy(first: "role=primary,", second: "role=replica,")
        let plan = try await plan()
        #expect(plan.obstacles.isEmpty)
        #expect(warnings(in: plan).count { $0.contains("wait") && $0.contains("demo/db allows no") } == 2)
    }

    @Test(
        "one for all pods, or for a pod by its name, refuses until it is ignored",
        arguments: [
            ("app=db,", "app=db,"),
            ("statefulset.kubernetes.io/pod-name=db-0,", "statefulset.kubernetes.io/pod-name=db-1,"),
        ]
    )
    func budget(first: String, second: String) async throws {
        deploy(first: first, second: second)
        let refusals = try await plan(ignoring: "eviction-webhook").obstacles
        #expect(refusals.count == 2)
        for refusal in refusals {
            #expect(refusal.event.hasSuffix("[pod-disruption-budget]"))
            #expect(refusal.next?.hasSuffix("add --ignore pod-disruption-budget") == true)
        }
        let plan = try await plan(ignoring: "pod-disruption-budget")
        #expect(plan.obstacles.isEmpty)
        #expect(warnings(in: plan).count { $0.contains("ignored: demo/db-0 cannot be evicted") } == 2)
    }

    @Test("a webhook without endpoints refuses until it is ignored")
    func webhook() async throws {
        trial.kubernetes.change { $0.webhooks = "webhook\tgate\tgate.example.org\tpolicy\tgate\tevictions\n" }
        #expect(try await plan().obstacles.first?.next?.hasSuffix("--ignore eviction-webhook") == true)
        let plan = try await plan(ignoring: "eviction-webhook")
        #expect(
            plan.obstacles.isEmpty && warnings(in: plan).contains { $0.hasPrefix("ignored: no pod can be evicted") }
        )
    }

    @Test("no name allows the loss of data")
    func data() async throws {
        trial.addPod("cache") { $0.isLocal = true }
        let plan = try await plan(ignoring: Guess.allCases.map(\.rawValue).joined(separator: ","))
        #expect(plan.obstacles.count { $0.event.contains("would lose the data") } == 2)
    }

    /// Fails unless every reader of a running step knows the ignored name.
    private struct Guessing: RepeatableStep {
        static let kind = "toy.guessing"
        static let summary = ""
        static let stepClass = StepClass.idempotent

        func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision { .change([]) }

        func perform(_ context: StepContext) async throws -> StepNote {
            let ahead = await context.freshFacts(readingAhead: [])
            for facts in [context.facts, context.freshFacts(), ahead, UnboundFacts(context.facts)] {
                _ = try facts.ignored.warning(orRefusal: .firewalldReload, "a guess", next: "look")
            }
            return StepNote()
        }
    }

    @Test("a step that checks again while it runs knows the names too", arguments: [true, false])
    func performed(isIgnored: Bool) async throws {
        var registry = StepRegistry()
        registry.register(Guessing.self)
        let engine = EngineTrial(registry: registry)
        let inputs = isIgnored ? ["ignore": "firewalld-reload"] : [:]
        let plan = try await engine.plan(.toy([.toy(on: "worker1", [.toy("guessing")])]), inputs: inputs)
        let ending = try await engine.execute(plan, on: try engine.journal(for: plan))
        #expect(ending.exitCode == (isIgnored ? .done : .refused))
    }

    @Test("the manual lists every name, and none is also a finding of health", arguments: Guess.allCases)
    func listed(guess: Guess) throws {
        let page = Fixtures.folder.appending(path: "../../../Docs/ExitCodes.md")
        #expect(try String(contentsOf: page, encoding: .utf8).contains("\n| `\(guess.rawValue)` |"))
        #expect(FindingName(parsing: guess.rawValue) == nil)
    }
}
