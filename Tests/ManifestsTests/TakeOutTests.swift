import ClusterModel
import ClusterSteps
import Manifests
import RunEngine
import Testing

@Suite("takeOut of a stage")
struct TakeOutTests {
    private static let step = "steps: [{ uses: reboot }]"

    private func load(_ stages: String..., inputs: String = "") throws(InvalidManifest) -> Runbook {
        let listed = stages.enumerated().map { "  - { name: S\($0), \($1) }\n" }.joined()
        let text = "format: 1\nrunbook: own\nsummary: s\n\(inputs)stages:\n\(listed)"
        return try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
    }

    @Test("duties are given up in one order, however they are written, and taken on again in the reverse order")
    func order() throws {
        let stages = try load("on: all, takeOut: [vip, pods, etcd, api], before: [{ uses: window.open }], \(Self.step)")
            .stages
        #expect(
            stages.map(\.name) == [
                "Masters that an earlier run left drained",
                "Load balancers that an earlier run left without keepalived", "S0",
                "What clients noticed",
            ]
        )
        #expect(stages[2].pace == .serial([.count(1)]))
        #expect(
            stages[2].steps.map(\.kind) == [
                "hook.wait", "window.open", "etcd.keep-quorum", "availability.measure", "hook.before",
                "loadBalancer.drain-backend", "etcd.move-leader",
                "loadBalancer.drain-ingress", "node.cordon", "node.drain", "loadBalancer.release-vip", "reboot",
                "loadBalancer.offer-vip", "node.uncordon", "loadBalancer.enable-ingress", "loadBalancer.enable-backend",
                "hook.after",
            ]
        )
        #expect(
            stages[2].gates.map(\.kind) == [
                "controlplane.ready", "etcd.healthy", "node.ready", "kubernetes.workloads", "loadBalancer.vip-held",
            ]
        )
    }

    @Test("a duty's parameters reach its own steps only, and leftovers are cleaned up once")
    func parameters() throws {
        let stages = try load(
            "on: masters, takeOut: [{ api: { required: true } }, { pods: { timeout: 7m } }], \(Self.step)",
            "on: masters, takeOut: [api], \(Self.step)"
        ).stages
        func kinds(_ stage: Int, with name: String, _ value: JSONValue) -> [String] {
            stages[stage].steps.filter { $0.parameters[name] == value }.map(\.kind)
        }
        #expect(stages.count == 4)
        #expect(kinds(0, with: "required", .bool(true)) == ["loadBalancer.enable-backend"])
        #expect(
            kinds(1, with: "required", .bool(true)) == ["loadBalancer.drain-backend", "loadBalancer.enable-backend"]
        )
        #expect(kinds(1, with: "timeout", .string("7m")) == ["node.drain"])
        #expect(kinds(2, with: "required", .bool(false)).count == 2)
    }

    @Test("a stage's own gate takes the place of the duty's, and a duty's gates can be left out")
    func gates() throws {
        let own = "gate: [{ uses: etcd.healthy, with: { spaceAlarm: true } }]"
        let gates = try load("on: etcd, takeOut: [{ api: { gate: false } }, etcd], \(own), \(Self.step)").stages[1]
            .gates
        #expect(gates.map(\.kind) == ["etcd.healthy"] && gates[0].parameters == ["spaceAlarm": .bool(true)])
    }

    @Test(
        "a mistake is named with its place",
        arguments: [
            ("on: masters, takeOut: [pod], \(step)", "did you mean 'pods'?"),
            ("on: masters, takeOut: [], \(step)", "names no duty"),
            ("on: masters, takeOut: api, \(step)", "expects a list"),
            ("on: masters, takeOut: [api, api], \(step)", "names 'api' twice"),
            ("on: masters, takeOut: [{ pods: { timeot: 1m } }], \(step)", "did you mean 'timeout'?"),
            ("on: masters, takeOut: [{ pods: { timeout: soon } }], \(step)", "stages[0].takeOut[0].pods.timeout"),
            ("on: masters, takeOut: [{ api: {}, etcd: {} }], \(step)", "one duty with its parameters"),
            ("on: masters, takeOut: [api], parallel: true, \(step)", "exclude each other"),
            ("on: controller, takeOut: [api], \(step)", "the controller has no duties"),
            ("on: masters, takeOut: [api], gate: [etcd.healthy]", "needs 'steps'"),
            ("on: masters, before: [{ uses: reboot }], \(step)", "needs 'takeOut'"),
            ("include: nightly-backup, takeOut: [api]", "exclude each other"),
        ]
    )
    func mistakes(stage: String, words: String) {
        let said = #expect(throws: InvalidManifest.self) { try load(stage) }?.description ?? ""
        #expect(said.contains(words) && said.contains("own.yaml:5:"), "\(said)")
    }

    @Test(
        "former names and hosts to leave out must fit the other inputs",
        arguments: [
            "a: { type: string, formerly: b }, b: { type: string }", "a: { type: string, formerly: 1x }",
            "a: { type: boolean, leavesOut: b }", "a: { type: boolean, leavesOut: a }",
        ]
    )
    func inputs(declared: String) {
        let failure = #expect(throws: InvalidManifest.self) {
            try load("include: other", inputs: "inputs: { \(declared) }\n")
        }
        #expect(failure?.description.contains("'inputs.a.") == true)
    }
}
