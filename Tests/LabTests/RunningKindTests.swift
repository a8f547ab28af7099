import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// Each works on the cluster that a test of `HostKindTests` has left, whatever its kind.
    @Suite("a running cluster of another kind of host")
    struct RunningKindTests {
        private let lab = Lab.here

        @Test("with its firewalls open to this machine, it runs the lab's applications, which the tour's tests need")
        func seeded() async throws {
            let opening = """
                if command -v ufw; then ufw allow from 10.77.0.1; fi
                if command -v firewall-cmd; then firewall-cmd --zone=trusted --add-source=10.77.0.1; fi
                """
            for master in UpgradeDrill.masters { try await lab.shell(master, opening) }
            try await lab.heal()
            try await Controller().waitUntilWell()
        }

        @Test("its load balancers pass their drills")
        func drilled() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await controller.run(
                ["failover-drill", "faults=proxy,keepalived,holder", "duration=8s"],
                saying: "PASS holder"
            )
            try await controller.waitUntilWell()
        }

        @Test("a lost host of its external etcd is replaced", .enabled(if: Lab.topology == .external))
        func etcdHostReplaced() async throws {
            let cluster = try await ClusterOfKind.running()
            let controller = cluster.controller
            try await cluster.reinstall(["etcd1"])
            try await controller.health(until: "a leader is back") { !"\($0)".contains("no leader") }
            try await controller.run(["etcd-host-replace", "host=etcd1"])
            // The run's own backup lacks that member.
            try await controller.backup()
            try await controller.waitUntilWell()
        }

        @Test("a member of its external etcd moves to another address", .enabled(if: Lab.topology == .external))
        func etcdHostMoved() async throws { try await ClusterOfKind.running().moveLastMember() }

        @Test("a lost master is replaced")
        func replaced() async throws {
            let cluster = try await ClusterOfKind.running()
            try await cluster.controller.backup()
            try await cluster.reinstall(["master1"])
            let replacement = ["master-replace", "host=master1", NewCluster.lenient]
            let edit = """
                export KUBECONFIG=/etc/kubernetes/admin.conf
                kubectl -n kube-system get configmap kubelet-config -o yaml | sed "$1" | kubectl replace -f -
                """
            try await lab.shell("master2", edit, "/^    kind: KubeletConfiguration/a\\    resolvConf: /etc/pods.conf")
            try await cluster.controller.run(replacement, code: 4, saying: "resolvConf is /etc/pods.conf")
            try await lab.shell("master2", edit, "/resolvConf: .etc.pods.conf/d")
            try await cluster.controller.run(replacement)
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready").count == 5)
            try await cluster.controller.expectIdle("node-join", NewCluster.lenient)
        }

        @Test(
            "masters like RHEL are lost, and come back like Ubuntu, with their kubelets' flags and the key of the Secrets"
        )
        func rebuilt() async throws {
            let cluster = try ClusterOfKind("ubuntu")
            try await lab.kubectl("create secret generic kept --from-literal=word=kept")
            try await lab.shell("master2", "echo KUBELET_EXTRA_ARGS=--max-pods=77 >/etc/sysconfig/kubelet")
            let driver = "s/^cgroupDriver: .*/cgroupDriver: cgroupfs/"
            try await lab.shell("master2", "sed -i '\(driver)' /var/lib/kubelet/config.yaml")
            try await cluster.rebuildMasters()
            try await lab.shell("master2", "grep 'SystemdCgroup = false' /etc/containerd/config.toml")
            try await lab.shell("master1", "grep -x 'version = 3' /etc/containerd/config.toml.of-backup")
            #expect(try await lab.kubectl("get node master2 -o jsonpath={.status.capacity.pods}") == "77")
            #expect(try await lab.kubectl("get secret kept -o jsonpath={.data.word}") == "a2VwdA==")
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready").count == 5)
        }
    }
}
