import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("How health asks the hosts")
struct HealthQuestionsTests {
    @Test("each host gets one batch, which has etcd's activity too, so a password for sudo is tried only once")
    func oneBatch() async {
        let cluster = Cluster.sample(masters: 2, workers: 1, loadBalancers: 1)
        let hosts = SimulatedCluster(cluster, time: TestTime())
        let cache = FactCache(cluster: cluster, connections: hosts, parallel: 4)
        await HealthQuestions.readAhead(cluster, cache, depth: .full)
        let activity = cluster.etcdHosts.map { FactRequest(EtcdActivity(cluster.paths), on: $0.name) }
        await cache.prefetch(HostObservation.facts(in: cluster) + activity)
        #expect(hosts.calls.filter { $0.kind != .connect }.map(\.host).sorted() == cluster.hosts.map(\.name).sorted())
    }

    @Test(
        "root probes Services and DNS only if the login user misses an answer",
        arguments: [("yes", "0", false), ("yes", "2", false), ("yes", "none", true), ("no", "0", true)]
    )
    func probe(service: String, code: String, needsRoot: Bool) async throws {
        let cluster = Cluster.sample(masters: 0, workers: 1, loadBalancers: 0)
        let worker = try #require(cluster.hosts.first).name
        let hosts = SimulatedCluster(cluster, time: TestTime())
        hosts[worker.text].responder = { _, script, _ in
            let isLogin = script == "\(Script.serviceProbeOf)"
            let rows = isLogin ? "service\t\(service)\ndns\tlogin\t\(code)\n" : "service\tyes\ndns\troot\t0\n"
            return CommandResult(text: rows + "end\n")
        }
        let cache = FactCache(cluster: cluster, connections: hosts, parallel: 1)
        var seen = KubernetesObservation()
        seen.hosts[worker] = NodeHealth.Value(dns: "10.96.0.10 cluster.local")
        await seen.probeServices(from: [worker], cache, cache.reader(of: cluster))
        #expect(seen.probes[worker]?.nameServer == (needsRoot ? "root" : "login"))
    }
}
