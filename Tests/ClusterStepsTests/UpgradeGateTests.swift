import ClusterModel
import Journal
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Gates of an upgrade")
struct UpgradeGateTests {
    struct NodeRow: Sendable, CustomTestStringConvertible {
        let name: String
        let change: @Sendable (inout SimulatedKubernetes.Node) -> Void
        var version: String?
        var closed: String?
        var remarks: [String] = []

        var testDescription: String { name }
    }

    static let nodes: [NodeRow] = [
        NodeRow(name: "Ready", change: { _ in }),
        NodeRow(name: "at its version", change: { $0.kubelet = "v1.32.13" }, version: "1.32.13"),
        NodeRow(
            name: "not at its version yet",
            change: { _ in },
            version: "1.32.13",
            closed: "worker1: its kubelet is v1.31.14, not v1.32.13"
        ),
        NodeRow(name: "not Ready", change: { $0.isReady = false }, closed: "worker1: not Ready (NodeStatusUnknown)"),
        NodeRow(
            name: "Ready, with a dead kubelet",
            change: { $0.lease = 41 },
            closed: "worker1: its kubelet has not renewed its lease for 41 s"
        ),
        NodeRow(name: "a lease at its limit", change: { $0.lease = 40 }),
        NodeRow(
            name: "still cordoned by us",
            change: { node in
                node.isCordoned = true
                node.by = "20261119T101010Z-00000001"
            },
            closed: "worker1: still cordoned by run 20261119T101010Z-00000001"
        ),
        NodeRow(
            name: "cordoned by an operator",
            change: { $0.isCordoned = true },
            remarks: ["worker1 was cordoned by an operator"]
        ),
    ]

    @Test("node.ready after a batch", arguments: nodes)
    func nodeReady(row: NodeRow) async throws {
        let trial = KubernetesTrial()
        trial.kubernetes.node("worker1", row.change)
        let verdict = try await trial.verdict(NodeReadyGate.with(["version": row.version]), after: ["worker1"])
        #expect(verdict.closed?.event == row.closed)
        #expect(verdict.remarks == row.remarks)
        let other = try await trial.verdict(NodeReadyGate(), after: ["worker2"])
        #expect(other.closed == nil)
    }

    @Test("node.ready of hosts that are no nodes")
    func noNode() async throws {
        let trial = KubernetesTrial()
        trial.kubernetes.change { $0.nodes.removeAll { $0.name == "worker2" } }
        let verdict = try await trial.verdict(NodeReadyGate(), after: ["worker1", "worker2"])
        #expect(verdict.closed?.event == "worker2 is not a node of the cluster")
    }

    struct MasterRow: Sendable, CustomTestStringConvertible {
        let name: String
        let change: @Sendable (inout SimulatedKubernetes.Master) -> Void
        var version: String? = "1.32.13"
        var closed: String?

        var testDescription: String { name }
    }

    private static func upgrade(_ master: inout SimulatedKubernetes.Master) {
        master.version = "1.32.13"
        master.image = "v1.32.13"
        master.reported = "v1.32.13"
    }

