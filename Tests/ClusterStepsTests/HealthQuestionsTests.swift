import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("How health asks the hosts")
struct HealthQuestionsTests {
    @Test("etcd's activity is asked beside the rest, but a password for sudo is tried only once")
    func lines() {
        let sample = Cluster.sample(masters: 2, workers: 0, loadBalancers: 0)
        var settings = sample.hosts[1].ssh
        settings.become = .sudoWithPassword(file: "/etc/rollbook/password")
        let hosts = [sample.hosts[0], Host(name: sample.hosts[1].name, role: .master, ssh: settings)]
        let cluster = Cluster(id: sample.id, topology: .stacked, vip: "10.0.3.100", hosts: hosts)
        let activity = hosts.map { FactRequest(EtcdActivity(cluster.paths), on: $0.name) }
        let wanted = HostObservation.facts(in: cluster) + activity
        let lines = HealthQuestions.lines(of: wanted, in: cluster)
        func places(on host: Host) -> Set<Int?> {
            let names = [APIServerReadiness.name, HostCertificates.name, EtcdActivity.name]
            return Set(
                names.map { name in lines.firstIndex { $0.contains { $0.host == host.name && $0.name == name } } }
            )
        }
        #expect(places(on: hosts[0]) == [0, 1])
        #expect(places(on: hosts[1]) == [0])
        #expect(lines.joined().count == wanted.count && Set(lines.joined()) == Set(wanted))
    }
}
