import ClusterModel
import Manifests
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// A running cluster with master1 to master3 at 10.0.1.1 and on, worker1 at 10.0.2.1, and the VIP 10.0.3.100.
private struct RunningCluster: DraftHosts {
    /// Host names by address; 10.0.9.9 is a workstation.
    var machines = [
        "10.0.1.1": "master1", "10.0.1.2": "master2", "10.0.1.3": "master3", "10.0.2.1": "worker1", "10.0.3.1": "lb1",
        "10.0.3.2": "lb2", "10.0.4.1": "db1", "10.0.9.9": "desk",
    ]
    var unknownKeys: Set<String> = []
    var proxies: Set = ["lb1", "lb2"]
    var clients = ["10.0.3.1", "10.0.3.2", "10.0.9.9", "10.244.1.5", "10.0.2.1"]
    var endpoint = "api.example:6443"
    var resolved = ["10.0.3.100"]
    var etcdServers = "https://127.0.0.1:2379"
    var etcdPods = ["master1", "master2", "master3"]
    var moreNodes = ""
    var peers = ""
    /// What `sudo -l` prints on every host.
    var sudo = ""
    /// The hosts that have another cluster's CA.
    var foreign: Set<String> = []
    /// What master1's kubelet reports as its InternalIP.
    var reported = "10.0.1.1"

    func inventory(of draft: InventoryDraft) throws -> Cluster {
        let context = InventoryContext(
            homeDirectory: "/home/op",
            user: "op",
            workingDirectory: "/srv/ops",
            defaultIdentityFiles: [],
            sshDefaults: PlanGoldenTests.NoConfiguration()
        )
        let text = InventoryText(draft, comment: "").text
        return try InventoryLoader.load(Array(text.utf8), path: "i.yaml", context: context).cluster
    }

    func login(_ given: InventoryDraft.Login, for address: String, like first: String) -> InventoryDraft.Login { given }

    func open(_ draft: InventoryDraft) async throws -> (cluster: Cluster, facts: FactCache) {
        let trial = EngineTrial(try inventory(of: draft))
        for host in trial.cluster.hosts {
            let address = host.ssh.address
            let name = machines[address]
            trial.hosts[host.name.text].isUp = name != nil && !unknownKeys.contains(address)
            trial.hosts[host.name.text].responder = { _, script, _ in
                answer(script, on: name ?? "").map { CommandResult(text: $0) }
            }
        }
        return (trial.cluster, FactCache(cluster: trial.cluster, connections: trial.hosts, parallel: 4))
    }

    func hasKey(for host: Host) -> Bool { !unknownKeys.contains(host.ssh.address) }

