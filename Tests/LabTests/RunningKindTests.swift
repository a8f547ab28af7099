import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// Each works on the cluster that a test of `HostKindTests` has left, whatever its kind.
    @Suite("a running cluster of another kind of host")
    struct RunningKindTests {
        private let lab = Lab.here

        @Test("its load balancers, certificates and settings are changed, and it survives drills")
        func maintained() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await controller.run(["load-balancers-configure", "metrics=add"])
            try await controller.run(["failover-drill", "faults=proxy,keepalived,holder", "duration=8s"])
            try await controller.run(["certificates-renew", "within=400d"])
            try controller.write("format: 1\nscheduler: { flags: { profiling: false } }\n", to: "settings.yaml")
            try await controller.run(["control-plane-settings", "file=settings.yaml"])
            try await controller.waitUntilWell()
        }

        @Test("a member is replaced, and its objects and its etcd are restored")
        func repaired() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await lab.kubectl("create configmap before-the-backup")
            let backup = try await controller.backup().id
            try await controller.run(["restore-rehearsal"], saying: "can be restored")
            try await lab.kubectl("delete configmap before-the-backup")
            try await controller.run(["objects-restore", "namespace=default"])
            try await lab.kubectl("delete configmap before-the-backup")
            try await controller.run(["etcd-member-replace", "host=master3", "reason=bad-disk"])
            try await controller.run(["etcd-restore", "backup=\(backup)", "confirm=lab"])
            try await lab.kubectl("get configmap before-the-backup")
            try await controller.waitUntilWell()
        }

        @Test("its Secrets get a new key")
        func rewritten() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await lab.kubectl("create secret generic rewritten --from-literal=word=kept")
            try await controller.run(["encryption-rotate"], saying: "use the key rollbook-")
            #expect(try await lab.kubectl("get secret rewritten -o jsonpath={.data.word}") == "a2VwdA==")
        }

        @Test("its etcd is defragmented")
        func defragmented() async throws {
            let controller = try await ClusterOfKind.running().controller
            let answer = try await controller.run(["etcd-maintenance", "gain=0", "share=0"])
            #expect(answer.errors.ranges(of: "etcd.defragment ok").count == 3, "\(answer)")
            try await controller.waitUntilWell()
        }

        @Test("its certificates have expired, and one command brings it back")
        func recovered() async throws {
            let controller = try await ClusterOfKind.running().controller
            let key = try await lab.shell("master1", "cat /etc/kubernetes/pki/ca.key")
            try await lab.play("expire.sh", on: UpgradeDrill.nodes, key, "")
            await #expect(throws: (any Error).self) { try await lab.kubectl("get --raw /readyz") }
            try await controller.run(["certificates-recover"])
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready").count == 5)
            try await controller.expectIdle("certificates-recover")
        }

        @Test("the certificates of a master are signed outside the cluster")
        func signedOutside() async throws { try await RecoveryTests().signOutside() }

        @Test("its authorities are replaced")
        func rotated() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await lab.shell("master1", "cp /etc/kubernetes/admin.conf /root/old.conf")
            try await controller.run(["ca-rotate"])
            try await lab.kubectl("--kubeconfig /root/old.conf get nodes")
            try await lab.kubectl("--request-timeout 0 delete pods -A -l tier!=control-plane")
            try await controller.run(["ca-rotate-finish"])
            await #expect(throws: (any Error).self) {
                try await lab.kubectl("--kubeconfig /root/old.conf --insecure-skip-tls-verify get nodes")
            }
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready").count == 5)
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

        @Test("its etcd, which is the lab's old one, is upgraded")
        func etcdUpgraded() async throws {
            let controller = try await ClusterOfKind.running().controller
            let newest = try #require(Lab.etcdVersions.last)
            let running = "ctr -n k8s.io containers list | grep -c etcd:\(newest) || :"
            for member in Lab.topology.members { #expect(try await lab.shell(member, running) == "0\n") }
            try await controller.run(["etcd-upgrade", "version=\(newest)"])
            for member in Lab.topology.members { #expect(try await lab.shell(member, running) != "0\n") }
            try await controller.expectIdle("etcd-upgrade", "version=\(newest)")
            try await controller.waitUntilWell()
        }

        @Test("one member is saved, and etcd is restored from it")
        func saved() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await lab.kubectl("create configmap on-the-member")
            try await controller.run(["etcd-save-member", "host=\(Lab.topology.members[1])"])
            let backup = try #require(try await controller.backups().backups.first).id
            try await lab.kubectl("delete configmap on-the-member")
            try await controller.run(["etcd-restore", "backup=\(backup)", "confirm=lab"])
            try await lab.kubectl("delete configmap on-the-member")
            try await controller.waitUntilWell()
        }

        @Test("its upgrade is rehearsed, and nothing is installed")
        func rehearsed() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await controller.run(
                ["upgrade-rehearsal", "version=\(UpgradeDrill.new)", NewCluster.lenient],
                saying: "rehearsed: kube-apiserver \(UpgradeDrill.new)"
            )
            for master in UpgradeDrill.masters {
                #expect(try await lab.shell(master, "kubeadm version -o short") == "v\(UpgradeDrill.old)\n")
            }
        }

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
