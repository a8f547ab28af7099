import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Drills on hosts with several roles")
struct DrillChoiceTests {
    /// Three masters, of which the first `balancers` are load balancers too.
    private func target(balancers: Int) -> StepTarget {
        let sample = Cluster.sample(workers: 0, loadBalancers: 0)
        let hosts = sample.hosts.enumerated().map { index, host in
            Host(name: host.name, role: .master, otherRoles: index < balancers ? [.loadBalancer] : [], ssh: host.ssh)
        }
        return StepTarget(host: hosts[0], cluster: Cluster(id: sample.id, vip: "10.0.3.100", hosts: hosts))
    }

    @Test("the VIP's move is measured from a master that cannot take it over")
    func observer() {
        let target = target(balancers: 2)
        #expect(Drill.observer(of: target)?.name.text == "master3")
        #expect(Drill.blindSpot(of: .proxy, on: target) == nil)
    }

    @Test("where every master could, the result says what it does not show")
    func blindSpot() {
        let target = target(balancers: 3)
        #expect(Drill.blindSpot(of: .proxy, on: target)?.hasPrefix("measured on the load balancer master2") == true)
        #expect(Drill.blindSpot(of: .etcd, on: target) == nil)
    }

    @Test("a load balancer that is an etcd member is cut off only while etcd can spare one", arguments: [2, 3])
    func spareMember(members: Int) async throws {
        let sample = Cluster.sample(workers: 0, loadBalancers: members)
        let hosts = sample.hosts.map { host in
            Host(name: host.name, role: host.role, otherRoles: host.has(.loadBalancer) ? [.etcd] : [], ssh: host.ssh)
        }
        let cluster = Cluster(id: sample.id, topology: .external, vip: "10.0.3.100", hosts: hosts)
        let trial = EngineTrial(cluster, registry: .shipped)
        PlanScene(runbook: "", cluster: cluster).set(trial)
        let said = try await decision(on: "holder", trial)
        #expect(said.contains(members == 2 ? "cannot lose an etcd member" : "heals itself"), "\(said)")
    }

    @Test("the plan names the other frontends that go with the proxy")
    func bystanders() async throws {
        let sample = Cluster.sample()
        let cluster = Cluster(id: sample.id, vip: "10.0.3.100", hosts: sample.hosts)
        let trial = EngineTrial(cluster, registry: .shipped)
        PlanScene(runbook: "", cluster: cluster).set(trial)
        let command = LoadBalancerState(cluster.paths).command
        let usual = try #require(trial.hosts["lb1"].answers[command]).output.text
        trial.hosts["lb1"].answers[command] = CommandResult(
            text: usual.replacing("[nonlocal]", with: "listen shop\n bind :443\n[nonlocal]")
        )
        #expect(try await decision(on: "proxy", trial).contains("also affected, and not measured: listen shop"))
    }

    private func decision(on fault: String, _ trial: EngineTrial) async throws -> String {
        let call = StepCall(
            kind: DrillFault.kind,
            parameters: ["fault": .string(fault)],
            location: SourceLocation(file: "test", line: 1, column: 1)
        )
        return "\(try #require(await trial.plan(.toy([.toy(on: "lb1", [call])])).steps.last).decision)"
    }
}
