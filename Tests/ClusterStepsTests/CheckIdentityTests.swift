import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Who a host is")
struct CheckIdentityTests {
    /// What a machine shows of itself.
    struct Machine: Sendable {
        var name = "worker1"
        var atBoot: String?
        var id = "11111111111111111111111111111111"
        var product = "4c4c4544-004d-3510-805a-c7c04f4d3332"
        var address = "52:54:00:00:00:01"
        var hasJoined = true
        var nodeName = ""

        var text: String {
            """
            [hostname]
            \(name)
            [static]
            \(atBoot ?? name)
            [machine-id]
            \(id)
            [transient]
            0
            [container]
            [product]
            \(product)
            [nics]
            eth0 \(address)
            [joined]
            \(hasJoined ? "yes" : "")
            [node]
            \(nodeName)
            [end]

            """
        }
    }

    struct Row: Sendable, CustomTestStringConvertible {
        let testDescription: String
        var own: @Sendable (inout Machine) -> Void = { _ in }
        var other: @Sendable (inout Machine) -> Void = { _ in }
        let verdict: String
    }

    /// `other` is master1, and shares nothing unless it is told to.
    static let rows: [Row] = [
        Row(
            testDescription: "as in the inventory",
            verdict: "fine: worker1, as in the inventory, and no other address"
        ),
        Row(
            testDescription: "capitals, which the kubelet makes small",
            own: { $0.name = "WORKER1" },
            verdict: "fine: WORKER1, as in the inventory, and no other address"
        ),
        Row(
            testDescription: "capitals in one of both places",
            own: { $0.atBoot = "Worker1" },
            verdict: "fine: worker1, as in the inventory, and no other address"
        ),
        Row(
            testDescription: "a name that no node can have",
            own: { ($0.name, $0.hasJoined) = ("worker_1", false) },
            verdict: "blocked: 'worker_1' cannot be the name of a node"
        ),
        Row(
            testDescription: "such a name, and a node that is called otherwise",
            own: { ($0.name, $0.nodeName) = ("worker_1", "worker1") },
            verdict: "fine: worker_1, as in the inventory, and no other address"
        ),
        Row(
            testDescription: "the vendor's product_uuid on joined nodes",
            other: { $0.product = Machine().product },
            verdict:
                "fine: worker1, as in the inventory, the product_uuid 4c4c4544-004d-3510-805a-c7c04f4d3332 is also that of master1"
        ),
        Row(
            testDescription: "the vendor's product_uuid before a node joins",
            own: { $0.hasJoined = false },
            other: { $0.product = Machine().product },
            verdict:
                "warning: the product_uuid 4c4c4544-004d-3510-805a-c7c04f4d3332 is also that of master1: Kubernetes works with it, unless"
        ),
        Row(
            testDescription: "a copied machine that works for years",
            other: { $0.id = Machine().id },
            verdict: "warning: the machine id 11111111111111111111111111111111 is also that of master1: on the copy"
        ),
        Row(
            testDescription: "a copied machine that is to join",
            own: { $0.hasJoined = false },
            other: { ($0.id, $0.address) = (Machine().id, Machine().address) },
            verdict:
                "blocked: the machine id 11111111111111111111111111111111 is also that of master1; the MAC of eth0 "
        ),
        Row(
            testDescription: "another host of the inventory",
            own: { $0.name = "master1" },
            verdict: "blocked: it calls itself master1, which is another host of the inventory"
        ),
        Row(
            testDescription: "another name after the next boot",
            own: { $0.atBoot = "debian" },
            verdict: "blocked: it is called worker1, but debian after the next boot"
        ),
    ]

    @Test("what keeps a host from being a node is refused, what only looks odd is said", arguments: rows)
    func judged(row: Row) async throws {
        let trial = EngineTrial(.sample(masters: 1, workers: 1, loadBalancers: 0), registry: .shipped)
        var own = Machine()
        row.own(&own)
        var other = Machine(
            name: "master1",
            id: "22222222222222222222222222222222",
            product: "9f2c1d3e-7a6b-4c5d-8e9f-0a1b2c3d4e5f",
            address: "52:54:00:00:00:02"
        )
        row.other(&other)
        for (host, text) in [("worker1", own.text), ("master1", other.text)] {
            trial.hosts[host].responder = { _, script, _ in
                script == MachineIdentity().command.script ? CommandResult(text: text) : nil
            }
        }
        let plan = try await trial.plan(.toy([.toy(on: "worker1", [KubernetesTrial.call("preflight.identity")])]))
        let said =
            switch try #require(plan.steps.first).decision {
            case .noop(let reason): "fine: \(reason)"
            case .warning(let reason, let next): "warning: \(reason.followed(by: next))"
            case .blocked(let message): "blocked: \(message.event)"
            case let other: "\(other)"
            }
        #expect(said.hasPrefix(row.verdict), "\(said)")
    }
}