    private func answer(_ script: String, on name: String) -> String? {
        switch script {
        case "\(Script.packFiles)":
            let flags = "--etcd-servers=\(etcdServers)', '--client-ca-file=/etc/kubernetes/ssl/ca.crt"
            let manifest = "spec: { containers: [{ command: [kube-apiserver, '\(flags)'] }] }"
            return name.hasPrefix("master")
                ? FileTexts.packed(["/etc/kubernetes/manifests/kube-apiserver.yaml": manifest]) : ""
        case "\(Script.certificateAuthority)":
            return String(repeating: foreign.contains(name) ? "b" : "a", count: 64) + "\n"
        case "\(Script.nodeTraces)": return "[files]\n/etc/kubernetes/kubelet.conf\n[claim]\n[end]\n"
        case "\(Script.clusterMembers)":
            let masters = (1...3).map {
                "node\tmaster\($0)\tmaster\tlinux\tInternalIP=10.0.1.\($0) ExternalIP=192.0.2.\($0)"
            }
            let others = ["node\tworker1\t\tlinux\tInternalIP=10.0.2.1"] + etcdPods.map { "pod\tetcd\t\($0)\t" }
            return (masters + others).asText.replacing("=10.0.1.1 ", with: "=\(reported) ")
                + "pod\tkube-apiserver\tmaster1\t10.0.1.1:6443\n" + moreNodes + "uid\t3fa9c1d2-0000\nend\n"
        case "\(Script.configMapText)":
            return ConfigMapText.answer(
                "clusterName: kubernetes\ncontrolPlaneEndpoint: '\(endpoint)'\nnetworking: { podSubnet: 10.244.0.0/16 }"
            )
        case "\(Script.rootAccess)":
            return "[user]\n0\n[login]\nops\n[sudo]\n\(sudo)\n[capabilities]\n000001ffffffffff\n[end]\n"
        case "\(Script.endpointAddress)": return resolved.asText
        case "\(Script.apiClients)": return "[clients]\n\(clients.asText)[end]\n"
        case "\(Script.hostAddresses)":
            let own = machines.filter { $0.value == name }.map { "eth0 \($0.key)/24" }
            return "[addresses]\n\(own.asText)[keepalived]\nkeepalived none none\n[configured]\n[processes]\n[end]\n"
        case "\(Script.machineIdentity)":
            return Fixtures.answer(MachineIdentity.name, "debian-12-worker").text.replacing("worker1", with: name)
        case "\(Script.etcdInstallation)":
            return Fixtures.answer(EtcdInstallation.name, "lab-master1").text.replacing(
                "/var/lib/etcd",
                with: "/srv/etcd"
            )
        case "\(Script.loadBalancerState)":
            let text = String(decoding: Fixtures.bytes("planned/host.load-balancer/loadBalancer") ?? [], as: UTF8.self)
            let vip = resolved.first == "10.0.3.1" ? "10.9.9.9" : "10.0.3.100"
            let own = text.replacing("{vip}", with: vip).replacing("advert_int 1\n", with: "advert_int 1\n\(peers)")
                .replacing("*:6443", with: "*:\(endpoint.suffix(4))")
            return proxies.contains(name)
                ? own : own.replacing(/(?s)\[backends\].*\[nonlocal\]/, with: "[backends]\n[nonlocal]")
        default: return nil
        }
    }
}

@Suite("The inventory of a running cluster")
struct DiscoveryTests {
    private func discover(
        from address: String = "10.0.1.2",
        naming balancers: [String] = [],
        _ change: (inout RunningCluster) -> Void = { _ in }
    ) async throws -> (found: DiscoveredCluster, cluster: Cluster) {
        var running = RunningCluster()
        change(&running)
        let found = try await DiscoveredCluster(from: address, login: .init(user: "ops"), balancers: balancers, running)
        return (found, try running.inventory(of: found.draft))
    }

    private func names(_ role: Role, _ cluster: Cluster) -> [String] { cluster.hosts(in: role).map(\.name.text) }

    @Test("hosts, the VIP, folders and a unique id are found, and a client that is no load balancer is left out")
    func stacked() async throws {
        let (found, cluster) = try await discover()
        #expect(cluster.hosts.map(\.name.text) == ["master1", "master2", "master3", "worker1", "lb1", "lb2"])
        #expect(cluster.id.text == "cluster-3fa9c1" && cluster.vip == "10.0.3.100" && cluster.topology == .stacked)
        #expect(cluster.paths.etcdData == "/srv/etcd" && cluster.paths.pki == "/etc/kubernetes/ssl")
        #expect(cluster.networks.pods == "10.244.0.0/16" && cluster.hosts.allSatisfy { $0.ssh.user == "ops" })
        #expect(found.problems.isEmpty && found.gaps.isEmpty, "\(found.problems) \(found.gaps)")
    }

