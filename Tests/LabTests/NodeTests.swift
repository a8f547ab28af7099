import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("joining, patching and removing nodes")
    struct NodeTests {
        private let lab = Lab.here
        private let lenient = NewCluster.lenient
        private let all = UpgradeDrill.nodes + ["lb1", "lb2"]

        private func expectWhole() async throws {
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready ").count == 5)
            let members = try await lab.run("etcdctl", "member", "list").split(separator: "\n")
            #expect(members.count == 3 && members.allSatisfy { $0.contains(", started,") && $0.hasSuffix("false") })
        }

        @Test("a running cluster is never created again, and a living master is not replaced")
        func refused() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await controller.run(NewCluster.creation(), code: 4, saying: "files from an earlier cluster")
            try await controller.run(["master-replace", "old=master2"], code: 4, saying: "is still a node")
            try await controller.run(
                ["node-remove", "host=worker1", "dead=true"],
                code: 4,
                saying: "is still a node"
            )
            try await controller.expectIdle("node-join")
        }

        @Test(
            "outside the window nothing starts; updates are installed without a needless reboot, and held packages stay"
        )
        func patched() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.play("security-updates.sh", on: ["lb2"], "", "lab-blocked")
            let look = "cat /proc/sys/kernel/random/boot_id; dpkg-query -W lab-kernel lab-held lab-blocked"
            let before = try await lab.shell("lb2", look)
            let closed = Int(Date.now.timeIntervalSince1970) % 86400 < 43200 ? "15:00-18:00" : "03:00-06:00"
            let held = try await controller.rollbook(
                "run",
                "host-maintenance",
                "--yes",
                "--on",
                "lb2",
                "--set",
                "between=\(closed)"
            )
            #expect(held.code != 0 && held.errors.contains("It was not started"), "\(held)")
            #expect(try await lab.shell("lb2", look) == before)
            try await controller.run(["host-maintenance", "--on=lb2"], saying: "not installed: lab-blocked 2; ")
            #expect(try await lab.shell("lb2", look) == before.replacing("kernel\t1", with: "kernel\t2"))
            #expect(try await controller.rollbook("resume", "--runbook", "host-maintenance").code == 0)
            try await controller.run(["host-maintenance", "--on=lb2"], saying: ": nothing was changed; ")
            try await lab.shell(
                "lb2",
                "dpkg -P lab-kernel lab-blocked lab-held; rm /etc/apt/sources.list.d/security.list"
            )
        }

        @Test("a node whose kubelet does not start after the reboot stays cordoned, until the run is resumed")
        func kubeletLost() async throws {
            try await lab.heal()
            let controller = try Controller.impatient()
            try await lab.play("security-updates.sh", on: ["worker1"], "reboot")
            try await lab.shell("worker1", "systemctl disable -q kubelet")
            try await controller.run(
                ["host-maintenance", "--on=worker1"],
                code: 14,
                saying: "its kubelet has not reported since the reboot"
            )
            #expect(try await lab.kubectl("get node worker1").contains("SchedulingDisabled"))
            try await lab.shell("worker1", "systemctl enable -q --now kubelet")
            let resumed = try await controller.resume("--runbook", "host-maintenance")
            #expect(resumed.code == 0, "\(resumed)")
            try await expectWhole()
            try await lab.shell(
                "worker1",
                "apt-mark unhold lab-held; dpkg -P lab-kernel lab-held; rm /etc/apt/sources.list.d/security.list"
            )
        }

        @Test("all seven hosts are patched and rebooted, with every budget kept")
        func rebooted() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.play("security-updates.sh", on: all, "reboot")
            let budgets = Task {
                var looks = 0
                while (try? await Task.sleep(for: .seconds(3))) != nil {
                    guard
                        let text = try? await lab.kubectl(
                            "-n demo get pdb --no-headers -o custom-columns=A:.status.currentHealthy,B:.status.desiredHealthy"
                        )
                    else { continue }
                    if !text.isEmpty { looks += 1 }
                    for row in text.split(separator: "\n").map({ $0.split(separator: " ") }) {
                        let numbers = row.compactMap { Int($0) }
                        #expect(numbers.count == 2 && numbers[0] >= numbers[1], "\(row)")
                    }
                }
                return looks
            }
            defer { budgets.cancel() }
            try await Clients.undisturbed(by: "patching the nodes") {
                try await controller.run(["host-maintenance", "--on=masters:workers"], killedIn: .eachKind)
            }
            let seen = try await Clients.during(dense: true) { try await controller.run(["host-maintenance"]) }
            budgets.cancel()
            print(
                "clients, patching the load balancers: \(seen.failed("write")) failed over new connections, with a gap of \(seen.longestGap()) s,"
                    + " and \(seen.failed("kept")) over a kept one; \(await budgets.value) looks at the budgets"
            )
            #expect(await budgets.value > 0)
            Figure.note("gap while load balancers reboot", seconds: seen.longestGap())
            for host in all {
                try await lab.shell(host, "dpkg-query -W lab-kernel | grep -q 2; test ! -e /run/reboot-required")
            }
            try await expectWhole()
        }

        @Test("the first master is destroyed and replaced; a worker is removed and joined")
        func replaced() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.apply("network.yaml")
            try await lab.run("reinstall", "master1")
            try await controller.run(["node-join", lenient], code: 4, saying: "master-replace --host master1")
            try await Clients.undisturbed(by: "master-replace") {
                let took = try await ContinuousClock().measure {
                    try await controller.run(["master-replace", "host=master1", lenient])
                }
                Figure.note("master-replace", took)
            }
            try await lab.shell(
                "worker2",
                "mkdir -p /srv/volume /var/lib/kubelet/plugins/own; touch /srv/volume/data; mount --bind /srv/volume /var/lib/kubelet/plugins/own"
            )
            try await controller.run(["node-remove", "host=worker2"], killedIn: .eachKind)
            try await lab.shell(
                "worker2",
                "test -e /srv/volume/data; test ! -e /var/lib/kubelet/pods; test ! -e /sys/class/net/cni0"
            )
            try await lab.run("reinstall", "worker2")
            let took = try await ContinuousClock().measure { try await controller.run(["node-join", lenient]) }
            Figure.note("node-join of a worker", took)
            try await expectWhole()
            try await joinWithoutForwarding(controller)
        }

        /// The node becomes Ready although its pods are cut off, as behind a firewall that does not forward.
        private func joinWithoutForwarding(_ controller: Controller) async throws {
            try await controller.run(["node-remove", "host=worker2"])
            try await lab.play("health-faults.sh", on: ["worker2"], "no-forwarding", "make")
            try await controller.run(["node-join", lenient], code: 14, saying: "the pod on worker2 does not reach")
            // The test pods stay for the operator, and must not block a drain.
            let drain = try await lab.kubectl("drain worker2 --ignore-daemonsets --dry-run=client")
            #expect(drain.contains("rollbook-network-"), "\(drain)")
            try await lab.play("health-faults.sh", on: ["worker2"], "no-forwarding", "undo")
            let resumed = try await controller.resume()
            #expect(resumed.code == 0 && resumed.output.contains("worker2 reaches other nodes"), "\(resumed)")
        }

        @Test("a join that dies leaves no learner, and can be tried again")
        func retried() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.apply("network.yaml")
            try await controller.run(["node-remove", "host=master3"])
            try await lab.shell(
                "master3",
                "systemd-run sh -c 'until [ -e /etc/kubernetes/manifests/etcd.yaml ]; do sleep 0.05; done; pkill -KILL kubead[m]'"
            )
            try await Clients.undisturbed(by: "a join that dies") {
                let failed = try await controller.run(["node-join", lenient], code: 5)
                #expect(try await lab.run("etcdctl", "member", "list").split(separator: "\n").count == 2)
                let step = try #require(failed.errors.firstMatch(of: /--retry ([A-Za-z0-9.-]+)/), "\(failed)").1
                let answer = try await controller.resume("--retry", String(step))
                #expect(answer.code == 0, "\(answer)")
            }
            try await expectWhole()
        }

        @Test("three masters shrink to one without an endpoint, and grow to three")
        func grown() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.apply("network.yaml")
            try await controller.run(["node-remove", "host=master1"], saying: "etcd.removed-")
            try await lab.shell("master2", "kubeadm reset --force")
            try await lab.shell(
                "master3",
                "until kubectl --kubeconfig /etc/kubernetes/admin.conf delete node master2 --ignore-not-found; do sleep 1; done"
            )
            try await lab.play("single-master.sh", on: ["worker1", "worker2", "master3"])
            try await controller.run(["node-join", lenient], killedIn: .eachKind, saying: "the API is at")
            #expect(try await lab.kubectl("-n kube-system get daemonset kube-proxy -o yaml").contains("restartedAt"))
            try await expectWhole()
        }
    }
}
