import Foundation
import Testing

extension LabSuite.TourTests {
    private static let hosts = ["master2", "worker1"]
    private static let selection = "--on=" + hosts.joined(separator: ":")

    @Test("preflight: a setting that would stop forwarding at the next boot is overridden")
    func preflight() async throws {
        try await lab.shell("worker1", "echo 'net.ipv4.ip_forward = 0' >/etc/sysctl.d/zz-hardening.conf")
        try await run(["preflight", "--fix"], saying: "no check failed on ")
        let atBoot = "/usr/lib/systemd/systemd-sysctl --cat-config | grep '^net.ipv4.ip_forward' | tail -n 1"
        #expect(try await lab.shell("worker1", atBoot).hasSuffix("1\n"))
    }

    @Test("host-maintenance: a host of each role is patched and rebooted")
    func patches() async throws {
        let hosts = Set(Self.hosts + [drill.members[1]]).sorted()
        let boot = "cat /proc/sys/kernel/random/boot_id"
        let boots = try await outputs(of: boot, on: hosts)
        try await lab.play("security-updates.sh", on: hosts, "reboot")
        try await runUnnoticed(["host-maintenance", "--on=" + hosts.joined(separator: ":")])
        #expect(Set(try await outputs(of: boot, on: hosts)).isDisjoint(with: boots))
        #expect(Set(try await outputs(of: "dpkg-query -W lab-kernel", on: hosts)) == ["lab-kernel\t2\n"])
        try await waitUntilHealthy()
    }

    @Test("runtime-upgrade: a master and a worker run the next containerd")
    func runtime() async throws {
        let next = try #require(try await lab.run("containerd").split(separator: "\n").first)
        try await runUnnoticed(["runtime-upgrade", "version=\(next)", Self.selection])
        for host in Self.hosts {
            let reported = try await lab.kubectl("get node \(host) -o jsonpath={..containerRuntimeVersion}")
            #expect(reported.hasPrefix("containerd://\(next)"))
        }
        try await expectWorkingCluster()
    }

    @Test("node-remove, node-join: a worker leaves, is reinstalled, and runs pods again")
    func worker() async throws {
        try await prepareForNewHosts()
        try await runUnnoticed(["node-remove", "host=worker1"])
        #expect(try await !lab.kubectl("get nodes").contains("worker1"))
        try await lab.shell("worker1", "test ! -e /etc/kubernetes/kubelet.conf")

        try await reinstall("worker1")
        try await runUnnoticed(["node-join", NewCluster.lenient])
        try await lab.kubectl("--request-timeout 0 -n demo rollout status daemonset/agent --timeout 2m")
        try await expectWorkingCluster()
    }

    @Test("master-replace: a reinstalled master serves again")
    func master() async throws {
        try await prepareForNewHosts()
        let members = Set(try await drill.memberIDs().values)
        try await reinstall("master2")
        try await waitUntilClientsAvoid("master2")
        try await runUnnoticed(["master-replace", "host=master2", NewCluster.lenient])
        if Lab.topology == .stacked { try await expectOneNewVoter(besides: members) }
        try await expectWorkingCluster()
    }

    @Test("control-plane-rebuild: three reinstalled masters have the cluster's data and keys")
    func rebuild() async throws {
        try await offerBinaries()
        let (word, value) = (try await writeNote(), try await secret())
        try await controller.backup()
        try await lab.run(["reinstall"] + UpgradeDrill.masters)
        var words = ["control-plane-rebuild", "backup=latest", "confirm=lab"]
        if !Self.hasPlainBinaries { words.append("repository=http://packages.lab/core:/stable:/v\(Lab.minor())/deb/") }
        if Lab.topology == .external { words.append("--no-restore-etcd") }
        try await run(words)
        #expect(try await note() == word)
        #expect(try await secret() == value)
        try await expectWorkingCluster()
    }

    /// Without packages, the operator sets up the kubelet, and Rollbook adds kubeadm and kubectl.
    private func reinstall(_ host: String) async throws {
        guard Self.hasPlainBinaries else {
            try await lab.run("reinstall", host)
            return
        }
        let script = """
            set -e
            \(lab.tool) exec \(host) tar -C / -c usr/local/bin/kubelet etc/default/kubelet etc/systemd/system/kubelet.service{,.d} >kept
            \(lab.tool) reinstall \(host)
            \(lab.tool) exec \(host) sh -ec 'tar -C / -x; systemctl enable kubelet' <kept
            """
        let answer = try await controller.bash(script, environment: ProcessInfo.processInfo.environment)
        try #require(answer.code == 0, "\(answer)")
    }

    /// A reinstalled host gets its pod network from a DaemonSet.
    private func prepareForNewHosts() async throws {
        try await offerBinaries()
        guard !Lab.hasFlannel else { return }
        try await lab.apply("network.yaml")
        try await lab.kubectl("--request-timeout 0 -n kube-system rollout status daemonset/lab-network --timeout 2m")
    }
}
