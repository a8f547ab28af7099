import ClusterModel
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("One cause, reported once")
struct SharedCausesTests {
    private let cluster = Cluster.sample(masters: 3, workers: 2, loadBalancers: 0)

    private func told(_ messages: [OperatorMessage]) -> [String] {
        SharedCauses(cluster).merged(messages).map(\.description)
    }

    private func message(_ host: Host, _ event: String, of step: String = "", next: String? = nil) -> OperatorMessage {
        OperatorMessage(.unreachable, at: host.name.text + step, event, state: "Nothing was sent", next: next)
    }

    @Test("the same of several hosts is one message, without what is each one's own")
    func hosts() {
        let refused = cluster.hosts.map { host in
            let address = host.ssh.address
            return message(host, "the server refused user root (\(address):22)", next: "ssh -v root@\(address)")
        }
        #expect(
            told(refused) == [
                "rollbook: unreachable: 5 hosts from master1 to worker2: the server refused user root. "
                    + "Nothing was sent. Next: for each host, as for master1: \(refused[0].next ?? "")"
            ]
        )
        #expect(told([refused[1]]) == [refused[1].description])
    }

    @Test("a host whose steps all fail for one reason is named once, with the step when it is one")
    func steps() {
        let host = cluster.hosts[0]
        let event = "connection refused (\(host.ssh.address):22)"
        #expect(
            told(["/a", "/b", "/c"].map { message(host, event, of: $0) }) == [
                "rollbook: unreachable: master1: \(event). Nothing was sent."
            ]
        )
        #expect(
            told(cluster.hosts.prefix(2).map { message($0, "no room", of: "/etcd.snapshot") }) == [
                "rollbook: unreachable: etcd.snapshot on master1, master2: no room. Nothing was sent."
            ]
        )
    }

    @Test("a command with --on names the hosts that share the cause, so that it can be typed as it is")
    func selector() {
        func next(_ count: Int) -> String? {
            let messages = cluster.hosts.prefix(count).map { message($0, "no", next: "rollbook facts --on \($0.name)") }
            return SharedCauses(cluster).merged(messages)[0].next
        }
        #expect(next(1) == "rollbook facts --on master1")
        #expect(next(2) == "rollbook facts --on master1:master2")
        #expect(next(5) == "rollbook facts --on all")
    }

    @Test("where each host has a line of its own, the remedy comes once, at the end")
    func oneForEachHost() {
        let messages = cluster.hosts.prefix(2).flatMap { host in
            let event = "the server refused user root (\(host.ssh.address):22)"
            return (1...3).map { _ in message(host, event, next: "add the key on \(host.name)") }
        }
        let told = SharedCauses(cluster).oneForEachHost(messages)
        #expect(told.map(\.place) == ["master1", "master2"])
        #expect(told.map(\.event) == [messages[0].event, messages[3].event])
        #expect(told.map(\.next) == [nil, "for each host, as for master1: add the key on master1"])
    }

    @Test("a remedy for any host stays as it is where no host is named")
    func nowhere() {
        let message = OperatorMessage(.refused, "no space", next: "replace it: --set host=HOST")
        #expect(SharedCauses(cluster).merged([message, message]) == [message])
    }

    @Test("keys that differ in their fingerprints have one cause; other causes stay apart, in their order")
    func others() {
        let (first, second) = (cluster.hosts[0], cluster.hosts[1])
        let told = told([
            message(first, "offers SHA256:abc+/1=", next: "rollbook hosts trust master1 --fingerprint SHA256:abc+/1="),
            message(second, "no route"),
            message(second, "offers SHA256:xyz", next: "rollbook hosts trust master2 --fingerprint SHA256:xyz"),
        ])
        #expect(
            told == [
                "rollbook: unreachable: master1, master2: offers SHA256:… Nothing was sent. "
                    + "Next: for each host, as for master1: rollbook hosts trust master1 --fingerprint SHA256:abc+/1=",
                "rollbook: unreachable: master2: no route. Nothing was sent.",
            ]
        )
    }
}
