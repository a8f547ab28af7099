import ClusterModel
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Firewalls of hosts")
struct HostFirewallTests {
    /// Whether firewalld, with this in its zone `public` of eth0, lets an address in at a port.
    private func admits(
        _ zone: String,
        _ port: Int,
        from address: String,
        through interface: String? = "eth0"
    ) throws -> Bool {
        let listing = FirewalldListing(
            zones: """
                docker (active)
                  target: ACCEPT
                  interfaces: docker0
                home (active)
                  target: default
                  sources: 10.9.1.0/24 ipset:homes
                  ports: 22/tcp
                public (active)
                  target: default
                  interfaces: eth0
                \(zone)
                """.split(separator: "\n").map(String.init),
            policies: """
                inwards (active)
                  target: CONTINUE
                  ingress-zones: ANY
                  egress-zones: HOST
                  ports: 7777/tcp
                through (active)
                  target: ACCEPT
                  ingress-zones: ANY
                  egress-zones: docker
                """.split(separator: "\n").map(String.init),
            services: [
                "kube-control-plane", "  ports: ", "  includes: etcd-client kube-api kube-control-plane", "kube-api",
                "  ports: 6443/tcp", "etcd-client", "  ports: 2379/tcp",
            ],
            sets: ["masters", "  type: hash:net", "  entries: 10.9.0.0/28 10.9.0.40", "homes", "  entries: 10.9.2.2"]
        )
        let peer = try #require(IPAddress(address))
        let firewall = listing.firewall(default: "public")
        return try #require(firewall.zone(of: peer, through: interface)).admits(.tcp(port), from: peer)
    }

