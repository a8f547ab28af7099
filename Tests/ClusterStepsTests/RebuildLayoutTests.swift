import ClusterModel
import Manifests
import RunEngine
import ShippedRunbooks
import TestSupport
import Testing

@testable import BackupStore
@testable import ClusterSteps

@Suite("Rebuilding a control plane that has no static pods of etcd")
struct RebuildLayoutTests {
    private static let sample = Cluster.sample(masters: 3, workers: 1, loadBalancers: 1)
    private static let keptEtcd = "etcd_3.5.16_x86_64_" + String(repeating: "5a", count: 32)
    private static let etcdUnit = "/etc/systemd/system/etcd.service"
    private static let kubeletUnit = "/etc/systemd/system/kubelet.service"
    private static let ofKubespray = [
        etcdUnit: "[Service]\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/local/bin/etcd\n",
        "/etc/etcd.env": "ETCD_QUOTA_BACKEND_BYTES=8589934592\nETCD_KEY_FILE=/etc/ssl/etcd/ssl/member.pem\n",
        "/etc/ssl/etcd/ssl/member.pem": "canary\n",
        kubeletUnit:
            "[Service]\nEnvironmentFile=-/etc/kubernetes/kubelet.env\nExecStart=/usr/local/bin/kubelet \\\n $ARGS\n",
        "/etc/kubernetes/kubelet.env": "ARGS=\"--config=/etc/kubernetes/kubelet-config.yaml \\\n\"\n",
        "/etc/kubernetes/kubelet-config.yaml": "protectKernelDefaults: true\n",
    ]

    private func contents(_ further: [String: String]) -> CannedContents {
        CannedContents(cluster: Self.sample, lacking: "/etc/kubernetes/manifests/etcd.yaml", further: further)
    }

    /// The refusal, or else the whole plan.
    private func planned(
        _ cluster: Cluster = sample,
        _ inputs: [String: String] = [:],
        files: [String: String] = ofKubespray,
        programs: [String] = [keptEtcd],
        change: (EngineTrial) -> Void = { _ in }
    ) async throws -> String {
        var trial = EngineTrial(cluster, registry: .shipped)
        trial.library = ShippedRunbookCase.library
        PlanScene(runbook: "control-plane-rebuild", cluster: cluster).set(trial)
        for master in cluster.hosts(in: .master).map(\.name.text) {
            let others = trial.hosts[master].responder
            trial.hosts[master].answers[KubernetesPackages().command] = CommandResult(
                text: PlainBinariesTests.packages([])
            )
            trial.hosts[master].responder = { host, script, arguments in
                switch script {
                case "\(Script.missingPaths)": CommandResult(text: "[missing]\n\(arguments.asText)[end]\n")
                case "\(Script.releaseTexts)": CommandResult(text: PlainBinariesTests.sum(at: arguments[0]))
                default: others?(&host, script, arguments)
                }
            }
        }
        change(trial)
        var backup = try CannedRestore(of: cluster.id)
        (backup.archives, backup.programs) = (contents(files).archives, programs)
        backup.members = cluster.etcdHosts.filter { !$0.has(.master) }.map {
            EtcdMember(id: "1", name: $0.name.text, peerURLs: ["https://\($0.clusterAddress):2380"], clientURLs: [])
        }
        var views = StepServices()
        views.add(backup as any RestoreOutlook)
        views.add(contents(files) as any BackupContents)
        views.add(CannedOutlook() as any BackupOutlook)
        views.add(trial.time as any TimeSource)
        let runbook = try #require(ShippedRunbookCase.library["control-plane-rebuild"])
        let plan = try await trial.plan(
            runbook,
            inputs: inputs.merging(["backup": CannedRestore.id]) { $1 },
            views: views
        )
        return try plan.obstacles.first.map { "refused: \($0)" } ?? String(decoding: plan.bytes(), as: UTF8.self)
    }