    @Test(
        "a sudo that records output is named for each master, unless a later default or a tag exempts the user",
        arguments: [
            ("log_output", "", 3), ("log_stdout", "", 3), ("env_reset", "LOG_OUTPUT: ", 3),
            ("log_output, !log_output", "", 0), ("log_output", "NOLOG_OUTPUT: ", 0), ("log_input", "", 0),
            ("log_output\n    Defaults!/usr/bin/sudoreplay env_reset, !log_output", "", 3),
            ("env_reset\n    Defaults>root log_output", "", 3),
        ]
    )
    func outputLog(defaults: String, tag: String, count: Int) async throws {
        let (found, _) = try await discover {
            $0.sudo = """
                Matching Defaults entries for ops on master1:
                    \(defaults)

                User ops may run the following commands on master1:
                    (ALL : ALL) \(tag)NOPASSWD: ALL
                """
        }
        #expect(found.warnings.count == count, "\(found.warnings)")
    }

    @Test(
        "the other nodes get the kind of address that the operator used",
        arguments: [
            ("192.0.2.2", ["192.0.2.1", "192.0.2.2", "192.0.2.3", "10.0.2.1"]),
            ("master2.example", ["master1.example", "master2.example", "master3.example", "worker1.example"]),
            ("alias", ["10.0.1.1", "alias", "10.0.1.3", "10.0.2.1"]),
            ("10.0.3.100", ["10.0.1.1", "10.0.1.2", "10.0.1.3", "10.0.2.1"]),
        ]
    )
    func addresses(given: String, expected: [String]) async throws {
        let (_, cluster) = try await discover(from: given) { $0.machines[given] = "master2" }
        #expect(cluster.nodes.map(\.ssh.address) == expected)
        #expect(cluster.nodes.map(\.clusterAddress) == ["10.0.1.1", "10.0.1.2", "10.0.1.3", "10.0.2.1"])
    }

