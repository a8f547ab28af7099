import ClusterModel
import Manifests
import RemoteShell
import RunEngine
import ShippedRunbooks
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("How a cluster is built, and what that rules out")
struct ClusterLayoutTests {
    private let bare = Cluster.sample(masters: 3, workers: 1, loadBalancers: 0)

    private func trial(_ scene: LayoutScene, runbook: String) -> EngineTrial {
        var trial = EngineTrial(bare, registry: .shipped)
        trial.library = ShippedRunbookCase.library
        PlanScene(runbook: runbook, cluster: bare).set(trial)
        for master in bare.hosts(in: .master) {
            trial.hosts[master.name.text].answers[NodeLayout(bare.paths).command] = CommandResult(text: scene.text)
        }
        return trial
    }

    private func shipped(_ name: String) throws -> Runbook {
        try RunbookLoader.load(try #require(ShippedRunbooks.all[name]), path: name, catalogue: StepRegistry.shipped)
    }

    @Test(
        "the plan is one refusal that names the installer and its own way",
        arguments: [
            ("rolling-upgrade", "upgrade-cluster.yml"), ("encryption-rotate", "all Secrets unreadable"),
            ("node-join", "scale.yml"), ("runtime-upgrade", "containerd_version"),
            ("control-plane-settings", "group_vars"), ("etcd-upgrade", "sets up etcd"),
        ]
    )
    func refused(runbook: String, saying: String) async throws {
        let trial = trial(.kubespray, runbook: runbook)
        let inputs = PlanScene(runbook: runbook, cluster: bare).inputs
        let refusal = await #expect(throws: OperatorMessage.self) {
            try await trial.plan(try shipped(runbook), inputs: inputs)
        }
        #expect(refusal?.code == .refused && refusal?.place == runbook)
        #expect(refusal?.event.hasPrefix("Kubespray manages this cluster") == true)
        #expect(refusal?.description.contains(saying) == true && trial.hosts.sentOnlyReads)
    }

