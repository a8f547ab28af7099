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
}
