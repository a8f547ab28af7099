import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// Faults that leave every Node and every old pod Ready.
extension KubernetesHealthTests {
    private static func stuck(_ pod: String, on node: String, seconds: Int64 = 90) -> TroubledPods.Sandboxless {
        let workload = String(pod.drop { $0 != "/" }.dropFirst())
        let found = TroubledPods.Pod(["\(pod)-5d-x", node, "ReplicaSet/\(workload)-5d"])
        return TroubledPods.Sandboxless(pod: found, seconds: seconds, why: "no IP addresses available")
    }

    /// Two DNS pods, on worker1 and cloud-7; `answer` gives the code for a host and `service` or a pod's node.
    private func dns(silenced: Bool = false, _ answer: (String, String) -> Int?) -> ClusterHealth {
        let pods = [("worker1", "10.244.1.2"), ("cloud-7", "10.244.7.2")].map { node, address in
            EssentialServices.DNSPod(name: "coredns-\(node)", node: node, address: .init(host: address, port: 53))
        }
        return health(HealthScene(silences: Silences(silenced ? ["dns": "a NetworkPolicy"] : [:]))) { seen in
            seen.services?.dnsPods = pods
            for host in seen.probes.keys {
                seen.probes[host]?.answerCode = answer(host.text, "service")
                seen.probes[host]?.podAnswers = pods.map {
                    .init(address: $0.address.host, code: answer(host.text, $0.node))
                }
            }
        }
    }

    private func worse(_ after: ClusterHealth, than before: ClusterHealth) -> [String] {
        func snapshot(_ health: ClusterHealth) -> HealthSnapshot {
            HealthSnapshot(health, asked: Set(health.cluster.hosts.map(\.name)), silences: Silences())
        }
        return snapshot(after).findings(newSince: snapshot(before)).map { "\($0.name) \($0.state)" }
    }

    @Test("a Node that turns NotReady is not the run's fault if its host had no kubelet before the run")
    func reinstalledBeforeRun() {
        func health(with state: NodeHealth.Value, isReady: Bool) -> ClusterHealth {
            self.health { seen in
                seen.hosts[Self.worker] = state
                seen.nodes = Self.nodes(workers: [Self.node("worker1", isReady: isReady), Self.node("cloud-7")])
            }
        }
        func findings(with state: NodeHealth.Value) -> [String] {
            worse(health(with: state, isReady: false), than: health(with: state, isReady: true))
        }
        #expect(findings(with: NodeHealth.Value()).isEmpty)

        let unitOfAnotherName = NodeHealth.Value(server: "10.0.3.100:6443")
        #expect(findings(with: unitOfAnotherName) == ["node@worker1 down"])
        let kubeconfigElsewhere = NodeHealth.Value(units: ["kubelet": UnitState(["", "active", "enabled"])])
        #expect(findings(with: kubeconfigElsewhere) == ["node@worker1 down"])
    }

    @Test("pods without a sandbox are one cause, and a crashing network agent explains them")
    func sandboxes() {
        let stuck = [Self.stuck("shop/web", on: "worker1"), Self.stuck("shop/web", on: "cloud-7")]
        let broken = health { $0.pods?.sandboxless = stuck }
        #expect(causes(broken) == ["pod-network cloud-7 worker1"] && broken.exitCode == .partial)

        let agent = TroubledPods.Pod(["cilium/cilium-x", "worker1", "DaemonSet/cilium"])
        let dns = Self.stuck("kube-system/coredns", on: "worker1")
        let crashing = health { seen in
            seen.pods?.sandboxless = [dns]
            seen.pods?.unready = [
                .init(pod: dns.pod, seconds: 90, reason: "ContainerCreating"),
                .init(pod: agent, seconds: 90, reason: "CrashLoopBackOff"),
            ]
        }
        #expect(causes(crashing) == ["system-pods worker1 <- pod-network <- system-pods"])
    }