    @Test("--ignore installer leaves a warning in the plan, and does not pass what cannot work")
    func ignored() async throws {
        var runbook = Runbook.toy([.toy(on: "controller", [])])
        runbook.needs = [.manageSettings]
        let trial = trial(.kubespray, runbook: "")
        let plan = try await trial.plan(runbook, inputs: ["ignore": "installer"])
        #expect(plan.layout?.contains { $0.hasPrefix("ignored: Kubespray") } == true)
        runbook.needs = [.manageVersions, .kubernetesPackages]
        let upgrade = runbook
        let refusal = await #expect(throws: OperatorMessage.self) {
            try await trial.plan(upgrade, inputs: ["ignore": "installer"])
        }
        #expect(refusal?.event.contains("/usr/local/bin/kubelet, is not from a package") == true)
    }

    @Test("a member of etcd's units joins as a voter, although the inventory says stacked")
    func voter() async throws {
        var views = StepServices()
        views.add(CannedOutlook() as any BackupOutlook)
        let inputs = PlanScene(runbook: "etcd-member-replace", cluster: bare).inputs
        let plan = try await trial(.kubespray, runbook: "etcd-member-replace")
            .plan(try shipped("etcd-member-replace"), inputs: inputs, views: views)
        #expect(plan.cluster.topology == .external && plan.cluster.etcdHosts.map(\.name) == bare.etcdHosts.map(\.name))
        #expect(plan.layout?.first?.contains("systemd units on the masters") == true)
        #expect(try PlanLines(plan).text.contains("as a voter"))
    }

    @Test("an installer is known by how the kubelet starts, and not by files that are left over")
    func installers() throws {
        #expect(try LayoutScene.kubespray.layout().installer == .kubespray)
        #expect(try LayoutScene.kubeKey.layout().installer == .kubeKey)
        #expect(try LayoutScene.etcdUnits.layout().installer == nil)
        #expect(try LayoutScene().with(["kubekey": ["/etc/kubekey"]]).layout().installer == nil)
        #expect(try LayoutScene.kubeKey.layout().refusal(of: [.manageEncryption, .manageSettings]) == nil)
    }

    @Test("each need is refused only on evidence")
    func needs() throws {
        let plain = LayoutScene()
        let lacking: [(ClusterNeed, LayoutScene)] = [
            (.kubeadm, LayoutScene.empty.with(["distribution": ["/var/lib/rancher/k3s"]])),
            (.kubeadm, plain.with(["static-pods": [], "units": ["kube-apiserver"]])),
            (.kubernetesPackages, .binaries), (.containerdPackage, .binaries), (.stackedEtcd, .etcdUnits),
            (.caKey, plain.with(["ca": ["/etc/kubernetes/pki/ca.crt"]])), (.encryption, .etcdUnits),
            (.packagesOrBinaries, LayoutScene.binaries.with(["plain-kubelet": []])),
            (.rebuildableEtcd, LayoutScene.kubespray.with(["etcd-container": ["/docker"]])),
            (
                .rebuildableEtcd,
                LayoutScene.kubespray.with(["api-server": ["--etcd-servers-overrides=/events#https://e:2383"]])
            ),
            (.externalEtcdPods, plain), (.externalEtcdPods, .etcdUnits), (.noCluster, plain),
        ]
        for (need, scene) in lacking {
            #expect(try scene.layout().refusal(of: [need]) != nil, "\(need)")
            #expect(try LayoutScene.empty.layout().refusal(of: [need]) == nil, "\(need)")
        }
        #expect(try LayoutScene.kubespray.layout().refusal(of: [.packagesOrBinaries, .rebuildableEtcd]) == nil)
        let usual = ClusterNeed.allCases.filter { ![.externalEtcdPods, .vip, .noCluster].contains($0) }
        #expect(try plain.layout().refusal(of: usual) == nil)
        #expect(try plain.with(["distribution": ["/var/lib/k0s"]]).layout().refusal(of: usual) == nil)
    }

    @Test("a lost manifest of etcd, or a unit that a package has brought, changes no topology")
    func topology() throws {
        for scene in [LayoutScene().with(["static-pods": ["kube-apiserver"]]), LayoutScene().with(["units": ["etcd"]])]
        {
            let layout = try scene.layout()
            #expect(layout.cluster == bare && layout.contradictions.isEmpty)
        }
        #expect(try LayoutScene().with(["api-server": [LayoutScene.allMembers]]).layout().cluster.isEtcdShared == true)
        // These static pods may be the operator's own, which kubeadm does not manage.
        let own = try LayoutScene().layout(of: bare.withTopology(.external))
        #expect(own.cluster.topology == .external && own.refusal(of: [.stackedEtcd]) != nil)
        let unlisted = LayoutScene().with([
            "static-pods": ["kube-apiserver"], "api-server": ["--etcd-servers=https://10.9.0.1:2379"],
        ])
        #expect(try unlisted.layout().contradictions.first?.contains("10.9.0.1, which the inventory lacks") == true)
    }

    @Test(
        "the endpoint counts if it leads to no master itself",
        arguments: [
            ("https://api.example:443", ["10.5.0.1"], "api.example:443"),
            ("https://api.example:443", [], "api.example:443"), ("https://10.5.0.1:6443", [], "10.5.0.1:6443"),
            ("https://api.example:6443", ["10.0.1.1"], nil), ("https://lb.kubesphere.local:6443", ["127.0.0.1"], nil),
            ("https://localhost:6443", [], nil), ("https://10.0.1.2:6443", [], nil),
        ] as [(String, [String], String?)]
    )
    func endpoint(url: String, addresses: [String], expected: String?) throws {
        let scene = LayoutScene().with(["endpoint": [url], "endpoint-addresses": addresses])
        #expect(try scene.layout().cluster.endpoint == expected)
        #expect(try scene.layout(of: .sample(masters: 3, workers: 1, loadBalancers: 2)).cluster.endpoint == nil)
    }

    @Test("kube-vip's address is the VIP, and one that differs from the inventory's is named")
    func kubeVIP() throws {
        let scene = LayoutScene().with(["kube-vip": ["10.0.3.100 6443"]])
        #expect(try scene.layout().cluster.vip == "10.0.3.100" && scene.layout().refusal(of: [.vip]) == nil)
        var named = bare
        named.vip = "10.0.3.99"
        #expect(try scene.layout(of: named).cluster.vip == "10.0.3.99")
        #expect(try scene.layout(of: named).contradictions.first?.contains("kube-vip holds 10.0.3.100") == true)
    }

    @Test("the script reads a master like Kubespray's in a real shell, with its API server parked")
    func script() async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program(
            "systemctl",
            """
            case $* in
            *LoadState*etcd.service) echo loaded ;;
            *FragmentPath*) echo 'EnvironmentFiles=@/k/kubelet.env (ignore_errors=yes)'; echo FragmentPath=@/kubelet.service ;;
            *ExecStart) echo '{ path=/usr/local/bin/kubelet ; argv[]=/usr/local/bin/kubelet }' ;;
            esac
            """
        )
        try tree.write("/kubelet.service", "ExecStart=/usr/local/bin/kubelet \\\n\t$KUBELET_ARGS\n")
        try tree.write("/k/kubelet.env", "KUBELET_ARGS=\"--v=2 \\\n--config=@/k/kubelet-config.yaml \\\n\"\n")
        try tree.write("/k/kubelet-config.yaml", "maxPods: 110\n")
        try tree.write("/k/kubelet.conf", "    server: https://127.0.0.1:6443\n")
        try tree.write("/var/lib/rollbook-host/parked/kube-apiserver.yaml", "    - \(LayoutScene.allMembers)\n")
        try tree.write("/k/manifests/a.yaml", "image: kube-vip:v1\n- name: svc_enable\n  value: \"true\"\n")
        try tree.write(
            "/k/manifests/b.yaml",
            "image: kube-vip:v1\n- name: cp_enable\n  value: \"true\"\n- name: address\n  value: 10.0.3.100\n"
        )
        try tree.write("/etc/cni/net.d/10-calico.conflist", #"{"plugins": [{"type": "calico"}, {"type": "portmap"}]}"#)
        var paths = ClusterPaths()
        paths.kubernetes = tree.root + "/k"
        let found = try NodeLayout(paths).parse(try await tree.run(NodeLayout(paths).command))
        #expect(found.installer == .kubespray && found.etcd == .unit && found.apiServer == .staticPod)
        #expect(found.etcdServers.count == 3 && found.networkPlugin == "calico")
        #expect(found.kubeVIP == NodeLayout.KubeVIP(address: "10.0.3.100", port: 6443))
        #expect(found.kubelet?.program == "/usr/local/bin/kubelet")
    }
}
