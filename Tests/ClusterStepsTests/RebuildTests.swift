import ClusterModel
import Manifests
import RunEngine
import ShippedRunbooks
import TestSupport
import Testing

@testable import BackupStore
@testable import ClusterSteps

@Suite("Rebuilding a control plane")
struct RebuildTests {
    private static let before = Cluster.sample(masters: 3, workers: 1, loadBalancers: 1)

    /// The sample cluster after `master3` was replaced by a host of another name and address.
    private func moved(to address: String = "192.0.2.7") throws -> Cluster {
        var hosts = Self.before.hosts
        let place = try #require(hosts.firstIndex { $0.name.text == "master3" })
        var ssh = hosts[place].ssh
        ssh.address = address
        hosts[place] = Host(name: try #require(HostName("new")), role: .master, ssh: ssh)
        return Cluster(id: Self.before.id, vip: Self.before.vip, hosts: hosts)
    }

    private func plan(
        _ cluster: Cluster,
        _ inputs: [String: String] = [:],
        lacking: String = "",
        further: [String: String] = [:],
        backup special: CannedRestore.Special = .nothing,
        change: (EngineTrial) -> Void = { _ in }
    ) async throws -> Plan {
        var trial = EngineTrial(cluster, registry: .shipped)
        trial.library = ShippedRunbookCase.library
        PlanScene(runbook: "control-plane-rebuild", cluster: cluster).set(trial)
        change(trial)
        let contents = CannedContents(cluster: Self.before, lacking: lacking, further: further)
        var backup = try CannedRestore(of: cluster.id, special.rawValue)
        backup.archives = contents.archives
        var views = StepServices()
        views.add(backup as any RestoreOutlook)
        views.add(contents as any BackupContents)
        views.add(CannedOutlook() as any BackupOutlook)
        views.add(trial.time as any TimeSource)
        let runbook = try #require(ShippedRunbookCase.library["control-plane-rebuild"])
        return try await trial.plan(runbook, inputs: inputs.merging(["backup": CannedRestore.id]) { $1 }, views: views)
    }

    private func refusal(_ plan: Plan) -> String { plan.obstacles.first.map { "\($0)" } ?? "none" }

    @Test("the plan pairs old and new masters, and shows no content of a file")
    func paired() async throws {
        let plan = try await plan(try moved(), ["poweredOff": "master3"])
        let text = String(decoding: try plan.bytes(), as: UTF8.self)
        #expect(plan.obstacles == [] && !text.contains("canary"))
        for words in [
            "new (192.0.2.7) takes the place of master3", "delete the Node master3",
            "registry.example/k8s/etcd:3.5.16-0",
        ] {
            #expect(text.contains(words), "\(words)")
        }
    }

    @Test("it is refused while an old master may be serving")
    func serving() async throws {
        let cluster = try moved()
        #expect(refusal(try await plan(cluster)).contains("--powered-off master3"))
        #expect(refusal(try await plan(cluster, ["poweredOff": "master3,master1"])).contains("no such master"))
        let old = try #require(Self.before.hosts(in: .master).last).clusterAddress
        func answering(_ command: RemoteCommand, with text: String, on names: [String]) async throws -> String {
            refusal(
                try await plan(cluster, ["poweredOff": "master3"]) { trial in
                    for name in names { trial.hosts[name].answers[command] = CommandResult(text: text) }
                }
            )
        }
        let ping = RemoteAnswer(from: old, in: cluster).command
        #expect(try await answering(ping, with: "answers\n", on: ["worker1"]).contains("master3 is not powered off"))
        #expect(
            try await answering(ping, with: "unable\n", on: cluster.hosts.map(\.name.text)).contains("no host can tell")
        )
        let endpoint = RemoteAnswer(behind: "\(cluster.vip ?? cluster.hosts(in: .master)[0].clusterAddress):6443")
            .command
        #expect(try await answering(endpoint, with: "answers\n", on: ["lb1"]).contains("an API server answers"))
        let traces = "[files]\n/var/lib/etcd/member\n[claim]\n[end]\n"
        #expect(
            try await answering(ClusterLeftovers(cluster.paths).command, with: traces, on: ["master2"]).contains(
                "master2 is not an empty host"
            )
        )
    }

    @Test(
        "a backup without a key is refused by the plan",
        arguments: ["/etc/kubernetes/pki/etcd/ca.key", "/etc/kubernetes/pki/sa.key", "/srv/keys.yaml"]
    )
    func keys(path: String) async throws {
        #expect(refusal(try await plan(Self.before, lacking: path)).contains("it lacks \(path)"))
    }

    @Test("a cluster whose etcd is neither a static pod nor a unit is refused for that reason, and not for its backup")
    func unknownEtcd() async throws {
        let said = refusal(try await plan(Self.before, lacking: "/etc/kubernetes/manifests/etcd.yaml"))
        #expect(said.contains("as etcd.service") && said.contains("no other backup will help"), "\(said)")
    }

    @Test(
        "a hardened master gets the kernel's values and its folders, and a socket that it lacks is refused",
        arguments: [true, false]
    )
    func hardened(hasSocket: Bool) async throws {
        let files = [
            "/var/lib/kubelet/config.yaml": "protectKernelDefaults: true\nserverTLSBootstrap: true\n",
            "/etc/kubernetes/manifests/own.yaml":
                "spec:\n  volumes:\n  - hostPath: { path: /var/log/audit-k8s, type: Directory }\n  - hostPath: { path: /run/kms.sock, type: Socket }\n",
        ]
        let plan = try await plan(Self.before, further: files) { trial in
            for master in ["master1", "master2", "master3"] {
                trial.hosts[master].answers[MissingPaths(among: ["/run/kms.sock"]).command] = CommandResult(
                    text: "[missing]\n\(hasSocket ? "" : "/run/kms.sock\n")[end]\n"
                )
            }
        }
        guard hasSocket else { return #expect(refusal(plan).contains("has /run/kms.sock, and own.yaml mounts it")) }
        let text = String(decoding: try plan.bytes(), as: UTF8.self)
        for words in ["protectKernelDefaults requires", "an empty /var/log/audit-k8s", "kubectl certificate approve"] {
            #expect(text.contains(words), "\(words): \(refusal(plan))")
        }
    }

    @Test(
        "a file of the backup that does not parse is named, and blocks nothing",
        arguments: ["/var/lib/kubelet/config.yaml", "/etc/kubernetes/manifests/own.yaml"]
    )
    func unreadable(path: String) async throws {
        let plan = try await plan(Self.before, further: [path: "spec: [\n"])
        #expect(plan.obstacles == [])
        #expect(String(decoding: try plan.bytes(), as: UTF8.self).contains("the backup's \(path) cannot be read"))
    }

    @Test("a worker with a proxy of its own needs the masters at their old addresses", arguments: [true, false])
    func localProxy(isMoved: Bool) async throws {
        let plan = try await plan(isMoved ? try moved() : Self.before, isMoved ? ["poweredOff": "master3"] : [:]) {
            $0.hosts["worker1"].answers[KubeletServer(Self.before.paths).command] = CommandResult(
                text: "[server]\nhttps://localhost:6443\n[end]\n"
            )
        }
        #expect(isMoved ? refusal(plan).contains("through a proxy of its own") : plan.obstacles == [])
    }

    @Test("a master must have the file of name servers that its kubelet will ask for", arguments: [true, false])
    func resolver(hasIt: Bool) async throws {
        let path = "/run/systemd/resolve/resolv.conf"
        let plan = try await plan(Self.before, further: ["/var/lib/kubelet/config.yaml": "resolvConf: \(path)\n"]) {
            for master in ["master1", "master2", "master3"] {
                let digest = hasIt || master != "master2" ? "c4 \(path)\n" : ""
                $0.hosts[master].answers[FileDigests([path]).command] = CommandResult(
                    text: "[digests]\n\(digest)[end]\n"
                )
            }
        }
        #expect(hasIt ? plan.obstacles == [] : refusal(plan).contains("install systemd-resolved on master2"))
    }

    @Test(
        "of two files of extra flags, the one that the lost master read counts, and the plan names them",
        arguments: ["/etc/sysconfig/kubelet", "/etc/default/kubelet"]
    )
    func extraFlags(read: String) async throws {
        let files = [
            "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf": "EnvironmentFile=-\(read)\n",
            "/etc/default/kubelet": "KUBELET_EXTRA_ARGS=\n",
            "/etc/sysconfig/kubelet": "KUBELET_EXTRA_ARGS=--resolv-conf=/own\n",
        ]
        let plan = try await plan(Self.before, further: files)
        #expect(read == "/etc/default/kubelet" ? plan.obstacles == [] : refusal(plan).contains("resolvConf is /own"))
        if plan.obstacles.isEmpty {
            #expect(String(decoding: try plan.bytes(), as: UTF8.self).contains("the host's own: \(read)"))
        }
    }

    @Test(
        "the plan says what becomes of a config.toml that an older containerd cannot read",
        arguments: [("# mine\nversion = 3\n", true), ("version=2\n", false), ("[plugins.x]\n  version = 3\n", false)]
    )
    func containerd(text: String, isNewer: Bool) async throws {
        let plan = try await plan(Self.before, further: ["/etc/containerd/config.toml": text])
        #expect(plan.obstacles == [])
        #expect(String(decoding: try plan.bytes(), as: UTF8.self).contains("config.toml.of-backup") == isNewer)
    }

    @Test("a lost load balancer whose firewall keeps VRRP out is refused")
    func advertisements() async throws {
        let cluster = Cluster.sample(masters: 3, workers: 1, loadBalancers: 2)
        let balancer = try #require(cluster.hosts(in: .loadBalancer).first)
        let plan = try await plan(Cluster(id: cluster.id, vip: "10.0.3.100", hosts: cluster.hosts)) { trial in
            var question = FileTexts(["/etc/haproxy/haproxy.cfg"], isReliedOn: false)
            question.takesAnyBytes = true
            trial.hosts["lb1"].answers[question.command] = CommandResult(text: FileTexts.packed([:]))
            let ufw = Fixtures.answer(HostSecurity.name, "ufw-some").text
            trial.hosts["lb1"].answers[HostSecurity(of: balancer).command] = CommandResult(
                text: ufw.replacing("[nftables]", with: "allow tcp any 0.0.0.0/0 any 0.0.0.0/0 in\n[nftables]")
            )
        }
        #expect(refusal(plan).contains("ufw does not let VRRP in"), "\(refusal(plan))")
    }

    @Test("workers must have the backup's CA", arguments: ["c4", "1f"])
    func trust(digits: String) async throws {
        let plan = try await plan(Self.before, backup: .otherCA) { trial in
            let question = CertificateAuthority(pki: Self.before.paths.pki).command
            trial.hosts["worker1"].answers[question] = CommandResult(
                text: String(repeating: digits, count: 32) + "  -\n"
            )
        }
        #expect(digits == "c4" ? plan.obstacles == [] : refusal(plan).contains("is not the CA of worker1"))
    }

    @Test("a Node is not deleted if a worker has its name now")
    func nameTaken() async throws {
        var hosts = try moved().hosts
        let place = try #require(hosts.firstIndex { $0.name.text == "worker1" })
        hosts[place] = Host(name: try #require(HostName("master3")), role: .worker, ssh: hosts[place].ssh)
        let plan = try await plan(
            Cluster(id: Self.before.id, vip: Self.before.vip, hosts: hosts),
            ["poweredOff": "master3"]
        )
        #expect(plan.obstacles == [])
        #expect(!String(decoding: try plan.bytes(), as: UTF8.self).contains("delete the Node"))
    }

    @Test(
        "only a load balancer that serves nothing gets its files from the backup",
        arguments: [("127.0.0.1:5001", true), ("shop.example:443", false)]
    )
    func balancer(server: String, isLost: Bool) async throws {
        let path = "/etc/haproxy/haproxy.cfg"
        let plan = try await plan(Self.before) { trial in
            var question = FileTexts([path], isReliedOn: false)
            question.takesAnyBytes = true
            let files = FileTexts.packed([path: "backend app\n  server app1 \(server) check\n"])
            trial.hosts["lb1"].answers[question.command] = CommandResult(text: files)
        }
        let writes = String(decoding: try plan.bytes(), as: UTF8.self).contains("write its files from the backup")
        #expect(writes == isLost)
        #expect(refusal(plan).contains("names no master, but the server shop.example") == !isLost)
    }

    @Test("a load balancer's addresses are moved once, also where one master has another's old one")
    func movedOnce() {
        let chain = ["10.0.0.1": "10.0.0.2", "10.0.0.2": "10.0.0.3"]
        let once = RebuildBalancer.pointed("10.0.0.1:6443 10.0.0.2:6443", at: chain)
        #expect(once == "10.0.0.2:6443 10.0.0.3:6443" && RebuildBalancer.pointed(once, at: chain) == once)
    }

    @Test("only whole addresses are replaced, all at once")
    func addresses() {
        let swapped = ["10.0.0.1": "10.0.0.2", "10.0.0.2": "10.0.0.1", "fd00::1": "fd00::9"]
        let text = "https://10.0.0.1:2379,10.0.0.2 10.0.0.11 110.0.0.1 10.0.0.1.5 [fd00::1]:6443 fd00::11 a:10.0.0.1:1"
        #expect(
            text.replacing(addresses: swapped)
                == "https://10.0.0.2:2379,10.0.0.1 10.0.0.11 110.0.0.1 10.0.0.1.5 [fd00::9]:6443 fd00::11 a:10.0.0.2:1"
        )
    }

    @Test("a renamed master's Node gets the old labels and taints, but not those of a machine or its condition")
    func node() throws {
        let old = try JSONValue(
            json:
                #"{"metadata":{"labels":{"zone":"a","kubernetes.io/hostname":"old"}},"spec":{"taints":[{"key":"master"},{"key":"node.kubernetes.io/unreachable"}]}}"#
        )
        let new = try JSONValue(
            json: #"{"metadata":{"resourceVersion":"7"},"spec":{"taints":[{"key":"node.kubernetes.io/not-ready"}]}}"#
        )
        let expected =
            #"{"metadata":{"labels":{"zone":"a"},"resourceVersion":"7"},"spec":{"taints":[{"key":"master"},{"key":"node.kubernetes.io/not-ready"}]}}"#
        #expect(RebuildNodes.patch(of: new, toSucceed: old).json == expected)
    }
}