    @Test("a host that is down stays in the inventory; Windows and other machines are left out")
    func problems() async throws {
        let (found, cluster) = try await discover {
            $0.machines["10.0.1.3"] = nil
            $0.moreNodes = "node\twin\t\twindows\tInternalIP=10.0.2.2\nnode\tall\t\tlinux\tInternalIP=10.0.2.3\n"
        }
        #expect(Set(found.problems.keys) == ["master3", "all-2"] && names(.worker, cluster) == ["all-2", "worker1"])
        #expect(found.gaps == ["win is left out: it runs Windows"])

        let (twin, _) = try await discover(from: "192.0.2.2") {
            $0.machines.merge(["192.0.2.1": "desk", "192.0.2.2": "master2", "192.0.2.3": "master3"]) { $1 }
        }
        #expect(
            twin.problems["master1"]?.event.hasSuffix("192.0.2.1 does not have the node's address 10.0.1.1") == true
        )
        let (other, rest) = try await discover { $0.foreign = ["master3"] }
        #expect(other.problems["master3"]?.event.hasSuffix("has the CA of another cluster") == true)
        #expect(names(.master, rest) == ["master1", "master2"])
    }

    @Test("an InternalIP that is the VIP, or another node's too, is not written")
    func reportedAddresses() async throws {
        let (_, cluster) = try await discover { $0.reported = "10.0.3.100" }
        #expect(cluster.vip == "10.0.3.100" && cluster.hosts[0].ssh.address == "10.0.1.1")
        let (found, shared) = try await discover { $0.reported = "10.0.2.1" }
        #expect(shared.hosts[0].ssh.address == "10.0.1.1" && names(.worker, shared) == [])
        #expect(found.problems["worker1"]?.event.contains("no address of its own") == true)
    }

    @Test("etcd is found on hosts of its own, as a unit on the masters, and on a worker")
    func etcd() async throws {
        let (_, apart) = try await discover {
            ($0.etcdPods, $0.etcdServers) = ([], "https://10.0.4.1:2379,https://10.0.4.2:2379")
        }
        #expect(apart.topology == .external && names(.etcd, apart) == ["db1", "etcd-2"])
        let servers = (1...3).map { "https://10.0.1.\($0):2379" }.joined(separator: ",")
        let (_, units) = try await discover { ($0.etcdPods, $0.etcdServers) = ([], servers) }
        #expect(units.topology == .external && units.etcdHosts == units.hosts(in: .master))
        let (_, aliased) = try await discover {
            ($0.etcdPods, $0.etcdServers) = ([], servers.replacing("10.0.1.3", with: "master3.example"))
            $0.machines["master3.example"] = "master3"
        }
        #expect(aliased.etcdHosts == aliased.hosts(in: .master))
        let (found, mixed) = try await discover { $0.etcdPods = ["master1", "master2", "worker1"] }
        #expect(mixed.etcdHosts.count == 4 && found.gaps.first?.hasPrefix("master3 has no pod of etcd") == true)
    }

    @Test("a client without a known host key is not contacted, unless the operator names it")
    func strangers() async throws {
        let (found, cluster) = try await discover { $0.unknownKeys = ["10.0.3.1", "10.0.3.2"] }
        #expect(cluster.vip == "10.0.3.100" && names(.loadBalancer, cluster) == [] && found.problems.isEmpty)
        #expect(found.gaps.count == 2 && found.gaps.last?.hasSuffix("were not contacted: 10.0.3.1, 10.0.3.2") == true)
        let (named, listed) = try await discover(naming: ["10.0.3.2"]) { $0.unknownKeys = ["10.0.3.2"] }
        #expect(
            Set(names(.loadBalancer, listed)) == ["lb1", "load-balancer"]
                && Array(named.problems.keys) == ["load-balancer"]
        )
    }

    @Test("load balancers are also found as peers of keepalived, on the masters, and without a VIP")
    func balancers() async throws {
        let (lone, _) = try await discover { $0.clients = ["10.0.3.1"] }
        #expect(lone.gaps.first?.hasPrefix("only one load balancer was found") == true)
        let (_, peers) = try await discover { ($0.clients, $0.peers) = (["10.0.3.1"], "unicast_peer {\n10.0.3.2\n}\n") }
        #expect(names(.loadBalancer, peers) == ["lb1", "lb2"])
        let (_, shared) = try await discover {
            ($0.proxies, $0.endpoint) = (["master1", "master2"], "api.example:8443")
        }
        #expect(names(.loadBalancer, shared) == ["master1", "master2"] && shared.loadBalancerPort == 8443)
        let (_, single) = try await discover { ($0.proxies, $0.resolved) = (["lb1"], ["10.0.3.1"]) }
        #expect(single.vip == nil && names(.loadBalancer, single) == ["lb1"])
        let (_, named) = try await discover(naming: ["lb.example"]) {
            ($0.proxies, $0.resolved, $0.machines["lb.example"]) = (["lb1"], ["10.0.3.1"], "lb1")
        }
        #expect(named.vip == nil && named.hosts(in: .loadBalancer).map(\.clusterAddress) == ["10.0.3.1"])
    }

    @Test(
        "an endpoint that is no single address gives no VIP, and the reason",
        arguments: [
            ("api.example:6443", ["192.0.2.8", "192.0.2.9"], "resolves to 192.0.2.8, 192.0.2.9"),
            ("10.0.1.1:6443", [], "leads to a node"), ("localhost:6443", ["127.0.0.1"], "resolves to 127.0.0.1"),
            ("", [], "has no controlPlaneEndpoint"),
        ]
    )
    func noVIP(endpoint: String, resolved: [String], reason: String) async throws {
        let (found, cluster) = try await discover { ($0.endpoint, $0.resolved, $0.proxies) = (endpoint, resolved, []) }
        #expect(cluster.vip == nil && found.gaps.first?.contains(reason) == true, "\(found.gaps)")
    }

    @Test("a worker is refused, with the way to a master")
    func worker() async {
        let refusal = await #expect(throws: OperatorMessage.self) { try await discover(from: "10.0.2.1") }
        #expect(
            refusal?.event.hasPrefix("it is not a master") == true
                && refusal?.next?.contains("kubectl get nodes") == true
        )
    }
}
