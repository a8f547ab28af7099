import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The ingress block of a load balancer")
struct IngressBlockTests {
    private static let web = IngressPort(port: 80, nodePort: 30080)

    private func cluster(
        _ id: String = "prod",
        workers: Int = 2,
        vip: String = "10.0.9.1",
        ports: [IngressPort]? = [web]
    )
        throws -> Cluster
    {
        var cluster = Cluster(id: try #require(ClusterID(id)), vip: vip, hosts: Cluster.sample(workers: workers).hosts)
        cluster.ingress = ports
        return cluster
    }

    private func edit(_ text: String, _ cluster: Cluster, _ parameters: [String: JSONValue] = [:]) throws -> String {
        let files = BalancerFiles([cluster.paths.haproxy: text])
        return try ConfigureIngress(parameters: parameters).edit(files, in: cluster).files.edited.first?.value ?? text
    }

    private func servers(_ text: String) -> [String] {
        HAProxyBackends(text.lines).sections.flatMap(\.servers).map { "\($0.name):\($0.port ?? 0)" }
    }

    @Test("it stands beside the API's block, neither disturbs the other, and it goes with the inventory's ports")
    func beside() throws {
        let api = try SharedProxyTests.configure("defaults\n", in: cluster(), with: [:]).text
        let both = try edit(api, cluster())
        #expect(both.hasPrefix(api) && servers(both).suffix(2) == ["worker1:30080", "worker2:30080"])
        #expect(try edit(both, cluster()) == both)
        #expect(try SharedProxyTests.configure(both, in: cluster(), with: [:]).text == both)
        #expect(try edit(both, cluster(ports: nil)) == api)
    }

    @Test("checks and the PROXY protocol are as the inventory says")
    func options() throws {
        var secure = IngressPort(port: 443, nodePort: 30443)
        (secure.check, secure.checkPort, secure.proxyProtocol) = ("/healthz", 32000, true)
        let text = try edit("defaults\n", cluster(ports: [secure]))
        #expect(text.contains("option httpchk GET /healthz\n") && text.contains("rise 2 port 32000 send-proxy-v2\n"))
        #expect(try !edit("defaults\n", cluster()).contains("httpchk"))
    }

    @Test("joins and removals change the servers and nothing else")
    func serversOnly() throws {
        let old = try edit("defaults\n", cluster(ports: [Self.web, IngressPort(port: 443, nodePort: 30443)]))
        let parameters: [String: JSONValue] = ["serversOnly": .bool(true), "leaving": .string("worker1")]
        let new = try edit(old, cluster(workers: 3, ports: [IngressPort(port: 81, nodePort: 31000)]), parameters)
        #expect(servers(new) == ["worker2:30080", "worker3:30080", "worker2:30443", "worker3:30443"])
        #expect(try servers(edit(old, cluster(workers: 1), parameters)).first == "master1:30080")
    }

    @Test("a change by hand is not lost unasked")
    func byHand() throws {
        let own = try edit("defaults\n", cluster()).replacing("retries 3", with: "retries 9")
        #expect(throws: OperatorMessage.self) { try edit(own, cluster()) }
        #expect(try edit(own, cluster(workers: 3), ["serversOnly": .bool(true)]) == own)
        #expect(try edit(own, cluster(), ["overwrite": .bool(true)]).contains("retries 3"))
    }

    @Test("a copied inventory with the same id and VIP does not take the block over unasked")
    func copied() throws {
        let theirs = try edit("defaults\n", cluster())
        var copy = SharedProxyTests.cluster(net: 7, port: 8443)
        #expect(throws: OperatorMessage.self) { try edit(theirs, copy) }
        copy.ingress = [Self.web]
        #expect(throws: OperatorMessage.self) { try edit(theirs, copy) }
        #expect(try edit(theirs, copy, ["serversOnly": .bool(true)]) == theirs)
    }

    @Test("another cluster may have the same port at another VIP, and its block stays")
    func shared() throws {
        let one = try edit("defaults\n", cluster())
        let both = try edit(one, cluster("staging", vip: "10.0.9.2"))
        #expect(both.hasPrefix(one) && both.contains("listen staging-ingress-80"))
        #expect(try edit(both, cluster("staging", vip: "10.0.9.2", ports: nil)) == one)
        #expect(throws: OperatorMessage.self) { try edit(one, cluster("staging"), ["overwrite": .bool(true)]) }
    }
}