    @Test("Kubespray's masters get their units, etcd from beside the backups, and binaries")
    func units() async throws {
        let text = try await planned()
        for words in [
            "install etcd 3.5.16, which is kept beside the backups", "the binaries of Kubernetes 1.31.14 from",
            "which stays stopped", "protectKernelDefaults requires", "in place of the host's own: /etc/etcd.env",
        ] {
            #expect(text.contains(words), "\(words): \(text.prefix(400))")
        }
        #expect(!text.contains("canary"))
    }

    @Test("what cannot work is refused with its reason")
    func refusals() async throws {
        var hosts = Self.sample.hosts
        hosts[2] = Host(name: try #require(HostName("new")), role: .master, ssh: hosts[2].ssh)
        let renamed = Cluster(id: Self.sample.id, vip: Self.sample.vip, hosts: hosts)
        #expect(try await planned(renamed).contains("fit only master3"))
        #expect(try await planned(programs: []).contains("no etcd for x86_64 is kept"))
        #expect(try await planned(Self.sample, ["restoreEtcd": "false"]).contains("is lost with them"))
        var files = Self.ofKubespray
        files[Self.etcdUnit]? += "ExecStop=/usr/bin/docker stop etcd1\n"
        #expect(try await planned(files: files).contains("starts a container"))
        for path in ["/usr/local/bin/etcd", "/etc/etcd-events.env"] {
            let text = try await planned(files: Self.ofKubespray.merging([path: "#\n"]) { $1 })
            #expect(
                text.contains("control-plane-rebuild cannot use backup"),
                "health must know, too: \(text.prefix(400))"
            )
        }
        let packaged = try await planned {
            $0.hosts["master2"].answers[KubernetesPackages().command] = CommandResult(
                text: PlainBinariesTests.packages(["kubelet 1.31.14-1.1 held"])
            )
        }
        #expect(packaged.contains("it has the package kubelet"), "\(packaged.prefix(400))")
    }

    @Test("workers with a proxy of their own accept fewer masters at the old addresses")
    func fewer() async throws {
        let two = Cluster(
            id: Self.sample.id,
            vip: Self.sample.vip,
            hosts: Self.sample.hosts.filter { $0.name.text != "master3" }
        )
        let text = try await planned(two, ["poweredOff": "master3"]) {
            $0.hosts["worker1"].answers[KubeletServer(two.paths).command] = CommandResult(
                text: "[server]\nhttps://localhost:6443\n[end]\n"
            )
        }
        #expect(text.contains("delete the Node master3"), "\(text.prefix(400))")
    }

    @Test("a kubelet comes back as a package wherever that fits, unless the inventory names binaries")
    func kubelet() throws {
        let dropIn = "EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env\nExecStart=\nExecStart="
        let (ofPackage, ofOperator) = (
            "/usr/lib/systemd/system/kubelet.service.d/10.conf", Self.kubeletUnit + ".d/10.conf"
        )
        let cases: [(files: [String: String], usually: Bool, withBinaries: Bool)] = [
            ([ofPackage: dropIn + "/usr/bin/kubelet"], false, false),
            ([ofOperator: dropIn + "/usr/bin/kubelet"], false, false),
            ([ofOperator: dropIn + "/opt/wrapper"], false, false),
            ([ofPackage: dropIn + "/usr/local/bin/kubelet"], false, true),
            ([ofOperator: dropIn + "/usr/bin/kubelet", Self.kubeletUnit: "[Unit]"], false, true),
            ([ofOperator: dropIn + "/usr/local/bin/kubelet"], true, true),
            ([ofOperator: dropIn + "/usr/local/bin/kubelet", "/usr/local/bin/kubelet": "#!/bin/sh"], false, false),
            (Self.ofKubespray, true, true),
        ]
        var mirrored = Self.sample
        mirrored.binaries = "/srv/releases"
        for (files, usually, withBinaries) in cases {
            let kubelet = ArchivedKubelet(in: try archived(files))
            #expect((kubelet.plainBinary(in: Self.sample) != nil) == usually, "\(files)")
            #expect((kubelet.plainBinary(in: mirrored) != nil) == withBinaries, "\(files)")
        }
    }