    static let masters: [MasterRow] = [
        MasterRow(name: "upgraded", change: upgrade),
        MasterRow(name: "of any version", change: { _ in }, version: nil),
        MasterRow(
            name: "not upgraded",
            change: { _ in },
            closed: "master2: its API server is 1.31.14, not 1.32.13; master2: the manifest of kube-apiserver has"
        ),
        MasterRow(
            name: "the manifest is new, the pod is not",
            change: { master in
                upgrade(&master)
                master.reported = "v1.31.14"
            },
            closed: "master2: the pod of kube-apiserver still has registry.k8s.io/kube-apiserver:v1.31.14"
        ),
        MasterRow(
            name: "started just now",
            change: { master in
                upgrade(&master)
                master.age = 9
            },
            closed: "master2: kube-apiserver was started 9 s ago"
        ),
        MasterRow(
            name: "etcd behind it fails",
            change: { master in
                upgrade(&master)
                master.livez = "[-]etcd "
            },
            closed: "master2: /livez answers 500: etcd failed"
        ),
        MasterRow(
            name: "pods not Ready",
            change: { master in
                upgrade(&master)
                master.podsReady = false
            },
            closed: "master2: the pod of kube-apiserver is not Ready"
        ),
        MasterRow(
            name: "it passes its probes, and its kubelet reports late",
            change: { ($0.reportsLate, $0.age) = (true, 30) },
            version: nil
        ),
        MasterRow(
            name: "it fails its probes too",
            change: { ($0.podsReady, $0.age) = (false, 30) },
            version: nil,
            closed: "master2: the pod of kube-apiserver is not Ready"
        ),
        MasterRow(
            name: "it is live, and has not been Ready for minutes",
            change: { ($0.reportsLate, $0.age) = (true, 121) },
            version: nil,
            closed: "master2: the pod of kube-apiserver is not Ready"
        ),
        MasterRow(
            name: "an upgrade waits for the report",
            change: { ($0.reportsLate, $0.age) = (true, 30) },
            version: "1.31.14",
            closed: "master2: the pod of kube-apiserver is not Ready"
        ),
        MasterRow(
            name: "over another etcd",
            change: { master in
                upgrade(&master)
                master.uid = "ffffffff-1111-4222-8333-444455556666"
            },
            closed: "the API servers serve different clusters (uid of kube-system: master1 0a7c0000"
        ),
        MasterRow(
            name: "not reached through the VIP",
            change: { master in
                upgrade(&master)
                master.vip = "Unable to connect to the server: EOF"
            },
            closed: "master2: through the VIP: /readyz: EOF"
        ),
        MasterRow(
            name: "API server down",
            change: { $0.isReady = false },
            closed: "master2: API server: connection refused"
        ),
        MasterRow(
            name: "an aggregated API is not reached through it",
            change: { master in
                upgrade(&master)
                master.metrics =
                    "Error from server (ServiceUnavailable): the server is currently unable to handle the request"
            },
            closed: "master2: API server: metrics.k8s.io/v1beta1 does not answer through it: "
        ),
    ]

    @Test("controlplane.ready after a batch", arguments: masters)
    func controlPlaneReady(row: MasterRow) async throws {
        let trial = KubernetesTrial(vip: "10.0.9.1")
        trial.kubernetes.master("master2", row.change)
        let verdict = try await trial.verdict(ControlPlaneReadyGate.with(["version": row.version]), after: ["master2"])
        guard let closed = row.closed else {
            #expect(verdict.closed == nil)
            return
        }
        #expect(verdict.closed?.event.hasPrefix(closed) == true, "\(verdict)")
    }

