import RunEngine
import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The managed part of a load balancer's files")
struct BalancerFilesTests {
    private let cluster = Cluster.sample()
    private var masters: [Host] { cluster.hosts(in: .master) }

    static let haproxy = """
        listen api
          bind 10.0.9.1:6443
          stats auth admin:hunter2
          server first 10.0.1.1:6443 check inter 10s fall 2 # old
        # The shop.
        listen ingress
          bind :443
          server web 10.0.2.1:30443

        """

    private static let nginx = """
        stream {
          upstream api {
            server 10.0.1.1:6443;
          }
          server {
            listen 6443;
            proxy_pass api;
          }
          # The shop.
          server { listen 443; proxy_pass 10.0.2.1:30443; }
        }

        """

    private func proxy(_ text: String) -> ProxyConfiguration {
        ProxyConfiguration(files: BalancerFiles(["/f": text]), isNginx: text.contains("{"), cluster: cluster)
    }

    @Test("only the API's part is replaced, once, and a change by hand is found", arguments: [haproxy, nginx])
    func replaced(old: String) throws {
        var first = proxy(old)
        #expect(first.faults(masters: masters).count == 2)
        try first.write(nil, masters: masters)
        let new = try #require(first.files.edited["/f"])
        #expect(first.faults(masters: masters) == [] && new.hasSuffix(old.split(separator: "# The shop.")[1]))
        #expect(!"\(first.files.changes)".contains("hunter2"))
        var second = proxy(new)
        try second.write(nil, masters: masters)
        #expect(second.files.edited == [:])
        #expect(proxy(new.replacing("4h", with: "5h")).files.isChangedByHand)
        _ = second.list(removing: .init(leaving: [masters[2]]))
        #expect(second.faults(masters: masters).count == 1 && !second.files.isChangedByHand)
    }

    @Test("a configuration written by hand gets missing masters, and nothing else", arguments: [haproxy, nginx])
    func listed(old: String) {
        var own = proxy(old)
        _ = own.list(removing: .init(prunes: true))
        #expect(own.faults(masters: masters) == [] && own.files.lines.filter(old.lines.contains) == old.lines)
    }

    @Test("a frontend that also serves other ports is refused, and slow checks are named")
    func judged() {
        var own = proxy(Self.haproxy.replacing("10.0.9.1:6443", with: ":6443,:80"))
        #expect(throws: OperatorMessage.self) { try own.write(nil, masters: masters) }
        #expect(HAProxyBackends(Self.haproxy.lines).slowness(for: cluster)?.hasSuffix("20 s") == true)
    }

    @Test("a new load balancer agrees with its peer, and needs an interface that reaches the VIP")
    func peer() throws {
        var first = VRRPConfiguration(files: BalancerFiles([:]), vip: "10.0.9.1", cluster: cluster.id)
        var second = first
        #expect(throws: OperatorMessage.self) {
            try first.write(nil, main: "/k", proxy: "haproxy", interface: nil, rank: 0, peer: nil)
        }
        try first.write(nil, main: "/k", proxy: "haproxy", interface: "eth0", rank: 0, peer: nil)
        try second.write(nil, main: "/k", proxy: "haproxy", interface: "ens3", rank: 1, peer: first)
        #expect(FailoverReview(masters[0], first.instance, peers: [(masters[1], second.instance)]).faults == [])
        #expect(first.instance?.priority != second.instance?.priority && !second.files.lines.joined().contains("eth0"))
    }

    @Test("a main file that is a link keeps what it has")
    func linkedMain() throws {
        let shop = "listen shop\n  bind :443\n  server web 10.0.2.1:30443\n"
        let files = BalancerFiles(["/srv/real.cfg": shop], layout: ConfigurationLayout(["start\t/srv/real.cfg"]))
        var own = ProxyConfiguration(files: files, isNginx: false, cluster: cluster)
        try own.write(nil, masters: masters)
        #expect(own.files.created == [] && own.files.edited["/srv/real.cfg"]?.hasPrefix(shop) == true)
    }

    private static func instance(_ address: String, password: String = "x") -> String {
        "vrrp_instance V {\n authentication {\n  auth_pass \(password)\n }\n virtual_ipaddress {\n  \(address)\n }\n}\n"
    }

    @Test("parameters hide no instance, or else the doubt is said")
    func parameters() {
        func read(_ text: String) -> VRRPConfiguration {
            VRRPConfiguration(files: BalancerFiles(["/k": text]), vip: "10.0.9.1", cluster: cluster.id)
        }
        let secret = read("$AUTH_PASS=long-password\n" + Self.instance("10.0.9.1", password: "${AUTH_PASS}"))
        #expect(secret.instance?.authDigest == "long-pas")
        #expect(read("$NET=10.0.9\n$VIP=${NET}.1\n" + Self.instance("$VIP")).instance != nil)
        #expect(read("$VIP=$VIP$VIP\n" + Self.instance("$VIP")).doubt != nil)
        #expect(read(Self.instance("${ELSEWHERE}")).doubt != nil)
    }

    @Test("a file that only another host includes is not edited")
    func otherHostsFile() throws {
        let layout = ConfigurationLayout(["id\tlb2", "start\t/k", "include\t/k\ta\t/a", "include\t/k\tb\t/b"])
        let own = Self.instance("10.0.9.1")
        let files = BalancerFiles(["/k": "@lb1 include a\n@lb2 include b\n", "/a": own, "/b": own], layout: layout)
        var vrrp = VRRPConfiguration(files: files, vip: "10.0.9.1", cluster: cluster.id)
        try vrrp.write(nil, main: "/k", proxy: "haproxy", interface: "eth0", rank: 1, peer: nil)
        #expect(Array(vrrp.files.edited.keys) == ["/b"])
    }

    @Test("killed before and after every call, it ends with the file loaded")
    func killed() async throws {
        let (matrix, whole) = try await ShippedRunbookCase(runbook: "load-balancers-configure", masters: 3).prepared()
        #expect(whole.endState.contains("lb1: loaded=haproxy "))
        let report = await matrix.check((whole.recordBlows + whole.boundaryBlows).map { [$0] }) {
            try await matrix.resumes(after: $0, as: whole)
        }
        #expect(report.failures.isEmpty && report.cases > 20, "\(report.summary)")
    }
}
