import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Health of Kubernetes above its API servers")
struct KubernetesHealthTests {
    private static let now = UTCMoment(seconds: 1_800_000_000)
    static let masters = ["master1", "master2", "master3"].compactMap { HostName($0) }
    static let worker = HostName("worker1") ?? .controller
    static let programs = ["kube-controller-manager", "kube-scheduler"]

    static func node(
        _ name: String,
        isReady: Bool = true,
        silence: Int64 = 5,
        kubelet: String = "v1.35.1"
    ) -> NodeEntry {
        NodeEntry(
            name: name,
            kubelet: kubelet,
            isReady: isReady,
            reason: isReady ? "KubeletReady" : "NodeStatusUnknown",
            isCordoned: false,
            cordonedBy: nil,
            taints: name.hasPrefix("master") ? ["node-role.kubernetes.io/control-plane:NoSchedule"] : [],
            addresses: [],
            renewed: UTCMoment(seconds: now.seconds - silence)
        )
    }

    static func nodes(
        workers: [NodeEntry] = [node("worker1"), node("cloud-7")],
        leaseAge: Int64 = 1
    ) -> ClusterNodes.Value {
        ClusterNodes.Value(
            nodes: masters.map { node($0.text) } + workers,
            leases: Dictionary(uniqueKeysWithValues: programs.map { ($0, UTCMoment(seconds: now.seconds - leaseAge)) }),
            clock: now,
            leaders: Dictionary(uniqueKeysWithValues: programs.map { ($0, "master2") })
        )
    }

    static func service(_ user: String, on ready: [String], unready: [String] = []) -> EssentialServices.Service {
        EssentialServices.Service(user: user, namespace: "n", name: "s", ready: ready, unready: unready)
    }

    /// A cluster that is well, after `change`.
    func health(
        _ scene: HealthScene = HealthScene(),
        _ change: (inout KubernetesObservation) -> Void = { _ in }
    ) -> ClusterHealth {
        var seen = KubernetesObservation()
        for host in Self.masters + [Self.worker] {
            var state = NodeHealth.Value(
                units: ["kubelet": UnitState(["", "active", "enabled"])],
                server: "10.0.3.100:6443"
            )
            if host != Self.worker {
                state.running = Self.programs
                state.elects = Dictionary(uniqueKeysWithValues: Self.programs.map { ($0, true) })
                state.apiVersion = KubernetesVersion("1.35.1")
            }
            seen.hosts[host] = state
            seen.probes[host] = ServiceProbe.Value(reachesService: true, nameServer: "10.96.0.10", answerCode: 0)
        }
        seen.nodes = Self.nodes()
        seen.pods = TroubledPods.Value()
        seen.services = EssentialServices.Value(
            api: .init(host: "10.96.0.1", port: 443),
            dns: Self.service("cluster DNS", on: ["worker1", "cloud-7"])
        )
        change(&seen)
        var scene = scene
        scene.above = seen
        return scene.health
    }

    /// Each cause as `PART HOSTS <- PART …`.
    func causes(_ health: ClusterHealth) -> [String] {
        health.causes.map { cause in
            let place = ([cause.cause.findings[0].part.rawValue] + cause.cause.hosts.map(\.text)).joined(separator: " ")
            return ([place] + cause.effects.map { $0.findings[0].part.rawValue }).joined(separator: " <- ")
        }
    }

