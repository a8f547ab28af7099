import ClusterModel
import Journal
import RemoteShell
import RunEngine
import Synchronization
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Runs of kubeadm.add-ons, where the masters are upgraded and kube-proxy is not")
struct VerifyAddOnsTests {
    private static let old = "v\(UpgradeScene.old)"
    private static let new = "v\(UpgradeScene.wanted)"

    /// A DaemonSet whose own rollout is stuck, so that only a deleted pod gets the new image.
    private final class Proxy: Sendable {
        struct State {
            var tag = VerifyAddOnsTests.old
            var replaced: [String] = []
        }

        let state = Mutex(State())
        private let restartsOfNewPods: Int

        init(crashes: Bool) { restartsOfNewPods = crashes ? 3 : 0 }

        func answer(_ script: String, _ arguments: [String]) -> String? {
            state.withLock { state in
                if script == "\(Script.addOnObjects)" { return SimulatedAddOns.objects(live: state.tag) }
                guard script == "\(Script.runKubectl)" else { return nil }
                if arguments.contains("patch") {
                    state.tag = VerifyAddOnsTests.new
                    return ""
                }
                if arguments.contains("logs") { return "Error: no such mode\n" }
                guard arguments.contains("pods") else { return nil }
                if arguments.contains("delete") {
                    state.replaced += SimulatedAddOns.nodes.filter {
                        arguments.contains("\($0)-\(VerifyAddOnsTests.old)")
                    }
                    return ""
                }
                let now = state
                return SimulatedAddOns.nodes.map { node in
                    now.replaced.contains(node)
                        ? SimulatedAddOns.pod(on: node, tag: now.tag, restarts: restartsOfNewPods)
                        : SimulatedAddOns.pod(on: node, tag: VerifyAddOnsTests.old)
                }.asText
            }
        }
    }

    private func run(
        _ proxy: Proxy,
        behind: String? = nil,
        probe: @escaping @Sendable ([String]) -> String = { _ in "service\tyes\ndns\t10.96.0.10\t0\nend\n" }
    ) async throws -> Executor.Ending {
        let trial = EngineTrial(.sample(masters: 3, workers: 2, loadBalancers: 0), registry: .shipped)
        let kubernetes = SimulatedKubernetes(trial.cluster, time: trial.time)
        for name in SimulatedAddOns.nodes {
            if name != behind { kubernetes.master(name) { $0.reported = Self.new } }
            trial.hosts[name].responder = { host, script, arguments in
                if script == "\(Script.essentialServices)" { return CommandResult(text: "end\n") }
                if script == "\(Script.serviceProbe)" { return CommandResult(text: probe(arguments)) }
                let text =
                    proxy.answer(script, arguments) ?? SimulatedSettings.answer(script, arguments, isMaster: true)
                return text.map { CommandResult(text: $0) } ?? kubernetes.answer(&host, name, script, arguments)
            }
        }
        let call = ShellTrial.call(VerifyAddOns.kind, ["version": .string(UpgradeScene.wanted)])
        let plan = try await trial.plan(.toy([.toy(on: "controller", [call])]))
        return try await trial.execute(plan, on: try trial.foldJournal(for: plan))
    }

    @Test("it is upgraded, and every node gets a new pod")
    func upgraded() async throws {
        let proxy = Proxy(crashes: false)
        let ending = try await run(proxy)
        #expect(ending.result == .done, "\(ending.problems)")
        #expect(proxy.state.withLock { $0.tag } == Self.new)
        #expect(proxy.state.withLock { $0.replaced.sorted() } == SimulatedAddOns.nodes)
    }

    @Test("a new pod that crashes holds the run, and no other node loses its pod")
    func crashes() async throws {
        let proxy = Proxy(crashes: true)
        let ending = try await run(proxy)
        #expect(ending.problems.map(\.event) == ["kube-proxy ends on worker1: Error: no such mode"])
        #expect(proxy.state.withLock { $0.replaced } == ["worker1"])
    }

    @Test("a new Service that is not reached holds the run, and so does DNS without an answer")
    func unserved() async throws {
        let deaf = try await run(Proxy(crashes: false)) { "service\t\($0.first == "10.96.0.99" ? "no" : "yes")\nend\n" }
        #expect(deaf.problems.first?.event.hasPrefix("no new Service is reached from master1") == true)
        let silent = try await run(Proxy(crashes: false)) { _ in "service\tyes\ndns\t10.96.0.10\tnone\nend\n" }
        #expect(silent.problems.first?.event.hasPrefix("cluster DNS does not work") == true)
    }

    @Test("while an API server is older, kube-proxy stays as it is")
    func masterBehind() async throws {
        let proxy = Proxy(crashes: false)
        #expect(try await run(proxy, behind: "master3").result == .done)
        #expect(proxy.state.withLock { $0.tag } == Self.old)
    }
}
