import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("clusters of other kinds of host")
    struct HostKindTests {
        private let lab = Lab.here

        @Test("with containerd 2, HAProxy 3 and keepalived 2.3")
        func newer() async throws {
            let cluster = try ClusterOfKind("newer")
            try await cluster.makeHostsBare()
            try await cluster.create()
            try await lab.shell("master1", "grep -x 'version = 3' /etc/containerd/config.toml")
            try await cluster.rejoin("worker2", as: "newer")
            try await cluster.upgrade()
            try await cluster.patch(["master1", "worker2", "lb2"])
        }

        @Test("like Ubuntu 26.04: sudo-rs, coreutils in Rust, needrestart, ufw and cloud-init")
        func ubuntu() async throws {
            let cluster = try ClusterOfKind("ubuntu")
            try await cluster.makeHostsBare()
            try await lab.shell("master1", "sudo --version | grep sudo-rs; stat --version | grep uutils")
            try await cluster.openFirewalls()
            try await cluster.create()
            try await cluster.rejoin("worker2", as: "ubuntu")

            // From now on needrestart wants to restart every service, and an upgrade of Kubernetes must not let it.
            let services = "systemctl show --property=MainPID containerd cron"
            try await lab.play("outdated-library.sh", on: ["master2"])
            let before = try await lab.shell("master2", services)
            try await cluster.upgrade()
            #expect(try await lab.shell("master2", services) == before)

            try await lab.shell("worker2", "echo '192.0.2.1 forgotten' >>/etc/hosts")
            try await cluster.patch(["master1", "worker2", "lb2"])
            let names = try await lab.shell("worker2", "cat /etc/hosts")
            #expect(names.contains("api.lab.internal") && !names.contains("forgotten"), "\(names)")
        }

        @Test("like RHEL: dnf 4 and dnf 5, firewalld, and the samples of HAProxy and keepalived")
        func rhel() async throws {
            let cluster = try ClusterOfKind("rhel")
            try await cluster.makeHostsBare()
            try await lab.run("reinstall", "--kind", "rhel-dnf5", "master3")
            try await cluster.installOldContainerd(on: "worker1")
            try await cluster.openFirewalls()
            try await cluster.create()
            let keepalived = try await lab.shell("lb2", "cat /etc/keepalived/keepalived.conf")
            #expect(keepalived.contains("pgrep") && !keepalived.contains("vrrp_strict"), "\(keepalived)")
            try await cluster.rejoin("worker2", as: "rhel-dnf5")
            try await cluster.upgrade()
            try await cluster.patch(["master3", "worker1", "worker2", "lb2"])
        }

        @Test(
            "containerd of the cluster like RHEL goes back after a failure, and is upgraded, with both versions of dnf"
        )
        func runtime() async throws {
            let controller = try await ClusterOfKind.running().controller
            let upgrade = ["runtime-upgrade", "version=2.1", "skipReleases=true"]
            let version = "rpm -q --qf '%{VERSION}' containerd.io"
            try await lab.play("runtime-faults.sh", on: ["worker1"], "no-start")
            try await controller.run(upgrade + ["--on=worker1"], code: 5, saying: "it went back to 1.7")
            #expect(try await lab.shell("worker1", version).hasPrefix("1.7."))
            try await controller.abandonLast()
            try await lab.play("runtime-faults.sh", on: ["worker1"], "undo")

            try await controller.run(upgrade)
            for worker in ["worker1", "worker2"] {
                #expect(try await lab.shell(worker, version).hasPrefix("2.1."))
                try await lab.shell(worker, "dnf -q versionlock list | grep containerd.io")
            }
            // Not health: it rightly names the pods of worker1, which three changes in a row have restarted.
            let reported = try await lab.kubectl("get nodes -o jsonpath={..containerRuntimeVersion}")
            #expect(reported.split(separator: " ").count { $0.hasPrefix("containerd://2.1.") } == 5, "\(reported)")
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
        }

        @Test("the cluster of a kind that is up has its certificates, settings and keys changed, and survives drills")
        func maintained() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await controller.run(["load-balancers-configure", "metrics=add"])
            try await controller.run(["failover-drill", "faults=proxy,keepalived,holder", "duration=8s"])
            try await controller.run(["certificates-renew", "within=400d"])
            try controller.write("format: 1\nscheduler: { flags: { profiling: false } }\n", to: "settings.yaml")
            try await controller.run(["control-plane-settings", "file=settings.yaml"])
            try await controller.run(["encryption-rotate"], saying: "use the key rollbook-")
            try await controller.run(["etcd-maintenance", "gain=0", "share=0%"])
            try await controller.waitUntilWell()
        }

        @Test("the cluster of a kind that is up has a member replaced, and its objects and its etcd restored")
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
    }
}