    @Test("a run waits for a young pod without a sandbox, and an older fault is not new after pods have moved")
    func sandboxesInRun() {
        func with(_ stuck: TroubledPods.Sandboxless...) -> ClusterHealth { health { $0.pods?.sandboxless = stuck } }
        let young = with(Self.stuck("shop/web", on: "worker1", seconds: 15))
        #expect(young.verdict == .well && worse(young, than: with()) == ["pod-network/shop/web@worker1 starting"])

        let before = with(Self.stuck("shop/web", on: "worker1"))
        #expect(worse(with(Self.stuck("shop/web", on: "cloud-7")), than: before) == [])
        #expect(worse(with(Self.stuck("bank/api", on: "worker1")), than: before) == [])
        #expect(
            worse(with(Self.stuck("bank/api", on: "cloud-7")), than: before) == ["pod-network/bank/api@cloud-7 down"]
        )
    }

    @Test("a Deployment that crashed before is not worse on its next node, but a DaemonSet is")
    func crashingPodMoves() {
        func crashing(_ owner: String, on node: String) -> ClusterHealth {
            let pod = TroubledPods.Pod(["kube-system/exporter-5d-x", node, owner])
            return health { $0.pods?.unready = [.init(pod: pod, seconds: 90, reason: "CrashLoopBackOff")] }
        }
        for (owner, count) in [("ReplicaSet/exporter-5d", 0), ("DaemonSet/exporter", 1)] {
            #expect(worse(crashing(owner, on: "cloud-7"), than: crashing(owner, on: "worker1")).count == count)
        }
    }

    @Test(
        "one unreachable DNS pod gives the same finding, whichever pod the Service picks",
        arguments: [0, nil] as [Int?]
    )
    func unreachableDNSPod(luck: Int?) {
        let health = dns { _, target in target == "service" ? luck : target == "worker1" ? 0 : nil }
        #expect(causes(health) == ["dns cloud-7"] && health.verdict == .degraded)
        #expect(
            health.down.first?.what.hasPrefix("DNS pod coredns-cloud-7 at 10.244.7.2 is Ready, but does not") == true
        )
        #expect(worse(dns { _, target in target == "cloud-7" ? 0 : nil }, than: health) == [])
    }

    @Test("neither a host without DNS nor a dead DNS pod excuses a host that had answers")
    func narrowDNSExcuse() {
        let after = dns { host, _ in ["master3", "worker1"].contains(host) ? nil : 0 }
        #expect(worse(after, than: dns { host, _ in host == "master3" ? nil : 0 }) == ["dns/queries@worker1 down"])
        #expect(worse(after, than: dns { _, target in target == "cloud-7" ? nil : 0 }).count == 2)
    }

    @Test("hosts that may not query other nodes' pods, and have a cache that answers, are no finding")
    func closedDNSPods() {
        #expect(dns { host, target in target == "service" || target == host ? 0 : nil }.findings == [])
    }

    @Test("silencing dns hides the hosts' queries, and no outage")
    func silencedDNS() {
        #expect(dns(silenced: true) { host, target in target == host ? 0 : nil }.verdict == .well)
        #expect(dns(silenced: true) { _, _ in 5 }.verdict == .well, "an access list refuses hosts")
        #expect(dns(silenced: true) { _, _ in ServiceProbe.serverFailure }.verdict == .down)

        let none = health(HealthScene(silences: Silences(["dns": "a NetworkPolicy"]))) { seen in
            seen.services?.dns = Self.service("cluster DNS", on: [])
            for host in seen.probes.keys { seen.probes[host]?.answerCode = nil }
        }
        #expect(none.outages == ["cluster DNS does not answer"])
        #expect(worse(none, than: dns { _, _ in nil }) == ["dns down"], "nor do lost queries excuse it in a run")
    }

    @Test("other silences hide what one application or node may intend, and no more")
    func otherSilences() {
        let scene = HealthScene(silences: Silences(["pod-network": "tests", "node-condition": "small disks"]))
        let (web, api) = (Self.stuck("shop/web", on: "worker1"), Self.stuck("bank/api", on: "worker1"))
        #expect(causes(health(scene) { $0.pods?.sandboxless = [web] }) == [])
        #expect(causes(health(scene) { $0.pods?.sandboxless = [web, api] }) == ["pod-network worker1"])

        let full = NodeEntry(
            name: "worker1",
            kubelet: "v1.35.1",
            isReady: true,
            reason: "KubeletReady",
            isCordoned: false,
            cordonedBy: nil,
            taints: ["node.kubernetes.io/disk-pressure:NoSchedule"],
            addresses: [],
            conditions: ["DiskPressure"]
        )
        #expect(causes(health(scene) { $0.nodes = Self.nodes(workers: [full, Self.node("cloud-7")]) }) == [])
        #expect(causes(health(scene) { $0.nodes = Self.nodes(workers: [full]) }) == ["capacity"])
    }

    @Test("with many DNS pods, each node queries three, and the nodes cover all")
    func manyDNSPods() {
        let pods = (1...8).map {
            EssentialServices.DNSPod(name: "\($0)", node: "n", address: .init(host: "10.0.0.\($0)", port: 53))
        }
        let shares = (0..<3).map(EssentialServices.Value(dnsPods: pods).dnsPods(forTurn:))
        #expect(shares.map(\.count) == [3, 3, 3] && Set(shares.joined()).count == 8)
    }

    @Test(
        "a VIP on the masters counts those that could take it",
        arguments: [
            (0, "eth0", 0, 3), (1, "eth0", 0, 2), (1, "lo", 0, 2), (2, "eth0", 1, 1), (3, "eth0", 1, 0),
            (0, "lo", 1, 0),
        ]
    )
    func vipOnMasters(movers: Int, link: String, spare: Int, findings: Int) {
        let plain = HealthScene(balancers: "", through: "ok").health
        let observations = plain.observations.enumerated().map { index, seen in
            var seen = seen
            seen.addresses = HostAddresses.Value(
                addresses: index == 0 ? [.init(link: link, prefix: "10.0.3.100/32")] : [],
                isKnown: true,
                keepalived: UnitState([]),
                isConfigured: false,
                mover: index < movers ? BalancingProcess(name: "kube-vip", isContained: true) : nil
            )
            return seen
        }
        var above = KubernetesObservation()
        for master in Self.masters { above.hosts[master] = NodeHealth.Value(running: Self.programs) }
        let health = ClusterHealth(plain.cluster, observations, above: above)
        #expect(health.spareMasters == spare && health.wrong.count { $0.part == .failover } == findings)
        #expect(health.singlePoints.map(\.hosts) == (spare == 0 ? [[Self.masters[0]]] : []))
    }

    @Test("a node that joins is checked against Ready nodes from before the run, workers first")
    func witnesses() {
        let cluster = Cluster.sample(workers: 4)
        let workers = cluster.hosts(in: .worker)
        let nodes = Self.nodes(workers: workers.map { Self.node($0.name.text, isReady: $0.name.text != "worker1") })
        let target = StepTarget(host: workers[3], cluster: cluster, without: [Self.masters[0]])
        let older = ProveNetwork.olderNodes(of: target, nodes, joined: [workers[2].name])
        #expect(older.map(\.name.text) == ["worker2", "master2", "master3"])
    }
}
