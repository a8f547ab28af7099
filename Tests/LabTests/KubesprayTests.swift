import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// These need `lab up --layout kubespray`, whose inventory says `stacked`, as an imported one does.
    @Suite("a cluster with Kubespray's layout")
    struct KubesprayTests {
        private let lab = Lab.here

        init() throws { try #require(Lab.layout == "kubespray", "lab up --layout kubespray") }

        @Test("describe names the runbooks that refuse it, and each does so in one sentence")
        func described() async throws {
            let controller = try Controller()
            let described = try await controller.rollbook("describe")
            print(described.output)
            #expect(described.code == 0, "\(described)")
            for words in ["systemd units on the masters", "a proxy on each worker", "kubelet-config.yaml"] {
                #expect(described.output.contains(words), "\(described)")
            }
            let plans = [
                ["rolling-upgrade", "--version", Lab.minor(1)], ["encryption-rotate"], ["node-join"],
                ["node-remove", "--host", "worker2"], ["master-replace", "--host", "master3"],
            ]
            for plan in plans {
                let answer = try await controller.process(["plan"] + plan).run()
                let sentence = answer.errors.firstMatch(of: /Kubespray manages this cluster[^\[]+\[installer\]/)
                #expect(answer.code == 4 && answer.output.isEmpty, "\(answer)")
                #expect(sentence.map { described.output.contains($0.0) } == true, "\(answer)")
            }
        }

        @Test("init finds it; a backup passes level 4 across kills, and health, bundle and kubeconfig work")
        func backedUp() async throws {
            let controller = try Controller()
            // Without their keys, init leaves out the load balancers that the lab keeps for its clients.
            _ = try await controller.bash("grep -v '^lb' \(lab.state)/known_hosts >known")
            let found = try await controller.rollbook(
                "init",
                "ops@10.77.0.11",
                "-o",
                "found.yaml",
                "--identity-file",
                "\(lab.state)/id_ed25519",
                "--known-hosts",
                "known",
                "--jump",
                "ops@10.77.0.13"
            )
            print(found.output)
            try #require(found.code == 0, "\(found)")
            try controller.write(text(of: controller.folder.path + "/found.yaml"), to: "inventory.yaml")
            let hit = try await controller.run(["nightly-backup"], killedIn: .eachKind, saying: "verified at level 4")
            #expect(hit.contains("backup.verify"))
            let verified = try await controller.rollbook("backups", "verify", "--level", "3")
            #expect(verified.code == 0 && !verified.output.contains("LACKS"), "\(verified)")
            for command in [
                ["health"], ["bundle", "--output", "bundle.tar.gz"], ["kubeconfig", "--output", "kubeconfig"],
            ] {
                let answer = try await controller.process(command).run()
                #expect(answer.code == 0, "\(answer)")
            }
            let asked = try await controller.bash(
                "\(Lab.releases)/v\(Lab.version)/kubectl --kubeconfig kubeconfig get nodes"
            )
            #expect(asked.code == 0 && asked.output.contains("worker2"), "\(asked)")
        }

        @Test("a member is replaced, and no request to any API server fails")
        func replaced() async throws {
            let drill = try await EtcdDrill()
            let before = try await drill.memberIDs()
            let leader = try await drill.leader
            let host = try #require(UpgradeDrill.masters.last { $0 != leader })
            let settings = try await lab.shell(host, "cat /etc/etcd.env")
            try await Clients.undisturbed(by: "a member of Kubespray's etcd") {
                try await drill.controller.run(
                    ["etcd-member-replace", "--host", host, "--reason", "bad-disk"],
                    saying: "as a voter"
                )
            }
            let after = try await drill.memberIDs()
            #expect(try await lab.shell(host, "cat /etc/etcd.env") == settings, "Kubespray would restart the member")
            let name = host.replacing("master", with: "etcd")
            #expect(after.keys.sorted() == ["etcd1", "etcd2", "etcd3"] && after[name] != before[name], "\(after)")
            #expect(after.filter { $0.key != name } == before.filter { $0.key != name })
        }

        @Test("all masters come back from a backup, with etcd's units and without packages")
        func rebuilt() async throws {
            let controller = try Controller()
            try await lab.run("releases")
            try await lab.kubectl("create configmap before-the-loss")
            try await controller.backup()
            let layout = """
                cat /etc/etcd.env /etc/kubernetes/kubelet.env /etc/systemd/system/etcd.service /etc/ssl/etcd/ssl/* | sha256sum
                stat -c '%n %a' /etc/etcd.env /etc/systemd/system/kubelet.service /etc/ssl/etcd/ssl /etc/ssl/etcd/ssl/*; readlink /etc/kubernetes/pki
                systemctl is-enabled etcd kubelet; command -v etcd etcdctl kubeadm kubelet kubectl
                dpkg-query -W kubelet 2>/dev/null || echo no package
                """
            let before = try await lab.shell("master2", layout)
            let containers = "ctr -n k8s.io tasks list | grep RUNNING | sort"
            let running = try await lab.shell("worker1", containers)
            try await lab.run("reinstall", "master3")
            let health = try await controller.health()
            print(health.output)
            #expect(
                health.output.contains("recover-control-plane.yml") && !health.output.contains("run:  "),
                "\(health)"
            )
            try await lab.run("reinstall", "master1", "master2")

            let rebuild = ["control-plane-rebuild", "--backup", "latest", "--confirm", "lab"]
            try controller.takeBinaries(from: "http://packages.lab/nothing")
            try await controller.run(rebuild, code: 4, saying: "kubeadm \(Lab.version) is not available")
            try controller.takeBinaries(from: "http://packages.lab/release")
            try await controller.run(rebuild + ["--no-restore-etcd"], code: 4, saying: "is lost with them")
            try await controller.run(rebuild, killedIn: .eachKind)

            #expect(try await lab.shell("master2", layout) == before)
            #expect(try await lab.shell("worker1", containers) == running)
            try await lab.kubectl("get configmap before-the-loss")
            try await controller.waitUntilWell()
            #expect(try await controller.rollbook("describe").output.contains("Kubespray"))
        }

        @Test("the example runbook gives the owner's command one node at a time, and stops when it fails")
        func upgradedByItsOwner() async throws {
            let controller = try Controller()
            let example =
                URL(filePath: lab.tool).deletingLastPathComponent().path + "/../../Docs/Examples/kubespray-upgrade.yaml"
            let (new, top) = (UpgradeDrill.new, controller.folder.path)
            try controller.write(
                """
                echo "$1" >>\(top)/turns
                [ "$1" != worker1 ] || [ -e \(top)/repaired ] || { echo 'fatal: [worker1]: FAILED!' >&2; exit 2; }
                tar -C \(Lab.releases)/v\(new) -c kubeadm kubelet kubectl |
                    \(lab.tool) exec "$1" sh -c 'mkdir /root/new && tar -C /root/new -x'
                \(lab.tool) exec "$1" sh -ec "$(cat \(lab.scene("upgrade-by-hand.sh")))" - /root/new \(new)
                """,
                to: "playbook"
            )
            let variables = "PATH=$PATH:/usr/sbin ROLLBOOK_LAB_STATE=\(lab.state)"
            let command = "\(variables) sh -e \(top)/playbook \"$1\""
            try await controller.run(
                [example, "--version", new, "--command=\(command)"],
                code: 5,
                saying: "[worker1]: FAILED!"
            )
            #expect(try await UpgradeDrill.nodes()["worker2"] == .init(version: "v\(Lab.version)", isCordoned: false))

            try controller.write("", to: "repaired")
            let run = try #require(try await controller.runs().first).run
            let failed = try #require(
                try await controller.rollbook("show", run).output.firstMatch(of: /\d+\.worker1\.shell\.run/)
            )
            let resumed = try await controller.resume(run, "--retry", String(failed.0))
            #expect(resumed.code == 0, "\(resumed)")
            #expect(text(of: top + "/turns") == "master1\nmaster2\nmaster3\nworker1\nworker1\nworker2\n")
            try await UpgradeDrill.expectNodes(at: new)
            #expect(try await controller.backups().backups.count == 2)
        }
    }
}
