import Testing

extension LabSuite {
    /// Each test breaks the cluster, and then runs only what `health` prints.
    @Suite("from the symptom to the repair")
    struct RepairTests {
        private let lab = Lab.here

        /// Expects these runbooks, one after another, and a healthy cluster afterwards.
        private func repair(by runbooks: String..., on controller: Controller) async throws {
            for runbook in runbooks {
                // Kubernetes takes some seconds to notice a fault.
                try await controller.health(until: runbook) {
                    $0.causes.contains { $0.next.contains("rollbook run \(runbook)") }
                }
                let screen = try await controller.health().output
                print(screen)
                let commands = Set(screen.matches(of: /run:  (.*)/).map(\.1))
                let command = try #require(commands.first, "\(screen)")
                try #require(commands.count == 1 && command.hasPrefix("rollbook run \(runbook)"), "\(screen)")
                let answer = try await controller.bash(
                    #"rollbook() { "$ROLLBOOK" "$@"; }; \#(command) --yes"#,
                    deadline: .seconds(1800)
                )
                try #require(answer.code == 0, "\(answer)")
                print(answer.output)
            }
            try await controller.waitUntilWell()
        }

        /// A controller with a backup, and a ConfigMap that is newer than the backup.
        private func prepared(_ name: String) async throws -> Controller {
            let controller = try await EtcdDrill().controller
            try await controller.backup()
            try await lab.kubectl("create configmap \(name)")
            return controller
        }

        /// The first master has only itself in `--initial-cluster`, so it starts an empty cluster.
        @Test("a member without data", arguments: ["master1", "master2"])
        func member(host: String) async throws {
            let controller = try await prepared("member-\(host)")
            // A newly elected leader would send the empty member all data again, and no repair would be needed.
            let drill = try await EtcdDrill()
            try await lab.run("etcdctl", "move-leader", try #require(try await drill.memberIDs()["master3"]))
            try await lab.shell(host, "\(Lab.stopEtcd)\nrm -rf /var/lib/etcd/member\n\(Lab.stopEtcd)")
            try await repair(by: "etcd-member-replace", on: controller)
            try await lab.kubectl("get configmap member-\(host)")
        }

        @Test("a dead master, which is then reinstalled")
        func master() async throws {
            // A reinstalled host gets its pod network from this DaemonSet.
            try await lab.apply("network.yaml")
            let controller = try await prepared("master")
            try await lab.run("fault", "power", "off", "master3")
            try await controller.health(until: "a lost master") {
                $0.causes.contains { $0.next.contains("master-replace") }
            }
            let screen = try await controller.health().output
            #expect(
                screen.contains("reinstall it") && screen.contains("run:  rollbook run master-replace --host master3"),
                "\(screen)"
            )
            try await lab.run("fault", "power", "on", "master3")
            try await lab.run("reinstall", "master3")
            try await repair(by: "master-replace", on: controller)
            try await lab.kubectl("get configmap master")
        }

        @Test("lost quorum with a survivor: the writes after the backup are kept")
        func quorum() async throws {
            let controller = try await prepared("quorum")
            // Without quorum, a member that is merely empty is let in again, and quorum returns.
            for host in ["master2", "master3"] {
                try await lab.shell(host, EtcdDrill.destroy.replacing("@DATA@", with: "/var/lib/etcd"))
            }
            try await repair(by: "etcd-save-member", "etcd-restore", on: controller)
            try await lab.kubectl("get configmap quorum")
        }

        @Test("wrong data on all members")
        func data() async throws {
            let controller = try await prepared("data")
            for kind in ["namespaces", "secrets", "deployments"] {
                try await lab.run("etcdctl", "del", "--prefix", "/registry/\(kind)/")
            }
            // A timer's backup in between must not hide the loss.
            try await controller.health(until: "lost") { $0.causes.contains { $0.next.contains("run etcd-restore") } }
            try await controller.run(["nightly-backup"], code: 13, saying: "etcd has lost data since")
            try await repair(by: "etcd-restore", on: controller)
            try await lab.kubectl("-n sample get secret password")
        }

        @Test("expired certificates")
        func certificates() async throws {
            let controller = try await prepared("certificates")
            try await lab.play(
                "expire.sh",
                on: UpgradeDrill.nodes,
                lab.shell("master1", "cat /etc/kubernetes/pki/ca.key"),
                ""
            )
            try await repair(by: "certificates-recover", on: controller)
            try await lab.kubectl("get configmap certificates")
        }

        @Test("all masters reinstalled, after a repair of etcd has made a backup without their files")
        func allMasters() async throws {
            try await lab.apply("network.yaml")
            let controller = try await prepared("all-masters")
            let whole = try #require(try await controller.backups().backups.first).id
            try await controller.run(["etcd-member-replace", "--host", "master3", "--reason", "bad-disk"])
            let newer = try #require(try await controller.backups().backups.first).id
            let passedOver = "backup \(newer) is newer, but has no files of the masters"
            try await lab.kubectl("-n sample delete secret password")
            try await controller.run(["objects-restore", "--namespace", "sample"], saying: passedOver)
            try await lab.run("reinstall", "master1", "master2", "master3")
            let plan = try await controller.rollbook(
                "plan",
                "control-plane-rebuild",
                "--backup",
                "latest",
                "--confirm",
                "lab"
            )
            #expect(plan.code == 0 && plan.output.contains(whole) && plan.output.contains(passedOver), "\(plan)")
            try await repair(by: "control-plane-rebuild", on: controller)
            try await lab.kubectl("-n sample get secret password")
        }
    }
}
