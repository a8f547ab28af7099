import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Who moves a VIP")
struct CheckVIPTests {
    /// What a host prints that has these addresses, and these programs outside of systemd.
    private static func text(_ addresses: [String], _ processes: [String]) -> String {
        """
        [addresses]
        \((["lo 127.0.0.1/8"] + addresses).joined(separator: "\n"))
        [keepalived]
        keepalived inactive not-found
        [configured]
        [processes]
        \(processes.joined(separator: "\n"))
        [end]

        """
    }

    struct Row: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let balancers: Int
        let holder: [String]
        let processes: [String]
        let verdict: String
    }

    static let rows = [
        Row(
            testDescription: "keepalived in a container on a load balancer",
            balancers: 2,
            holder: ["eth0 fd00:0009:0::100/128"],
            processes: ["haproxy container", "keepalived container"],
            verdict: "it holds the VIP fd00:9::100; keepalived in a container moves it"
        ),
        Row(
            testDescription: "kube-vip on a master, without load balancers",
            balancers: 0,
            holder: ["eth0 fd00:9::100/128"],
            processes: ["kube-vip container"],
            verdict: "it holds the VIP fd00:9::100; kube-vip in a container moves it"
        ),
        Row(
            testDescription: "an address of a service, which kube-proxy has on every node",
            balancers: 0,
            holder: ["kube-ipvs0 fd00:9::100/128"],
            processes: [],
            verdict: "no host of the inventory holds the VIP fd00:9::100, and none is a load balancer"
        ),
        Row(
            testDescription: "an address that every master announces by BGP",
            balancers: 0,
            holder: ["dummy0 fd00:9::100/128"],
            processes: [],
            verdict: "no host of the inventory holds the VIP fd00:9::100, and none is a load balancer"
        ),
    ]

    @Test("the VIP may be moved by what systemd does not know", arguments: rows)
    func moved(row: Row) async throws {
        let sample = Cluster.sample(masters: 1, workers: 0, loadBalancers: row.balancers)
        let trial = EngineTrial(Cluster(id: sample.id, vip: "fd00:9::100", hosts: sample.hosts), registry: .shipped)
        let holder = row.balancers > 0 ? "lb1" : "master1"
        for host in trial.cluster.hosts {
            let isHolder = host.name.text == holder
            let text = Self.text(isHolder ? row.holder : [], isHolder ? row.processes : [])
            trial.hosts[host.name.text].responder = { _, script, _ in
                script == HostAddresses(ClusterPaths()).command.script ? CommandResult(text: text) : nil
            }
        }
        #expect(try await verdict(in: trial, on: holder).noop == row.verdict)
    }

    private func verdict(in trial: EngineTrial, on host: String) async throws -> PlannedStep.Outlook {
        let plan = try await trial.plan(.toy([.toy(on: host, [KubernetesTrial.call("preflight.vip")])]))
        return try #require(plan.steps.first).decision
    }

    @Test("a VIP on no host is in order when an API server answers through it", arguments: [true, false])
    func elsewhere(answers: Bool) async throws {
        let sample = Cluster.sample(masters: 1, workers: 0, loadBalancers: 1)
        let trial = EngineTrial(Cluster(id: sample.id, vip: "10.0.9.1", hosts: sample.hosts), registry: .shipped)
        for host in trial.cluster.hosts {
            trial.hosts[host.name.text].responder = { _, script, _ in
                if script == HostAddresses(ClusterPaths()).command.script {
                    return CommandResult(text: Self.text([], ["keepalived container"]))
                }
                guard script.contains("print_api_answer vip") else { return nil }
                return CommandResult(text: answers ? "vip\tok\t\nend\n" : "vip\tno\t(Timeout)\nend\n")
            }
        }
        let verdict = try await verdict(in: trial, on: "lb1")
        #expect((verdict.noop != nil) == answers)
        #expect((verdict.blocked?.event.hasPrefix("no host holds the VIP 10.0.9.1") == true) != answers)
    }
}
