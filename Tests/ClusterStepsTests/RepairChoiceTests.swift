import BackupStore
import ClusterModel
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("The repair that health prints")
struct RepairChoiceTests {
    private static let id = "20261121T021500Z-9f3a12c4"
    private static let restore = "etcd-restore --backup \(id) --confirm sample"

    /// Makes a cluster from a letter for each master.
    ///
    /// `L`, `v` and `!` as in `Members`; `f` fails with data, `e` has none, `s` has a stopped kubelet, `p` is
    /// parked, `b` is reinstalled, `m` has its manifest moved away, `a` is away, `u` could not be looked at. Members are at revision 500.
    private func scene(_ masters: String, backupAt revision: Int64? = 400) throws -> HealthScene {
        var scene = HealthScene(etcd: String(masters.map { "Lv!".contains($0) ? $0 : "x" }))
        scene.api = String(masters.map { "Lv".contains($0) ? "r" : "x" })
        var damage = DamageObservation()
        for (index, kind) in masters.enumerated() {
            let name = try #require(HostName("master\(index + 1)"))
            if kind == "a" { scene.away.insert(name.text) }
            if kind == "b" { damage.emptyHosts.insert(name) }
            if "fespbm".contains(kind) { damage.installations[name] = try Self.installation(kind) }
        }
        scene.damage = damage
        scene.means.sets = try revision.map { [BackupSummary(id: try #require(BackupID(Self.id)), revision: $0)] } ?? []
        scene.means.rebuildable = Set(scene.means.candidates.map(\.id))
        return scene
    }

    private static func installation(_ kind: Character) throws -> EtcdInstallation.Value {
        EtcdInstallation.Value(
            form: "bm".contains(kind) ? .none : .staticPod,
            name: "",
            dataDirectory: "",
            walDirectory: "",
            peerURL: "",
            clientURL: "",
            source: "",
            version: "",
            fixedCluster: "",
            isParked: kind == "p",
            isRunning: false,
            canStart: kind != "s",
            hasData: "fsp".contains(kind),
            isMountPoint: false,
            isLogMountPoint: false,
            owner: "",
            freeBytes: 0,
            dataBytes: 0,
            tools: []
        )
    }

    private func commands(_ scene: HealthScene) -> [String] {
        scene.health.causes.compactMap(\.cause.command).uniqued.map { String($0.trimmingPrefix("rollbook run ")) }
    }

    @Test(
        "is the command that loses least",
        arguments: [
            ("Lev", "etcd-member-replace --host master2 --reason dead"),
            ("Lfv", "etcd-member-replace --host master2 --reason dead"),
            ("Lva", "master-replace --host master3"), ("!ee", "etcd-save-member --host master1"),
            ("a!f", "etcd-save-member --host master2"),
            ("eee", restore), ("fff", restore), ("fba", restore + " --powered-off master2,master3"),
            ("bbb", "control-plane-rebuild --backup \(id) --confirm sample"),
            ("aab", "control-plane-rebuild --backup \(id) --confirm sample"),
        ]
    )
    func chosen(masters: String, command: String) throws { #expect(commands(try scene(masters)) == [command]) }

    @Test(
        "is none where nothing is lost, or too little is known",
        arguments: ["Lvv", "Lsv", "!se", "sss", "ppp", "Lpv", "!ue", "uuu", "see", "!mm", "Lmv"]
    )
    func none(masters: String) throws {
        #expect(commands(try scene(masters)) == [])
    }

    @Test("is no restore while a member leads, even if the other masters are away")
    func twoAway() throws {
        let found = commands(try scene("Laa"))
        #expect(found == ["master-replace --host master2"])
    }

    @Test("a loss is advised only on a condition while members may come back")
    func conditional() throws {
        #expect(
            try scene("!fa").health.causes.allSatisfy {
                $0.cause.advice.contains("First try to reach master2, master3")
            }
        )
        #expect(try scene("!ee").health.causes.map(\.cause.what) == ["its etcd data is gone"])
    }

    @Test("a rebuild takes an older backup if the newest has no files of the masters")
    func olderForRebuild() throws {
        var scene = try scene("bbb")
        scene.means.sets?.insert(
            BackupSummary(id: try #require(BackupID("20261121T120000Z-00000001")), revision: 500),
            at: 0
        )
        #expect(commands(scene) == ["control-plane-rebuild --backup \(Self.id) --confirm sample"])
    }

    @Test(
        "a runbook that would refuse the cluster is not printed, but the installer's way",
        arguments: Installer.allCases
    )
    func unfit(installer: Installer) throws {
        var scene = try scene("Lva")
        let cluster = scene.health.cluster
        let layout = NodeLayout.Value(
            apiServer: .staticPod,
            etcd: .unit,
            etcdServers: [],
            hasSecondEtcd: false,
            hasEtcdContainer: false,
            encrypts: false,
            hasCAKey: true,
            kubelet: nil,
            hasContainerdPackage: false,
            endpoint: nil,
            endpointAddresses: [],
            kubeVIP: nil,
            networkPlugin: nil,
            runsKubeProxy: true,
            installer: installer,
            otherDistribution: nil
        )
        scene.damage?.layout = ClusterLayout(cluster, seen: [(cluster.hosts[0], layout)])
        #expect(commands(scene) == ["master-replace --host master3"])
        scene.means.needs = { $0 == "master-replace" ? [.manageNodes] : [] }
        #expect(commands(scene) == [])
        #expect(scene.health.causes.contains { $0.cause.advice.contains("Instead, use \(installer.rawValue)") })
    }

    @Test("a saved member is restored, and not the older good backup")
    func afterSaving() throws {
        var scene = try scene("!ee")
        let saved = try #require(BackupID("20261121T120000Z-00000001"))
        scene.means.sets?.insert(BackupSummary(id: saved, result: .degraded, encrypted: true, revision: 500), at: 0)
        scene.means.options = ["--inventory", "my prod.yaml"]
        #expect(
            commands(scene) == [
                "etcd-restore --backup \(saved) --confirm sample --identity AGE_KEY_FILE --inventory 'my prod.yaml'"
            ]
        )
    }

    @Test("without a backup, it says how to fetch one", arguments: ["eee", "bbb"])
    func noBackup(masters: String) throws {
        let causes = try scene(masters, backupAt: nil).health.causes
        #expect(
            causes.count == 1 && causes[0].cause.command == nil
                && causes[0].cause.advice.contains("rollbook backups fetch")
        )
    }

    @Test("a reinstalled master is replaced, and one that never was a member joins", arguments: [true, false])
    func bare(wasMember: Bool) throws {
        var scene = try scene("Lvb")
        let entry = EtcdMemberEntry(
            id: 3,
            name: wasMember ? "master3" : "other",
            peerURLs: [],
            clientURLs: [],
            isLearner: false
        )
        scene.change = { for index in 0..<2 { $0[index].members[2] = entry } }
        #expect(commands(scene) == [wasMember ? "master-replace --host master3" : "node-join"])
    }

    @Test("a member that has started an empty cluster alone is never the survivor")
    func stray() throws {
        for (masters, command) in [
            ("Lvv", "etcd-member-replace --host master1 --reason bad-disk"), ("L!e", "etcd-save-member --host master2"),
            ("Lff", Self.restore),
        ] {
            var scene = try scene(masters)
            scene.change = { statuses in
                statuses[0].members = Array(statuses[0].members.prefix(1))
                statuses[0].revision = 7
            }
            #expect(commands(scene) == [command], "\(masters)")
            #expect(masters != "Lvv" || scene.health.etcd.voters == 3)
        }
    }

    @Test("the member that a restore has left is not replaced with the data of an old cluster that has come back")
    func twoClusters() throws {
        var scene = try scene("Lvv")
        scene.change = { statuses in
            statuses[0].members = Array(statuses[0].members.prefix(1))
            statuses[0].revision = 1 << 50
        }
        #expect(commands(scene) == [])
    }

    @Test("no restore is advised while the API answers, or while members may run on hosts that are not seen")
    func outOfSight() throws {
        var served = try scene("faa")
        served.through = "ok"
        var onWorkers = try scene("e")
        onWorkers.means.memberCount = 3
        #expect(commands(served) == [] && commands(onWorkers) == [])
    }

    @Test("lost masters beside an external etcd that works are rebuilt without a restore")
    func besideExternalEtcd() throws {
        var scene = try scene("bbb")
        (scene.topology, scene.etcd) = (.external, "Lvv")
        #expect(commands(scene) == ["control-plane-rebuild --backup \(Self.id) --confirm sample --no-restore-etcd"])
    }

    @Test("masters are not to be reinstalled unless a backup can rebuild them")
    func onlyCopy() throws {
        var scene = try scene("aaa")
        scene.means.rebuildable = []
        #expect(commands(scene) == [] && scene.health.causes[0].cause.advice.contains("Do not reinstall them"))
    }

    @Test("a member whose certificate is missing is not taken for lost")
    func missingCertificate() throws {
        var scene = try scene("!ff")
        let missing = ["/etc/kubernetes/pki/etcd/peer.crt": "etcd.yaml"]
        scene.certificates = HostCertificates.Value(
            hasOpenSSL: true,
            now: UTCMoment(seconds: 0),
            certificates: [],
            missing: missing,
            clients: [],
            authorities: []
        )
        #expect(commands(scene) == ["preflight --only certificates --dry-run"])
    }

    @Test("an etcd that is behind its backup has lost data")
    func wrongData() throws { #expect(commands(try scene("Lvv", backupAt: 501)) == [Self.restore]) }

    @Test("expired certificates are the one cause, and no restore is advised")
    func expired() throws {
        var scene = try scene("fff")
        scene.certificates = try HostCertificates(paths: ClusterPaths(), address: "").parse(
            Fixtures.answer(HostCertificates.name, "expired")
        )
        #expect(commands(scene) == ["certificates-recover"] && scene.health.causes.count == 1)
    }
}
