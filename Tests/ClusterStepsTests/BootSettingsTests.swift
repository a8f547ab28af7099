import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Kernel settings at boot")
struct BootSettingsTests {
    /// Lines as `FILE LINE`, in the order in which they are read.
    private func settings(_ lines: [String]) -> BootSettings {
        BootSettings(
            lines.compactMap { line in
                let parts = line.split(separator: " ", maxSplits: 1)
                return BootSettings.Line(parts[1], in: "/etc/\(parts[0])")
            }
        )
    }

    @Test(
        "the last word on IPv4 forwarding is found under every name that the switch has",
        arguments: [
            (["sysctl.d/k8s.conf net.ipv4.ip_forward = 1"], "1 k8s.conf"),
            (
                ["sysctl.d/k8s.conf net.ipv4.ip_forward=1", "sysctl.d/z.conf net.ipv4.conf.all.forwarding = 0"],
                "0 z.conf"
            ),
            (
                ["sysctl.d/k8s.conf net.ipv4.ip_forward=1", "sysctl.d/z.conf net/ipv4/conf/all/forwarding=0"],
                "0 z.conf"
            ),
            (["sysctl.d/a.conf -net.ipv4.ip_forward = 0"], "0 a.conf"),
            (
                ["sysctl.d/k8s.conf net.ipv4.ip_forward=1", "sysctl.d/z.conf net.ipv4.conf.*.forwarding = 0"],
                "0 z.conf"
            ),
            // A line by name goes before every pattern, and so does one without a value.
            (
                ["sysctl.d/a.conf net.ipv4.conf.all.forwarding=1", "sysctl.d/z.conf net.ipv4.conf.*.forwarding=0"],
                "1 a.conf"
            ),
            (
                [
                    "sysctl.d/a.conf net.ipv4.ip_forward=1", "sysctl.d/z.conf net.ipv4.conf.*.forwarding=0",
                    "sysctl.d/z.conf -net.ipv4.conf.all.forwarding",
                ], "1 a.conf"
            ),
            // What is said once more does not move behind what came in between.
            (
                [
                    "sysctl.d/a.conf net.ipv4.ip_forward=1", "sysctl.d/b.conf net.ipv4.conf.all.forwarding=0",
                    "sysctl.d/c.conf net.ipv4.ip_forward=1",
                ], "0 b.conf"
            ),
            (
                ["systemd/networkd.conf net.ipv4.conf.all.forwarding = 0", "sysctl.d/a.conf net.ipv4.ip_forward=1"],
                "0 networkd.conf"
            ),
            (["ufw/sysctl.conf net/ipv4/ip_forward=0", "sysctl.d/a.conf net.ipv4.ip_forward=1"], "0 sysctl.conf"),
            (["sysctl.d/a.conf # net.ipv4.ip_forward=1", "sysctl.d/a.conf net.ipv4.ip_forward"], ""),
            (["sysctl.d/a.conf net.ipv4.conf.eth0.forwarding=0", "sysctl.d/a.conf net.ipv4.*.forwarding=0"], ""),
        ]
    )
    func last(lines: [String], expected: String) {
        let last = settings(lines).last(of: .forwarding4)
        #expect(last.map { "\($0.value ?? "") \($0.file.split(separator: "/").last ?? "")" } ?? "" == expected)
    }

    @Test(
        "Rollbook's file names the switch in every way, so it helps against all that is read before it, and only that"
    )
    func own() {
        let names = KernelSwitch.forwarding4.names
        let before = settings([
            "sysctl.d/k8s.conf net.ipv4.ip_forward=1", "sysctl.d/zz-hardening.conf net.ipv4.conf.all.forwarding=0",
            "sysctl.d/zz-hardening.conf net.ipv4.conf.*.forwarding=0",
        ])
        #expect(before.last(of: .forwarding4)?.value == "0")
        #expect(before.adding(names).last(of: .forwarding4)?.value == "1")
        for late in ["sysctl.d/zzz.conf", "ufw/sysctl.conf"] {
            let after = settings(["sysctl.d/a.conf net.ipv4.ip_forward=1", "\(late) net.ipv4.ip_forward=0"])
            #expect(after.adding(names).last(of: .forwarding4)?.value == "0")
        }
    }

    @Test("IPv6 forwarding is wanted where any address of the cluster is IPv6")
    func families() {
        let sample = Cluster.sample()
        #expect(!CheckSysctl.wanted(in: sample).contains(.forwarding6))
        var networks = ClusterNetworks()
        networks.pods = "fd00:44::/56"
        let cluster = Cluster(id: sample.id, networks: networks, hosts: sample.hosts)
        #expect(CheckSysctl.wanted(in: cluster).map(\.name).last == "net.ipv6.conf.all.forwarding")
    }

    /// A worker of a cluster with IPv6 pods that does not forward yet.
    private func assess(_ advertised: String) async throws -> Assessment {
        var networks = ClusterNetworks()
        networks.pods = "fd00:44::/56"
        let sample = Cluster.sample(masters: 0, workers: 1, loadBalancers: 0)
        let trial = EngineTrial(Cluster(id: sample.id, networks: networks, hosts: sample.hosts), registry: .shipped)
        let wanted = CheckSysctl.wanted(in: trial.cluster).map(\.name)
        let live = wanted.map { "\($0) \($0.hasPrefix("net.ipv6") ? 0 : 1)" }
        let files = wanted.map { "/etc/sysctl.d/k8s.conf \($0) = 1" }
        let text =
            "[live]\n\(live.joined(separator: "\n"))\n[files]\n\(files.joined(separator: "\n"))\n[manual]\n[loader]\n[advertised]\n\(advertised)\n[end]\n"
        trial.hosts["worker1"].answers[SysctlState(in: trial.cluster).command] = CommandResult(text: text)
        let facts = FactCache(cluster: trial.cluster, connections: trial.hosts, parallel: 1)
        let host = try #require(trial.cluster.hosts.first)
        return try await CheckSysctl.with(["fix": true]).assess(facts.reader(of: trial.cluster), on: host)
    }

    @Test("forwarding is not turned on where the host would lose its default route by it")
    func advertisedRoute() async throws {
        guard case .fixable(let finding, _, _) = try await assess("") else {
            Issue.record("not fixable")
            return
        }
        #expect(finding == "net.ipv6.conf.all.forwarding = 0")
        guard case .fail(let refusal, let remedy) = try await assess("eth0") else {
            Issue.record("the route would be lost")
            return
        }
        #expect(refusal.contains("default route of eth0") && remedy?.contains("net.ipv6.conf.eth0.accept_ra=2") == true)
    }
}
