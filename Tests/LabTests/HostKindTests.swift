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
            try await cluster.patch(["master1", "worker2", "lb2"])
        }

        @Test(
            "like Ubuntu 26.04: sudo-rs, coreutils in Rust, needrestart, ufw and cloud-init; one master is of the newer kind"
        )
        func ubuntu() async throws {
            let cluster = try ClusterOfKind("ubuntu")
            try await cluster.makeHostsBare()
            try await lab.run("reinstall", "--kind", "newer", "master3")
            try await lab.shell("master1", "sudo --version | grep sudo-rs; stat --version | grep uutils")
            try await cluster.openFirewalls()
            try await cluster.create()
        }

        @Test("the cluster like Ubuntu gets a new worker, and is patched although cloud-init rewrites /etc/hosts")
        func ubuntuPatched() async throws {
            let cluster = try ClusterOfKind("ubuntu")
            try await cluster.rejoin("worker2", as: "ubuntu")
            try await lab.shell("worker2", "echo '192.0.2.1 forgotten' >>/etc/hosts")
            try await cluster.patch(["master1", "worker2", "lb2"])
            let names = try await lab.shell("worker2", "cat /etc/hosts")
            #expect(names.contains("api.lab.internal") && !names.contains("forgotten"), "\(names)")
        }

        @Test("its upgrade does not let needrestart restart other services")
        func ubuntuUpgraded() async throws {
            let services = "systemctl show --property=MainPID containerd cron"
            try await lab.play("outdated-library.sh", on: ["master2"])
            let before = try await lab.shell("master2", services)
            try await ClusterOfKind("ubuntu").upgrade()
            #expect(try await lab.shell("master2", services) == before)
        }

        @Test("like RHEL: dnf 4 and dnf 5, firewalld, an old containerd, and the samples of HAProxy and keepalived")
        func rhel() async throws {
            let cluster = try ClusterOfKind("rhel")
            try await cluster.makeHostsBare()
            try await lab.run("reinstall", "--kind", "rhel-dnf5", "master1", "worker2")
            for worker in ["worker1", "worker2"] { try await cluster.installOldContainerd(on: worker) }
            try await cluster.openFirewalls()
            try await cluster.create()
            let keepalived = try await lab.shell("lb2", "cat /etc/keepalived/keepalived.conf")
            #expect(keepalived.contains("pgrep") && !keepalived.contains("vrrp_strict"), "\(keepalived)")
        }

        @Test("the cluster like RHEL gets a new worker, and is patched")
        func rhelPatched() async throws {
            let cluster = try ClusterOfKind("rhel")
            try await cluster.rejoin("worker2", as: "rhel-dnf5")
            try await cluster.patch(["master1", "worker1", "worker2", "lb2"])
        }

        @Test("that cluster is upgraded")
        func rhelUpgraded() async throws { try await ClusterOfKind("rhel").upgrade() }

        @Test("an upgrade of that cluster is cut off and goes back, with its version locks")
        func rolledBack() async throws {
            let controller = try await ClusterOfKind.running().controller
            try await lab.shell("master2", "dnf -q -y versionlock add --disableexcludes=all kubeadm kubelet kubectl")
            let before = try await packagesOfMasters()

            var process = controller.process(["run", "rolling-upgrade", "--yes"] + UpgradeDrill.inputs)
            process.deadline = .seconds(2400)
            let cut = try await process.run { running in
                try await running.line(with: "worker1 node.drain begins", within: .seconds(2300))
                try running.kill()
            }
            try #require(cut.code == -9, "\(cut)")
            let upgrade = try #require(try await controller.runs().first).run
            for packages in try await packagesOfMasters() {
                #expect(["kubeadm", "kubelet"].allSatisfy { packages.contains("\($0)-\(UpgradeDrill.new)") })
            }
            let abandoned = try await controller.rollbook("abandon", upgrade, "--yes")
            #expect([0, 13].contains(abandoned.code), "\(abandoned)")

            try await controller.run(["upgrade-rollback", "backup=\(upgrade)", "confirm=lab"])
            #expect(try await packagesOfMasters() == before)
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.old)
            try await controller.waitUntilWell()
        }

        /// Those of a master with each version of dnf, with its repository and its locks.
        private func packagesOfMasters() async throws -> [String] {
            let script = """
                rpm -q kubeadm kubelet kubectl; cat /etc/yum.repos.d/kubernetes.repo
                dnf -q versionlock list | sort
                """
            return [try await lab.shell("master1", script), try await lab.shell("master2", script)]
        }

        @Test(
            "containerd of the cluster like RHEL goes back after a failure, and is upgraded, with both versions of dnf"
        )
        func runtime() async throws {
            let controller = try await ClusterOfKind.running().controller
            let upgrade = ["runtime-upgrade", "version=2.1", "skipReleases=true"]
            let nodes = try await UpgradeDrill.nodes()
            let version = "rpm -q --qf '%{VERSION}' containerd.io"
            try await lab.play("runtime-faults.sh", on: ["worker1"], "no-start")
            try await controller.run(upgrade + ["--on=worker1"], code: 5, saying: "rolled back to 1.7")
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
            #expect(try await UpgradeDrill.nodes() == nodes)
        }
    }
}