    @Test(
        "firewalld's ports, services and rich rules count for those whom they are for",
        arguments: [
            ("  ports: 2379-2380/tcp 10250/udp", 2380, "10.9.0.11", true),
            ("  ports: 10250/udp", 10250, "10.9.0.11", false),
            ("  services: ssh kube-control-plane", 2379, "10.9.0.11", true),
            ("  services: ssh kube-control-plane", 10250, "10.9.0.11", false),
            (
                rich(#"source address="10.9.0.0/24" port port="2379-2380" protocol="tcp" accept"#), 2379, "10.9.0.11",
                true
            ),
            (
                rich(#"source address="10.9.0.0/24" port port="2379-2380" protocol="tcp" accept"#), 2379, "10.8.0.11",
                false
            ),
            (rich(#"source address="10.9.0.0/255.255.255.0" service name="kube-api" accept"#), 6443, "10.9.0.11", true),
            (rich(#"source address="10.9.0.11" accept"#), 10250, "10.9.0.11", true),
            (rich(#"source ipset="masters" port port="2379" protocol="tcp" accept"#), 2379, "10.9.0.40", true),
            (rich(#"source ipset="masters" port port="2379" protocol="tcp" accept"#), 2379, "10.9.0.41", false),
            (rich(#"source ipset="unknown" accept"#), 2379, "10.9.0.40", false),
            (rich(#"source NOT address="10.9.0.0/24" drop"#) + "\n  ports: 6443/tcp", 6443, "10.9.0.11", true),
            (rich(#"source address="10.9.0.11" reject"#) + "\n  ports: 6443/tcp", 6443, "10.9.0.11", false),
            (rich(#"priority="10" source address="10.9.0.11" drop"#) + "\n  ports: 6443/tcp", 6443, "10.9.0.11", true),
            (rich(#"port port="6443" protocol="tcp" log prefix="accept " level="info""#), 6443, "10.9.0.11", false),
            (rich(#"source-port port="6443" protocol="tcp" accept"#), 6443, "10.9.0.11", false),
            (rich(#"protocol value="vrrp" accept"#), 6443, "10.9.0.11", false),
            (rich(#"source mac="00:11:22:33:44:55" accept"#), 6443, "10.9.0.11", false),
            ("  target: ACCEPT", 6443, "10.9.0.11", true), ("", 7777, "10.9.0.11", true),
            // Addresses of a zone go there, whatever interface they come through.
            ("  ports: 6443/tcp", 6443, "10.9.1.9", false), ("  ports: 6443/tcp", 22, "10.9.2.2", true),
        ]
    )
    func firewalld(zone: String, port: Int, address: String, isOpen: Bool) throws {
        #expect(try admits(zone, port, from: address) == isOpen)
    }

    private static func rich(_ rule: String) -> String {
        "  rich rules: \n\trule " + (rule.hasPrefix("priority") ? "" : "family=\"ipv4\" ") + rule
    }

    @Test("a zone of containers' bridges says nothing of what comes from other hosts")
    func bridges() throws {
        #expect(try !admits("", 6443, from: "10.9.0.11"))
        #expect(try !admits("", 6443, from: "10.9.0.11", through: nil))
        #expect(try admits("", 6443, from: "10.9.0.11", through: "docker0"))
    }

    @Test(
        "of ufw's rules the first about a connection counts",
        arguments: [
            (["allow tcp 2379:2380 0.0.0.0/0 any 10.9.0.0/24 in"], 2380, "10.9.0.11", true),
            (["allow tcp 2379:2380 0.0.0.0/0 any 10.9.0.0/24 in"], 2380, "10.8.0.11", false),
            (
                ["deny tcp 6443 0.0.0.0/0 any 10.9.0.11 in", "allow any any 0.0.0.0/0 any 10.9.0.0/24 in"], 6443,
                "10.9.0.11", false
            ),
            (["allow any any 0.0.0.0/0 any 10.9.0.0/24 in"], 6443, "10.9.0.11", true),
            (["allow tcp 6443 ::/0 any ::/0 in"], 6443, "10.9.0.11", false),
            (["allow tcp 6443 ::/0 any ::/0 in"], 6443, "fd00::1", true),
            (["allow tcp 6443 0.0.0.0/0 any 0.0.0.0/0 in_eth1"], 6443, "10.9.0.11", false),
            (["limit tcp 6443 0.0.0.0/0 any 0.0.0.0/0 in_eth0"], 6443, "10.9.0.11", true),
            (["allow tcp 6443 0.0.0.0/0 any 0.0.0.0/0"], 6443, "10.9.0.11", true),
            (["allow tcp 6443 0.0.0.0/0 any 0.0.0.0/0 out"], 6443, "10.9.0.11", false),
            (["route:allow tcp 6443 0.0.0.0/0 any 0.0.0.0/0 in"], 6443, "10.9.0.11", false),
            (["DEFAULT_INPUT_POLICY=\"ACCEPT\""], 6443, "10.9.0.11", true),
            (["DEFAULT_INPUT_POLICY=\"DROP\""], 6443, "10.9.0.11", false),
        ]
    )
    func ufw(lines: [String], port: Int, address: String, isOpen: Bool) throws {
        let peer = try #require(IPAddress(address))
        let firewall = try #require(HostFirewall.ufw(["running"] + lines, interface: "eth0"))
        #expect(firewall.zone(of: peer, through: "eth0")?.admits(.tcp(port), from: peer) == isOpen)
    }

    @Test(
        "a rule for one protocol lets no other in",
        arguments: [
            ("allow any any 224.0.0.18 any 0.0.0.0/0 in", [Traffic.vrrp]),
            ("allow vrrp any 0.0.0.0/0 any 10.9.0.11 in", [.vrrp]),
            ("allow udp 4789,8472 0.0.0.0/0 any 0.0.0.0/0 in", [.udp(8472)]),
            ("allow any 8472 0.0.0.0/0 any 0.0.0.0/0 in", [.tcp(8472), .udp(8472)]),
            ("allow tcp any 0.0.0.0/0 any 0.0.0.0/0 in", [.tcp(8472)]),
            ("allow any any 224.0.0.251 any 0.0.0.0/0 in", []),
            ("allow esp any 0.0.0.0/0 any 0.0.0.0/0 in", []),
        ]
    )
    func protocols(line: String, admitted: [Traffic]) throws {
        let peer = try #require(IPAddress("10.9.0.11"))
        let firewall = try #require(HostFirewall.ufw(["running", line], interface: nil))
        let all: [Traffic] = [.tcp(8472), .udp(8472), .vrrp]
        #expect(all.filter { firewall.admits($0, from: peer, through: nil) } == admitted)
    }

    @Test("firewall-open lets in nobody but the cluster's hosts, its pods and the named clients, and etcd only its own")
    func opened() throws {
        let cluster = Cluster.sample(masters: 2, workers: 2, loadBalancers: 2)
        let (pods, clients) = (try CIDR("10.244.0.0/16"), try CIDR("192.0.2.0/24"))
        for host in cluster.hosts {
            let needs = NeededTraffic(host: host, cluster: cluster).all(pods: [pods], clients: [clients])
            let strangers = Set(needs.map(\.source).filter { cluster.named([$0.first]).isEmpty })
            #expect(strangers == [host.isNode ? pods : clients])
            let toEtcd = needs.filter { [2379, 2380].contains($0.traffic.port) }.map {
                cluster.named([$0.source.first])
            }
            #expect(toEtcd.allSatisfy { $0.hasPrefix("master") } && toEtcd.isEmpty != host.has(.master))
        }
    }

    @Test("only those count that have to get in, each at its ports")
    func callers() throws {
        let cluster = Cluster.sample(masters: 2, workers: 1, loadBalancers: 1)
        func told(_ name: String) throws -> [String] {
            let host = try #require(cluster.hosts.first { $0.name.text == name })
            return DialPlan.callers(of: host, in: cluster).map { port, addresses in
                "\(port): \(addresses.map(\.description).joined(separator: " "))"
            }
        }
        #expect(try told("master1") == ["2379: 10.0.1.2", "2380: 10.0.1.2", "6443: 10.0.3.1", "10250: 10.0.1.2"])
        #expect(try told("worker1") == ["10250: 10.0.1.1 10.0.1.2"])
        #expect(try told("lb1") == ["6443: 10.0.1.1 10.0.1.2 10.0.2.1"])
    }

    @Test(
        "no command that is advised opens a port to everybody",
        arguments: [
            ("inet f i", "fd00::1", "nft insert rule inet f i ip6 saddr fd00::1 tcp dport 2379 accept"),
            ("inet f i", "10.9.0.11", "nft insert rule inet f i ip saddr 10.9.0.11 tcp dport 2379 accept"),
            ("iptables INPUT", "10.9.0.11", "iptables -I INPUT -p tcp -s 10.9.0.11 --dport 2379 -j ACCEPT"),
        ]
    )
    func advice(chain: String, address: String, command: String) throws {
        let host = HostSecurity.Value(
            firewalls: [],
            hasFailedFirewalld: nil,
            interface: "eth0",
            dropping: [chain],
            selinux: nil,
            selinuxAtBoot: nil,
            hasContainerPolicy: false,
            haproxyMayConnect: nil,
            isAppArmorOn: false,
            hasAppArmorParser: false
        )
        #expect(host.opening(2379, for: try #require(IPAddress(address)))?.hasPrefix(command) == true)
    }

    @Test("rules of iptables that could not be listed do not count as none")
    func unlisted() async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("firewall-cmd", #"case $* in *--list-all-zones) printf 'public\n  target: default\n' ;; esac"#)
        try tree.program("ip6tables-save", ":")
        let fact = FirewalldReload()

        try tree.program("iptables-save", "echo '-A INPUT -j DROP'")
        #expect(try fact.parse(try await tree.run(fact.command)).foreignRules == 1)

        try tree.program("iptables-save", "exit 1")
        let answer = try await tree.run(fact.command)
        #expect(throws: IncompleteAnswer.self) { try fact.parse(answer) }
    }

    @Test("firewalld is asked for the services and address sets in use, also for those that services include")
    func asked() async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program(
            "firewall-cmd",
            #"""
            echo "$*" >>@/calls
            case $* in
            --state) echo running ;;
            --get-active-zones) printf 'public (default)\n  interfaces: eth0\n' ;;
            --get-default-zone) echo public ;;
            *--list-all)
                printf 'public (default, active)\n  target: default\n  interfaces: eth0\n  services: plane ssh\n  rich rules: \n'
                printf '\trule family="ipv4" source ipset="peers" service name="node" accept\n' ;;
            --info-service=plane) printf 'plane\n  ports: \n  includes: api\n' ;;
            --info-service=api) printf 'api\n  ports: 6443/tcp\n  includes: plane\n' ;;
            --info-service=node) printf 'node\n  ports: 10250/tcp\n' ;;
            --info-ipset=peers) printf 'peers\n  type: hash:ip\n  entries: 10.9.0.12\n' ;;
            *) exit 1 ;;
            esac
            """#
        )
        try tree.program("ip", "echo '2: eth0    inet 10.0.1.1/24 brd 10.0.1.255 scope global eth0'")
        try tree.program("nft", "exit 1")
        let host = try #require(Cluster.sample().hosts.first)
        let fact = HostSecurity(of: host)
        let value = try fact.parse(try await tree.run(fact.command))
        #expect(value.interface == "eth0")
        let firewall = try #require(value.firewalls.first)
        let master = try #require(IPAddress("10.9.0.12"))
        let stranger = try #require(IPAddress("10.9.0.13"))
        let zone = try #require(firewall.zone(of: master, through: value.interface))
        #expect(
            zone.admits(.tcp(6443), from: stranger) && zone.admits(.tcp(10250), from: master)
                && !zone.admits(.tcp(10250), from: stranger)
        )
    }
}