    @Test("well: no finding, a leader with two standbys, and one master to spare")
    func well() {
        let health = health()
        #expect(
            health.verdict == .well && health.findings == [] && health.singlePoints == [] && health.spareMasters == 1
        )
        #expect(
            health.kubernetes?.leaderships.map { "\($0.leader ?? "") \($0.standbys.count)" } == [
                "master2 2", "master2 2",
            ]
        )
    }

    @Test("no worker and no scheduler: it does not work, and each cause is said once")
    func broken() {
        let health = health { seen in
            seen.nodes = Self.nodes(workers: [Self.node("worker1", isReady: false)])
            seen.hosts[Self.worker]?.units["kubelet"] = UnitState(["", "inactive", "enabled"])
            for master in Self.masters {
                seen.hosts[master]?.running = ["kube-controller-manager"]
                seen.hosts[master]?.elects["kube-scheduler"] = nil
            }
            seen.pods?.pending = [.init(namespace: "a", name: "b", seconds: 90, why: "")]
            seen.services?.webhooks = [Self.service("policy", on: [], unready: ["worker1"])]
        }
        #expect(health.exitCode == .refused && health.outages == ["no node can run pods", "no kube-scheduler leads"])
        #expect(
            causes(health) == [
                "kubelet worker1 <- node <- capacity <- webhook",
                "scheduler master1 master2 master3 <- scheduler <- pending-pods",
            ]
        )
    }

    @Test("a Node that stays Ready because no controller manager looks is found by its lease")
    func staleLeases() {
        let health = health {
            $0.nodes = Self.nodes(workers: [Self.node("worker1"), Self.node("cloud-7", silence: 90)], leaseAge: 90)
        }
        #expect(causes(health) == ["node cloud-7", "scheduler", "controller-manager"] && health.verdict == .down)
        #expect(self.health { $0.nodes = Self.nodes(leaseAge: 18) }.verdict == .well, "a leader is changing")
    }

    @Test("a full etcd is the cause of the leases that run out")
    func fullDatabase() {
        let full = HealthScene(change: { $0[0].alarms = [EtcdAlarm(kind: "NOSPACE", member: 0x1)] })
        let health = health(full) {
            $0.nodes = Self.nodes(workers: [Self.node("worker1"), Self.node("cloud-7", silence: 90)], leaseAge: 90)
        }
        #expect(causes(health) == ["etcd-members <- node <- scheduler <- controller-manager"])
        #expect(health.verdict == .down && health.causes.first?.cause.next == "rollbook plan etcd-maintenance")
    }

    @Test("without a quorum, the members that are gone are the cause of all else")
    func quorum() {
        let health = health(HealthScene(etcd: "!xx", api: "xxx")) {
            ($0.nodes, $0.pods, $0.services, $0.probes) = (nil, nil, nil, [:])
        }
        #expect(causes(health) == ["etcd master2 master3 <- etcd-leader <- api-server"])
    }

    @Test("what rests on one master leaves none to lose", arguments: ["dns", "webhook", "scheduler", "kubelet"])
    func singlePoint(what: String) {
        let health = health { seen in
            switch what {
            case "dns": seen.services?.dns = Self.service("cluster DNS", on: ["master1"])
            case "webhook":
                seen.services?.webhooks = [
                    Self.service("policy", on: ["master1"]), Self.service("other", on: ["worker1"]),
                ]
            case "scheduler":
                for master in Self.masters.dropFirst() { seen.hosts[master]?.running = ["kube-controller-manager"] }
            default:
                seen.hosts[Self.worker] = NodeHealth.Value(server: "api.example:6443", resolved: ["10.0.1.1"])
            }
        }
        #expect(
            health.spareMasters == 0 && health.spareMembers == 1
                && health.singlePoints.map(\.hosts) == [[Self.masters[0]]]
        )
    }

    @Test("rollouts, single restarts and a master's kubelet on its own API server are no findings")
    func ordinary() {
        let pod = TroubledPods.Pod(["kube-system/coredns-5d-x", "worker1", "ReplicaSet/coredns-5d"])
        let health = health { seen in
            seen.pods?.unready = [.init(pod: pod, seconds: 20, reason: "ContainerCreating")]
            seen.pods?.pending = [.init(namespace: "a", name: "b", seconds: 20, why: "no room")]
            seen.pods?.endings = [
                .init(pod: pod, restarts: 9, wasOutOfMemory: false, exitCode: 1, secondsAgo: 30, secondsRun: 90_000),
                .init(pod: pod, restarts: 1, wasOutOfMemory: true, exitCode: 137, secondsAgo: 9000, secondsRun: 5),
            ]
            seen.hosts[Self.masters[0]]?.server = "10.0.1.1:6443"
            seen.activity[Self.masters[0]] = EtcdActivity.Value(terms: [2, 3, 4, 5], stalls: 1, failedProposals: 70)
        }
        #expect(health.findings == [] && pod.workload == "coredns")
    }

    @Test(
        "kube-vip has ended cleanly in 17 drains, which is no crash loop",
        arguments: [
            ("kube-vip", "kube-vip", false), ("Completed\t0", "Error\t1", true), ("kube-vip", "exporter", true),
        ]
    )
    func cleanEnds(old: String, new: String, isFinding: Bool) throws {
        let cluster = Cluster.sample()
        let fact = TroubledPods(KubernetesAPI(on: cluster.hosts[0], in: cluster))
        let text = Fixtures.answer(TroubledPods.name, "kube-vip").text.replacing(old, with: new)
        let endings = try fact.parse(ProbeBatch.Answer(exitCode: 0, output: Array(text.utf8), errorOutput: [])).endings
        #expect(health { $0.pods?.endings = endings }.findings.isEmpty != isFinding)
    }

    @Test("a pod of the control plane may be reported late, but not for ever", arguments: [(90, false), (120, true)])
    func lateReport(seconds: Int64, isFinding: Bool) {
        let pod = TroubledPods.Pod(["kube-system/etcd-master1", "master1", "Node/master1"])
        let health = health { $0.pods?.unready = [.init(pod: pod, seconds: seconds, reason: "")] }
        #expect(health.findings.isEmpty != isFinding)
    }

    @Test("a slow disk is the cause of elections and failing proposals")
    func disk() {
        let health = health {
            $0.activity[Self.masters[2]] = EtcdActivity.Value(terms: [2, 3, 4, 5, 6], stalls: 4, failingProposals: 1)
        }
        #expect(causes(health) == ["etcd-disk master3 <- etcd-proposals <- etcd-elections"])
    }

    @Test(
        "a broken kube-proxy is the cause of what its node cannot reach; DNS that only hosts do not reach is no outage"
    )
    func network() {
        let silent = ServiceProbe.Value(reachesService: false, nameServer: "10.96.0.10")
        let one = health { seen in
            seen.probes[Self.worker] = silent
            seen.pods?.unready = [
                .init(
                    pod: .init(["kube-system/kube-proxy-x", "worker1", "DaemonSet/kube-proxy"]),
                    seconds: 5,
                    reason: "CrashLoopBackOff"
                )
            ]
        }
        #expect(causes(one) == ["system-pods worker1 <- service <- dns"] && one.verdict == .degraded)
        #expect(health { $0.probes = $0.probes.mapValues { _ in silent } }.verdict == .degraded)
        let failing = ServiceProbe.Value(nameServer: "10.96.0.10", answerCode: 2)
        #expect(health { $0.probes = $0.probes.mapValues { _ in failing } }.outages == ["cluster DNS does not answer"])
    }

    @Test(
        "a kubelet outside of the skew policy is wrong",
        arguments: [("v1.36.0", true), ("v1.32.0", false), ("v1.31.9", true)]
    )
    func skew(kubelet: String, isWrong: Bool) {
        #expect(
            causes(health { $0.nodes = Self.nodes(workers: [Self.node("worker1", kubelet: kubelet)]) })
                == (isWrong ? ["version worker1"] : [])
        )
    }

    @Test("what could not be looked at is neither well nor down")
    func unseen() {
        let health = health { seen in
            (seen.nodes, seen.probes) = (nil, [:])
            seen.unseen = [(Self.masters[0], "nodes: forbidden")]
        }
        #expect(health.verdict == .degraded && health.down == [] && !health.isMarginKnown)
    }

    @Test(
        "a backup is missing after its interval and two hours; a silenced finding is kept apart",
        arguments: [25, 27]
    )
    func backup(hours: Int64) {
        let age = BackupAge(
            taken: UTCMoment(seconds: Self.now.seconds - hours * 3600),
            now: Self.now,
            limit: BackupPolicy().maxAge
        )
        #expect(causes(health(HealthScene(backup: age))) == (hours > 26 ? ["backup"] : []))
        let silenced = health(HealthScene(backup: age, silences: Silences(["backup": "taken elsewhere"])))
        #expect(silenced.verdict == .well && silenced.silenced.count == (hours > 26 ? 1 : 0))
    }

    @Test(
        "times of logs are read in any zone",
        arguments: ["2026-12-27T11:17:34.334954Z", "2026-12-27T20:17:34.334+09:00", "2026-12-27T07:47:34.3349-0330"]
    )
    func times(text: String) { #expect(UTCMoment(rfc3339: text) == UTCMoment("2026-12-27T11:17:34.334Z")) }

    @Test("leases that look old and yet change come from a clock that is behind")
    func clocks() {
        let first = Self.nodes(workers: [Self.node("worker1", silence: 100)], leaseAge: 100)
        var second = Self.nodes(workers: [Self.node("worker1", silence: 90)], leaseAge: 90)
        var unchanged = first
        #expect(
            first.secondsToRenew == 12 && Self.nodes().secondsToRenew == nil
                && unchanged.creditRenewals(since: first) == []
        )
        let behind = second.creditRenewals(since: first)
        let health = health { ($0.nodes, $0.behind) = (second, behind) }
        #expect(causes(health) == ["clock worker1 master2"] && health.verdict == .degraded)
    }

    @Test("a lease that only a replacement of the etcd member keeps alive is still that of a silent kubelet")
    func keptAlive() throws {
        let first = Self.nodes(workers: [Self.node("worker1", silence: 100)])
        var kept = Self.node("worker1", silence: 100)
        kept.renewed = UTCMoment(milliseconds: try #require(kept.renewed).milliseconds + 2)
        var second = Self.nodes(workers: [kept])
        #expect(second.creditRenewals(since: first) == [])
        #expect(causes(health { $0.nodes = second }) == ["node worker1 <- capacity"])
    }

    @Test("backups of which none is proven are a finding")
    func unproven() {
        #expect(
            causes(health(HealthScene(backup: BackupAge(taken: nil, now: Self.now, limit: BackupPolicy().maxAge)))) == [
                "backup"
            ]
        )
    }

    @Test("masters that carry an external etcd, or the only load balancer, are not counted twice")
    func severalRoles() {
        func spare(etcd: Int, balancers: Int) -> Int {
            let sample = Cluster.sample(workers: 0, loadBalancers: 0)
            let hosts = sample.hosts.enumerated().map { index, host in
                Host(
                    name: host.name,
                    role: .master,
                    otherRoles: (index < etcd ? [Role.etcd] : []) + (index < balancers ? [.loadBalancer] : []),
                    ssh: host.ssh
                )
            }
            let apart = HealthScene().health.observations
            let observations = zip(hosts, apart).map { host, model in
                var seen = HostObservation(host: host)
                (seen.etcd, seen.api) = (model.etcd, model.api)
                seen.balancer = host.has(.loadBalancer) ? apart.last?.balancer : nil
                return seen
            }
            var above = KubernetesObservation()
            for host in hosts { above.hosts[host.name] = NodeHealth.Value(running: Self.programs) }
            return ClusterHealth(Cluster(id: sample.id, topology: .external, hosts: hosts), observations, above: above)
                .spareMasters
        }
        #expect(
            spare(etcd: 3, balancers: 0) == 1 && spare(etcd: 3, balancers: 2) == 1 && spare(etcd: 3, balancers: 1) == 0
        )
    }
}