    private func archived(_ files: [String: String]) throws -> ArchivedFiles {
        let archive = contents(files).archives[0]
        let id = try #require(BackupID(CannedRestore.id))
        return ArchivedFiles(archive: archive, contents: try contents(files).files(of: archive, in: id, identity: nil))
    }

    @Test("the quota and the keys of a unit are found in its environment")
    func settings() throws {
        let files = try archived(Self.ofKubespray)
        let manifest = try #require(files.text(of: "/etc/kubernetes/manifests/kube-apiserver.yaml"))
        let etcd = try RebuiltEtcdUnit(
            try #require(ArchivedUnit("etcd", in: files)),
            in: files,
            of: try ComponentSettings(manifest: manifest, program: "kube-apiserver")
        )
        #expect(etcd.quotaBytes == 8 << 30 && etcd.namedFiles == ["/etc/etcd.env", "/etc/ssl/etcd/ssl/member.pem"])
    }

    @Test("an external etcd is kept if it has the data, and restored only if it has not")
    func external() async throws {
        let cluster = Self.sample.withExternalEtcd
        let status = EtcdStatus(pki: cluster.paths.pki).command
        func planned(keeping: Bool, _ change: (EngineTrial) -> Void = { _ in }) async throws -> String {
            try await self.planned(cluster, ["restoreEtcd": "\(!keeping)"], files: [:]) { trial in
                answer(version: "v1.31.14", trial)
                change(trial)
            }
        }
        func answer(version: String, key: String = "/registry/namespaces/kube-system", _ trial: EngineTrial) {
            let question = StoredCluster(below: RegistryLayout.root(prefix: "/registry"), cluster.paths)
                .command
            trial.hosts["etcd1"].answers[question] = CommandResult(
                text: "[namespace]\n\(key)\n[uids]\n[version]\nkubernetesVersion: \(version)\n[end]\n"
            )
        }
        func wipeTwo(_ trial: EngineTrial) { stopTwo(trial, hasData: false) }
        func stopTwo(_ trial: EngineTrial, hasData: Bool) {
            let installed = Fixtures.answer(EtcdInstallation.name, "unit-configuration-file").text
                .replacing("3.4.23", with: "3.5.16")
                .replacing(/\[running\]\n.*/, with: "[running]\n")
                .replacing(/\[stored\]\n.*/, with: "[stored]\n\(hasData ? "yes" : "")")
            for name in ["etcd2", "etcd3"] {
                trial.hosts[name].answers[status] = CommandResult(exitCode: 44, text: "", errorText: "no etcd process")
                trial.hosts[name].answers[EtcdInstallation(paths: cluster.paths).command] = CommandResult(
                    text: installed
                )
            }
        }
        #expect(try await planned(keeping: false).contains("add --no-restore-etcd"))
        let kept = try await planned(keeping: true)
        #expect(kept.contains("etcd keeps its data") && !kept.contains("etcd.park"), "\(kept.prefix(400))")
        #expect(try await planned(keeping: true, wipeTwo).contains("etcd has no quorum"))
        #expect(
            try await planned(keeping: false) { stopTwo($0, hasData: true) }.contains(
                "a majority of its members still has"
            )
        )
        let emptied = try await planned(keeping: true) { answer(version: "", key: "", $0) }
        #expect(emptied.contains("does not have this cluster's namespace"), "\(emptied.prefix(400))")
        func upgrade(_ trial: EngineTrial) { answer(version: "v1.32.13", trial) }
        #expect(try await planned(keeping: true, upgrade).contains("has data of Kubernetes 1.32.13"))
        #expect(try await planned(keeping: false, upgrade).contains("etcd1.etcd.set-aside"))
        let restored = try await planned(keeping: false, wipeTwo)
        #expect(
            restored.contains("etcd1.etcd.set-aside") && !restored.contains("master1.etcd."),
            "\(restored.prefix(400))"
        )
        let unseen = try await planned(keeping: false) { trial in
            wipeTwo(trial)
            trial.hosts["etcd3"].isUp = false
        }
        #expect(unseen.hasPrefix("refused") && unseen.contains("etcd3"), "\(unseen.prefix(400))")
    }
}
