import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("rebuilding the control plane")
    struct RebuildTests {
        private let lab = Lab.here
        private let repository = "repository=http://packages.lab/core:/stable:/v\(Lab.minor())/deb/"

        /// The containers that run on workers, with their processes.
        private func containers(on workers: String...) async throws -> [String] {
            var all: [String] = []
            for worker in workers {
                all.append(try await lab.shell(worker, "ctr -n k8s.io tasks list | grep RUNNING | sort"))
            }
            return all
        }

        private func expectServing(nodes: [String]) async throws {
            let rows = try await lab.kubectl("get nodes --no-headers").split(separator: "\n").map {
                $0.split(separator: " ")
            }
            #expect(rows.filter { $0[1] == "Ready" }.map { String($0[0]) } == nodes)
            #expect(rows.filter { $0[2] == "control-plane" }.map { $0[1] } == ["Ready", "Ready", "Ready"])
            #expect(
                try await lab.kubectl("-n sample get secret password -o jsonpath={.data.password}")
                    == "c2FtcGxlLXBhc3N3b3Jk"
            )
        }

        @Test(
            "three reinstalled masters come back from S3, on an empty controller that is killed five times; no pod restarts"
        )
        func fromS3() async throws {
            try await lab.shell(
                "master2",
                "sed -i '/^    - kube-scheduler$/a\\    - --v=1' /etc/kubernetes/manifests/kube-scheduler.yaml"
            )
            // A folder that a static pod must find, and that no archive contains.
            try await lab.shell(
                "master2",
                """
                mkdir /var/log/scheduler
                sed -i '/^  volumes:$/a\\  - { name: logs, hostPath: { path: /var/log/scheduler, type: Directory } }' /etc/kubernetes/manifests/kube-scheduler.yaml
                """
            )
            let (key, empty) = (try await AgeKey(), try Controller())
            try await lab.withS3 { place, configuration in
                let lost = try Controller(backup: [
                    "encryption: required", "recipients: [\(key.recipient)]",
                    "copies: [{ name: offsite, to: \"\(place)\", rcloneConfig: \(configuration) }]",
                ])
                try await lost.backup()
                let inputs = [
                    "control-plane-rebuild", "backup=latest", "confirm=lab", "identity=\(key.file)", repository,
                ]
                try await lost.run(inputs, code: 4, saying: "master1 is not an empty host")
                let before = try await containers(on: "worker1", "worker2")
                try await lab.run("reinstall", "master1", "master2", "master3")

                let started = Date.now
                let fetched = try await empty.rollbook(
                    "backups",
                    "fetch",
                    "--from",
                    place,
                    "--rclone-config",
                    configuration,
                    "--identity",
                    key.file
                )
                try #require(fetched.code == 0, "\(fetched)")
                var arguments =
                    ["run"] + Controller.arguments(inputs) + ["--yes", "-i", "lab-controller/inventory.yaml"]
                for moment in [
                    "sets up the runtime", "issues certificates", "making its data", "etcd.start begins",
                    "controlplane.start begins",
                ] {
                    let killed = try await empty.process(arguments).run { running in
                        try await running.line(with: moment, within: .seconds(280))
                        try await Task.sleep(for: .milliseconds(500))
                        try running.kill()
                    }
                    try #require(killed.code == -9, "\(killed)")
                    arguments = ["resume", "-i", "lab-controller/inventory.yaml"]
                }
                var last = empty.process(arguments)
                last.deadline = .seconds(900)
                let answer = try await last.run { running in
                    try await running.line(with: "First backup", within: .seconds(800))
                    Figure.note(
                        "rebuild of three masters, until all nodes are Ready",
                        seconds: -started.timeIntervalSinceNow
                    )
                }
                try #require(answer.code == 0, "\(answer)")
                #expect(try await containers(on: "worker1", "worker2") == before)
            }
            try await expectServing(nodes: UpgradeDrill.nodes)
            #expect(try await lab.shell("master2", "pgrep -ax kube-scheduler").contains(" --v=1 "))
            try await lab.shell("master2", "test -d /var/log/scheduler")
            let health = try await empty.rollbook("health")
            #expect(health.code == 0, "\(health)")
        }

        @Test("with new names, one at a new address, and a load balancer that was lost too")
        func moved() async throws {
            let controller = try Controller()
            try await controller.run(["node-remove", "host=worker2"])
            var inventory = text(of: controller.inventory).replacing(#/  - name: worker2\n(    .*\n)+/#, with: "")
            try controller.write(inventory, to: "inventory.yaml")
            try await lab.kubectl("label node master3 zone=c")
            try await lab.shell("lb2", "echo net.ipv4.ip_nonlocal_bind=1 >/etc/sysctl.d/vip.conf")
            // The lab routes a pod subnet by its host's address, and master3 moves to that of worker2.
            try await lab.shell("master3", "sed -i s/10.244.13.0/10.244.22.0/ /etc/cni/net.d/10-lab.conflist")
            try await controller.backup()
            let before = try await containers(on: "worker1")
            try await lab.run("reinstall", "master1", "master2", "worker2", "lb2")
            inventory = inventory.replacing("name: master", with: "name: cp").replacing(
                "address: 10.77.0.13",
                with: "address: 10.77.0.22, ssh: { jump: [lb1] }"
            )
            try controller.write(inventory, to: "inventory.yaml")

            for (old, new) in ["master1": "cp1", "master2": "cp2", "worker2": "cp3"] {
                try await lab.shell(
                    old,
                    "hostname \(new); echo \(new) >/etc/hostname; echo \"$(hostname -I | cut -d' ' -f1) \(new)\" >>/etc/hosts"
                )
            }
            let inputs = ["control-plane-rebuild", "backup=latest", "confirm=lab", repository]
            try await controller.run(inputs, code: 4, saying: "--powered-off master3")
            try await controller.run(inputs + ["poweredOff=master3"], code: 4, saying: "master3 is not powered off")
            try await lab.run("fault", "power", "off", "master3")
            try await controller.run(inputs + ["poweredOff=master3"], killedIn: .eachKind)

            try await expectServing(nodes: ["cp1", "cp2", "cp3", "worker1"])
            #expect(
                try await lab.kubectl(
                    "get nodes -l zone=c -o jsonpath={..nodeInfo.kubeletVersion},{..taints[*].effect}"
                ) == "v\(Lab.version),NoSchedule"
            )
            #expect(
                try await Set(containers(on: "worker1")[0].split(separator: "\n")).isSuperset(
                    of: before[0].split(separator: "\n")
                )
            )
            for balancer in UpgradeDrill.balancers {
                let servers = try await lab.shell(
                    balancer,
                    "cat /etc/haproxy/conf.d/*.cfg; systemctl is-active haproxy keepalived"
                )
                #expect(servers.contains("10.77.0.22:6443") && !servers.contains("10.77.0.13"), "\(servers)")
            }
            #expect(try await lab.shell("lb2", "cat /proc/sys/net/ipv4/ip_nonlocal_bind") == "1\n")
            let answer = try await lab.shell(
                "worker2",
                "curl -s --cacert /etc/kubernetes/pki/ca.crt https://10.77.0.22:6443/livez"
            )
            #expect(answer == "ok")
        }

        @Test("an external etcd that works keeps what was written after the backup")
        func besideExternalEtcd() async throws {
            try #require(Lab.topology == .external, "lab up --external-etcd")
            let controller = try Controller()
            try await controller.backup()
            try await lab.kubectl("create configmap after-the-backup")
            let processes = try await lab.shell("etcd2", "pgrep -x etcd")
            try await lab.run("reinstall", "master1", "master2", "master3")

            let inputs = ["control-plane-rebuild", "backup=latest", "confirm=lab", repository]
            try await controller.run(inputs, code: 4, saying: "add --no-restore-etcd")
            try await controller.run(inputs + ["--no-restore-etcd"])
            try await expectServing(nodes: UpgradeDrill.nodes)
            try await lab.kubectl("delete configmap after-the-backup")
            #expect(try await lab.shell("etcd2", "pgrep -x etcd") == processes)
        }

        @Test("an external etcd that has lost its quorum gets the backup's data")
        func withExternalEtcd() async throws {
            try #require(Lab.topology == .external, "lab up --external-etcd")
            let controller = try Controller()
            try await controller.backup()
            try await lab.kubectl("create configmap after-the-backup")
            try await lab.run("reinstall", "master1", "master2", "master3")
            let inputs = ["control-plane-rebuild", "backup=latest", "confirm=lab", repository]
            for member in ["etcd2", "etcd3"] { try await lab.shell(member, "systemctl stop etcd") }
            try await controller.run(inputs, code: 4, saying: "a majority of its members still has the data")

            for member in ["etcd2", "etcd3"] { try await lab.shell(member, "rm -r /var/lib/etcd/*/member") }
            try await controller.run(inputs + ["--no-restore-etcd"], code: 4, saying: "etcd has no quorum")
            try await controller.run(inputs)
            try await expectServing(nodes: UpgradeDrill.nodes)
            #expect(try await !lab.kubectl("get configmaps -o name").contains("after-the-backup"))
            try await lab.shell("etcd1", "ls -d /var/lib/etcd/*.before-*/member")
        }
    }
}
