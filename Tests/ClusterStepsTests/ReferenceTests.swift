import ClusterModel
import Foundation
import Manifests
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The reference is what the catalogue has")
struct ReferenceTests {
    private let root = Fixtures.folder.appending(path: "../../..").standardized
    private let registry = StepRegistry.shipped

    private func section(_ signature: KindSignature, _ sort: String) -> String {
        let rows = signature.parameters.map { parameter in
            let value = parameter.defaultValue.map {
                $0.stringValue ?? String(decoding: CanonicalJSON.bytes(of: $0), as: UTF8.self)
            }
            let fallback = value.map { "`\($0)`" } ?? (parameter.isRequired ? "required" : "")
            return "| `\(parameter.name)` | \(parameter.type.word) | \(fallback) | \(parameter.summary) |\n"
        }
        let table = rows.isEmpty ? "" : "\n| parameter | type | default | |\n|---|---|---|---|\n" + rows.joined()
        return "\n### \(signature.kind)\n\n\(signature.summary) (\(sort)).\n" + table
    }

    @Test("Docs/Parameters.md lists every kind with its class and parameters; ROLLBOOK_RECORD=1 updates it")
    func page() throws {
        var text = """
            # Parameters

            Every step, check and gate with its class and parameters. [Step and gate kinds](StepKinds.md) explains the classes and how the
            kinds work. `ReferenceTests` keeps this page equal to the declarations in the code.

            ## Steps

            """
        for step in StepCatalogue.steps.sorted(by: { $0.kind < $1.kind }) {
            text += section(step.signature, step.stepClass.rawValue)
        }
        text += "\n## Checks\n"
        for check in StepCatalogue.checks { text += section(check.signature, check.stepClass.rawValue) }
        text += "\n## Gates\n"
        for gate in StepCatalogue.gates.sorted(by: { $0.kind < $1.kind }) { text += section(gate.signature, "gate") }
        text +=
            "\n## Duties\n\nWhat `takeOut` of a stage can name: [runbook files](../Runbooks/README.md#taking-hosts-out-of-service).\n"
        for duty in TakeOutRules.shipped.duties { text += section(duty.signature(registry.stepSignatures), "duty") }
        let difference = try GoldenFile(root.appending(path: "Docs/Parameters.md")).difference(from: Array(text.utf8))
        #expect(difference == nil)
    }

    @Test("the tables that explain kinds and facts name only those that exist", arguments: ["StepKinds", "Preflight"])
    func explained(page: String) throws {
        let cluster = Cluster.sample()
        let facts =
            StepCatalogue.facts(about: cluster.hosts[0], in: cluster).map { type(of: $0).name } + [ShellProbe.name]
        let text = try String(contentsOf: root.appending(path: "Docs/\(page).md"), encoding: .utf8)
        let named = Set(
            text.split(separator: "\n").compactMap { $0.prefixMatch(of: /\| `(\w+\.[\w.-]+)`/) }.map { String($0.1) }
        )
        #expect(named.count > 20)
        #expect(
            named.subtracting(facts).subtracting(registry.stepSignatures.keys).subtracting(registry.gateSignatures.keys)
                == []
        )
    }

    @Test("a plan from before defaults were recorded, and before a parameter was renamed, makes the same step")
    func olderPlan() throws {
        let step = try RunShell(parameters: ["script": .string("true"), "takesHostAway": .bool(true)])
        #expect(step.traits.isDisruptive && step.changes && step.timeout == .minutes(5) && step.probe == nil)
    }

    @Test(
        "every step and gate of a recorded plan of that time can be made, with the same traits",
        arguments: (["older-plans"] + ["fc2b03d", "be244c8", "4d926d1"].map { "../../Releases/\($0)/plans" }).flatMap {
            folder in
            Fixtures.names(in: folder).map { "\(folder)/\($0)" }
        }
    )
    func recordedPlan(name: String) throws {
        let plan = try Plan.read(try #require(Fixtures.bytes(name)), from: name)
        for planned in plan.steps {
            let traits = try registry.step(planned.kind, planned.parameters).traits
            // The first release planned a check with `fix` as guarded, even one that has nothing to fix.
            let hasIdleFix =
                planned.parameters["fix"] == .bool(true)
                && registry.stepSignatures[planned.kind]?.parameters.contains { $0.name == "fix" } == false
            #expect(
                traits.stepClass == (hasIdleFix ? .read : planned.stepClass)
                    && traits.isDisruptive == (planned.takesHostAway == true),
                "\(planned.id)"
            )
        }
        for gate in plan.stages.flatMap({ $0.require + $0.gates }) { _ = try registry.gate(gate.kind, gate.parameters) }
    }

    @Test("defaults do not hide that a step was given nothing to do")
    func nothingAsked() async throws {
        let text =
            "format: 1\nrunbook: r\nsummary: s\nstages: [{name: One, on: master1, steps: [{uses: service.ensure, with: {name: cron}}]}]\n"
        let runbook = try RunbookLoader.load(Array(text.utf8), path: "r.yaml", catalogue: registry)
        let refusal = await #expect(throws: OperatorMessage.self) {
            try await EngineTrial(.sample(), registry: registry).plan(runbook)
        }
        #expect(refusal?.event.contains("set at least one of") == true)
    }

    @Test("a missing or ill-typed parameter is refused by its name")
    func refused() {
        let missing = #expect(throws: OperatorMessage.self) { try registry.step("kubelet.upgrade", [:]) }
        #expect(missing?.event == "needs the parameter 'version'")
        let wrong = #expect(throws: OperatorMessage.self) {
            try registry.step("node.drain", ["timeout": .string("soon")])
        }
        #expect(wrong?.event == "'timeout' is not a valid duration, such as 90s, 10m or 2h")
    }
}