    @Test("controlplane.ready waits for controller manager and scheduler")
    func leaders() async throws {
        let trial = KubernetesTrial()
        trial.kubernetes.change { $0.leaseAge = 30 }
        let verdict = try await trial.verdict(ControlPlaneReadyGate(), after: ["master1"])
        #expect(
            verdict.closed?.event
                == "no kube-controller-manager has renewed its lease for 30 s; no kube-scheduler has renewed its lease for 30 s"
        )
    }

    @Test("another master that is away is a remark")
    func otherAway() async throws {
        let trial = KubernetesTrial()
        trial.engine.hosts["master3"].isUp = false
        let verdict = try await trial.verdict(ControlPlaneReadyGate(), after: ["master1"])
        #expect(verdict.closed == nil && verdict.remarks.count == 1)
    }

    struct ReadyRow: Sendable, CustomTestStringConvertible {
        let name: String
        var prepare: @Sendable (KubernetesTrial) -> Void = { _ in }
        var with: [String: JSONValue] = [:]
        var target = "1.32.13"
        var without: [String] = []
        var closed: String?
        var next: String?
        var remarks: [String] = []

        var testDescription: String { name }
    }

    static let upgrades: [ReadyRow] = [
        ReadyRow(name: "in order"),
        ReadyRow(name: "two minors", target: "1.33.1", closed: "one minor release at a time"),
        ReadyRow(
            name: "a downgrade",
            target: "1.30.1",
            closed: "1.30.1 would be a downgrade of the API server of master1"
        ),
        ReadyRow(
            name: "half upgraded",
            prepare: { trial in
                trial.kubernetes.change { $0.configured = "v1.32.13" }
                trial.kubernetes.master("master1", upgrade)
                trial.kubernetes.node("master1") { $0.kubelet = "v1.31.14" }
            }
        ),
        ReadyRow(
            name: "a kubelet ahead",
            prepare: { trial in trial.kubernetes.node("worker1") { $0.kubelet = "v1.32.13" } },
            closed: "a kubelet must not be newer than any API server: worker1 1.32.13"
        ),
        ReadyRow(
            name: "a node not Ready",
            prepare: { trial in trial.kubernetes.node("worker2") { $0.isReady = false } },
            closed: "worker2 is not Ready (NodeStatusUnknown)",
            next: "kubectl describe node worker2; or leave it out: --without worker2"
        ),
        ReadyRow(
            name: "cordons are remarked upon",
            prepare: { trial in
                trial.kubernetes.node("worker1") { $0.isCordoned = true }
                trial.kubernetes.node("worker2") { $0.by = "20261119T101010Z-00000001" }
            },
            remarks: [
                "worker1 was cordoned by an operator, and stays cordoned",
                "worker2 has the marker of run 20261119T101010Z-00000001, but is not cordoned",
            ]
        ),
        ReadyRow(
            name: "an API server down",
            prepare: { trial in trial.kubernetes.master("master3") { $0.isReady = false } },
            closed: "master3: API server: connection refused"
        ),
        ReadyRow(
            name: "a host that is no node",
            prepare: { trial in trial.kubernetes.change { $0.nodes.removeAll { $0.name == "worker1" } } },
            closed: "worker1 is not a node of the cluster"
        ),
        ReadyRow(
            name: "a node of no inventory",
            prepare: { trial in
                trial.kubernetes.change { $0.nodes.append(SimulatedKubernetes.Node(name: "edge", address: "10.9.9.9")) }
            },
            remarks: ["edge is not in the plan, and is not upgraded"]
        ),
        ReadyRow(
            name: "many nodes of no inventory",
            prepare: { trial in
                trial.kubernetes.change { state in
                    for number in 1...11 {
                        let name = "edge\(number)"
                        state.nodes.append(.init(name: name, address: "10.9.9.\(number)", isReady: number > 2))
                    }
                }
            },
            remarks: ["11 nodes are not in the plan, and are not upgraded; 2 of them are not Ready"]
        ),
        ReadyRow(
            name: "nodes that are not Ready, in no inventory and left out",
            prepare: { trial in
                trial.kubernetes.change {
                    $0.nodes.append(SimulatedKubernetes.Node(name: "edge", address: "10.9.9.9", isReady: false))
                }
                trial.kubernetes.node("worker2") { $0.isReady = false }
            },
            without: ["worker2"],
            remarks: ["worker2", "edge"].map {
                "\($0) is not in the plan, and is not upgraded; it is not Ready (NodeStatusUnknown)"
            }
        ),
        ReadyRow(
            name: "a master left out that is down",
            prepare: { trial in trial.engine.hosts["master3"].isUp = false },
            without: ["master3"],
            closed: "master3: "
        ),
        ReadyRow(
            name: "a budget that never lets go",
            prepare: { $0.deployWeb(4) },
            closed: "worker1: demo/web-1, demo/web-2 cannot be evicted: PodDisruptionBudget demo/web",
            next: "add replicas, or relax the PodDisruptionBudget: kubectl -n demo edit pdb web. "
                + "If a Kubernetes operator moves these pods when their node is cordoned, add --ignore pod-disruption-budget"
        ),
        ReadyRow(
            name: "a budget whose operator lets go",
            prepare: { trial in
                trial.deployWeb()
                trial.kubernetes.change {
                    $0.budgets.append(.init(name: "web", labels: "app=web,", needed: 4, owner: "Kafka/web"))
                }
            },
            remarks: ["worker1: demo/web-1, demo/web-2", "worker2: demo/web-3, demo/web-4"].map {
                "\($0) would wait: the PodDisruptionBudget demo/web allows no disruption: it needs 4 healthy pods and has 4"
            }
        ),
        ReadyRow(
            name: "a budget over pods that an operator made",
            prepare: { trial in
                trial.addPod("volumes") { ($0.owner, $0.labels) = ("InstanceManager/volumes", "io=volumes,") }
                trial.kubernetes.change { $0.budgets.append(.init(name: "volumes", labels: "io=volumes,", needed: 1)) }
            },
            remarks: [
                "worker1: demo/volumes would wait: the PodDisruptionBudget demo/volumes allows no disruption: "
                    + "it needs 1 healthy pods and has 1"
            ]
        ),
        ReadyRow(
            name: "a copy of a manifest that the kubelet runs",
            prepare: { trial in trial.kubernetes.master("master2") { $0.copies = ["kube-apiserver.yaml.bak"] } },
            closed: "master2: the kubelet runs kube-apiserver.yaml.bak, not kube-apiserver.yaml",
            next: "on master2: mv '/etc/kubernetes/manifests/kube-apiserver.yaml.bak' /etc/kubernetes/"
        ),
        ReadyRow(
            name: "a copy of a manifest that it does not run yet",
            prepare: { trial in trial.kubernetes.master("master2") { $0.copies = ["apiserver.yaml"] } },
            remarks: [
                "master2: apiserver.yaml lies beside kube-apiserver.yaml, and the kubelet would run it as soon as "
                    + "kube-apiserver.yaml is moved: mv '/etc/kubernetes/manifests/apiserver.yaml' /etc/kubernetes/"
            ]
        ),
        ReadyRow(
            name: "a budget that has nothing to give now",
            prepare: { trial in
                trial.deployWeb(3)
                trial.kubernetes.change { $0.pods[3].isReady = false }
            },
            remarks: [
                "short of replicas already: ReplicaSet demo/web has 3 of 4 replicas ready",
                "worker1: demo/web-1, demo/web-2 would wait: the PodDisruptionBudget demo/web allows no disruption: "
                    + "it needs 3 healthy pods and has 3",
                "worker2: demo/web-3, demo/web-4 would wait: the PodDisruptionBudget demo/web allows no disruption: "
                    + "it needs 3 healthy pods and has 3",
            ]
        ),
        ReadyRow(
            name: "a budget on a node that is done",
            prepare: { trial in
                trial.deployWeb(4)
                for master in ["master1", "master2", "master3"] { trial.kubernetes.master(master, upgrade) }
                for node in ["worker1", "worker2"] { trial.kubernetes.node(node) { $0.kubelet = "v1.32.13" } }
            }
        ),
        ReadyRow(
            name: "an unmanaged pod",
            prepare: { trial in trial.addPod("bare") { $0.owner = "" } },
            closed: "worker1: these pods have no controller and would not be recreated: demo/bare"
        ),
        ReadyRow(
            name: "pods that may go",
            prepare: { trial in
                trial.addPod("bare") { $0.owner = "" }
                trial.addPod("cache") { $0.isLocal = true }
            },
            with: ["allowUnmanaged": .bool(true), "deleteLocalData": .bool(true)],
            remarks: [
                "worker1: not recreated: demo/bare", "worker1: local data will be lost in: demo/cache",
            ]
        ),
        ReadyRow(
            name: "webhooks on one pod or none",
            prepare: { trial in
                trial.kubernetes.change { state in
                    state.webhooks = """
                        webhook\tgate\tgate.example.org\tpolicy\tgate
                        webhook\tinject\tinject.example.org\tpolicy\tinject
                        webhook\tnobody\tnobody.example.org\tpolicy\tnobody
                        endpoints\tpolicy\tgate\t+
                        endpoints\tpolicy\tinject\t++

                        """
                }
            },
            remarks: [
                "one pod answers the webhook gate.example.org (policy/gate), and requests fail while nothing does",
                "nothing answers the webhook nobody.example.org (policy/nobody), and requests fail while nothing does",
            ]
        ),
        ReadyRow(
            name: "a webhook that every eviction has to pass, and nobody behind it",
            prepare: { trial in
                trial.kubernetes.change { $0.webhooks = "webhook\tgate\tgate.example.org\tpolicy\tgate\tevictions\n" }
            },
            closed: "no pod can be evicted: nothing answers the webhook gate.example.org (policy/gate)"
        ),
        ReadyRow(
            name: "etcd too old for 3.6",
            prepare: { trial in
                trial.kubernetes.change { $0.configured = "v1.33.4" }
                for index in 1...3 {
                    trial.kubernetes.master("master\(index)") { $0.version = "1.33.4" }
                    trial.kubernetes.node("master\(index)") { $0.kubelet = "v1.33.4" }
                }
            },
            target: "1.34.1",
            closed:
                "Kubernetes 1.34 brings etcd 3.6, which needs members of 3.5.26 or later: master1 has 3.5.16"
        ),
        ReadyRow(
            name: "etcd's image chosen by hand",
            prepare: { trial in trial.kubernetes.change { $0.etcdTag = "3.5.26-0" } },
            remarks: ["kubeadm-config pins etcd's image to 3.5.26-0, so etcd is not upgraded"]
        ),
    ]

    @Test("upgrade.ready before anything", arguments: upgrades)
    func upgradeReady(row: ReadyRow) async throws {
        let trial = KubernetesTrial()
        row.prepare(trial)
        let parameters = row.with.merging(["version": .string(row.target)]) { first, _ in first }
        let gate = try #require(try await trial.gate("upgrade.ready", parameters, without: row.without))
        if let closed = row.closed {
            #expect(gate.closed?.event.hasPrefix(closed) == true, "\(String(describing: gate.closed))")
            if let next = row.next { #expect(gate.closed?.next == next) }
        } else {
            #expect(gate.closed == nil)
            #expect(gate.remarks == row.remarks)
        }
        #expect(trial.engine.hosts.sentOnlyReads)
    }

    @Test("a worker that the plan has no step on keeps it from nothing; a master does")
    func notPlanned() async throws {
        for (name, isOpen) in [("worker2", true), ("worker1", false), ("master3", false)] {
            let trial = KubernetesTrial()
            trial.kubernetes.node(name) { $0.isReady = false }
            let gates = [
                KubernetesTrial.call("upgrade.ready", ["version": .string("1.32.13")]),
                KubernetesTrial.call("node.ready"),
            ]
            let runbook = Runbook.toy([.toy(on: "worker1", require: gates, [KubernetesTrial.call("node.cordon")])])
            let found = try await trial.engine.plan(runbook).stages[0].require
            #expect(found.map { $0.closed == nil } == [isOpen, isOpen], "\(name)")
        }
    }

    @Test("what only an operator changes is refused at once, and what passes is waited for")
    func final() async throws {
        let trial = KubernetesTrial()
        let skew = try await trial.gate("upgrade.ready", ["version": .string("1.33.1")])
        #expect(skew?.isFinal == true)
        trial.kubernetes.master("master2") { $0.isReady = false }
        let down = try await trial.gate("upgrade.ready", ["version": .string("1.32.13")])
        #expect(down?.closed != nil && down?.isFinal == nil)
        trial.kubernetes.master("master2") { $0.isReady = true }
        let old = try await trial.verdict(ControlPlaneReadyGate.with(["version": "1.32.13"]), after: ["master2"])
        #expect(old.isFinal)
        trial.kubernetes.master("master2") { ($0.version, $0.image) = ("1.32.13", "v1.32.13") }
        let starting = try await trial.verdict(ControlPlaneReadyGate.with(["version": "1.32.13"]), after: ["master2"])
        #expect(starting.closed != nil && !starting.isFinal)
    }

    @Test("the way to Kubernetes: the first other master that is ready")
    func chosen() async throws {
        let trial = KubernetesTrial()
        func choice(_ host: String?, orItself: Bool = false) async throws -> String {
            let cache = FactCache(cluster: trial.engine.cluster, connections: trial.engine.hosts, parallel: 8)
            let facts = cache.reader(of: trial.engine.cluster)
            return try await KubernetesAPI.chosen(facts, avoiding: host.flatMap { HostName($0) }, orItself: orItself)
                .master.name.text
        }
        #expect(try await choice(nil) == "master1")
        #expect(try await choice("worker1") == "master1")
        #expect(try await choice("master1") == "master2")
        trial.kubernetes.master("master2") { $0.isReady = false }
        #expect(try await choice("master1") == "master3")
        trial.engine.hosts["master3"].isUp = false
        #expect(try await choice("master1", orItself: true) == "master1")
        await #expect(throws: OperatorMessage.self) { try await choice("master1") }
    }

    @Test("kubectl's complaint is its last line that is no log")
    func complaints() {
        let refused = Fixtures.answer(ClusterNodes.name, "refused")
        #expect(
            KubernetesAPI.complaint(String(decoding: refused.errorOutput, as: UTF8.self))
                == "The connection to the server 10.78.0.21:6443 was refused - did you specify the right host or port?"
        )
        #expect(KubernetesAPI.complaint("") == nil)
    }

    @Test("kubernetes.workloads waits for what this run evicted, and only tells of what was broken without it")
    func workloads() async throws {
        for isFull in [false, true] {
            let trial = KubernetesTrial()
            trial.deployWeb(2)
            trial.addPod("old") { ($0.node, $0.isReady, $0.age) = ("worker2", false, 60) }
            trial.kubernetes.change { $0.isFull = isFull }
            let steps = ["node.cordon", "node.drain", "node.uncordon"].map { KubernetesTrial.call($0) }
            let gate = KubernetesTrial.call("kubernetes.workloads")
            let plan = try await trial.engine.plan(.toy([.toy(on: "worker1", gates: [gate], steps)]))
            let journal = try trial.engine.journal(for: plan)
            let ending = try await trial.engine.execute(plan, on: journal)
            let said = journal.records.compactMap { record -> String? in
                if case .stageGate(let gate) = record.event { gate.detail } else { nil }
            }
            let expected =
                isFull
                ? "ReplicaSet demo/web has 2 of 4 replicas ready (web-new1 Pending, on no node)"
                : "all 1 workloads that lost pods to this run have them again; short of replicas, but not by this run: "
                    + "ReplicaSet demo/old has 0 of 1 replicas ready"
            #expect(said.last == expected)
            #expect(ending.exitCode == (isFull ? .deadline : .done))
        }
    }
}
