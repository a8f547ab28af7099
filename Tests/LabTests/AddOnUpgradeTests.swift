import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// Another test upgrades the cluster between these two.
    @Suite("upgrading a cluster whose add-ons were changed")
    struct AddOnUpgradeTests {
        private let lab = Lab.here
        private static let upgrade = ["rolling-upgrade"] + UpgradeDrill.inputs

        /// CoreDNS's generation, and how many of its ReplicaSets have kubeadm's limit.
        private func history() async throws -> [Int] {
            let generation = try await lab.kubectl(
                "-n kube-system get deployment coredns -o jsonpath={.metadata.generation}"
            )
            let limits = try await lab.kubectl(
                "-n kube-system get replicasets -l k8s-app=kube-dns -o jsonpath={..limits.memory}"
            )
            return [try #require(Int(generation)), limits.ranges(of: "170Mi").count]
        }

        @Test("the plan names a removed kube-proxy and the edits of CoreDNS")
        func planned() async throws {
            try await UpgradeDrill.makeOld()
            let controller = try Controller()
            // The API server's defaults are no edits.
            let plain = try await controller.process(["plan"] + Self.upgrade).run()
            #expect(plain.code == 0 && !plain.output.contains("kube-proxy keeps"), "\(plain)")
            #expect(plain.output.contains("CoreDNS keeps its edits: Corefile of the ConfigMap coredns\n"), "\(plain)")

            try await lab.play("own-add-ons.sh", on: ["master1"])
            try await lab.shell(
                "master2",
                """
                echo ftp_proxy=http://127.0.0.1:9 >>/etc/environment
                echo 'Defaults env_file=/etc/environment' >/etc/sudoers.d/environment
                """
            )
            let plan = try await controller.process(["plan"] + Self.upgrade).run()
            #expect(plan.code == 0, "\(plan)")
            #expect(plan.output.contains("kube-proxy is not installed, and stays removed"), "\(plan)")
            #expect(
                plan.output.contains("CoreDNS keeps its edits: resources.limits.memory 512Mi, tolerations"),
                "\(plan)"
            )

            try await lab.shell("master1", "echo '\(try await history())' >/root/coredns-history")
        }

        @Test("kube-proxy has stayed removed, CoreDNS has kept its edits, and the host's proxy has stayed out")
        func kept() async throws {
            let controller = try Controller()
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)

            let names = try await lab.kubectl("-n kube-system get daemonsets,configmaps -o name")
            #expect(names.contains("/other-proxy") && !names.contains("/kube-proxy"), "\(names)")
            #expect(!names.contains("rollbook-add-ons"), "\(names)")
            let dns = try await lab.kubectl("-n kube-system get deployment coredns -o jsonpath={.spec.template}")
            #expect(dns.contains("512Mi") && dns.contains("example.org/infra"), "\(dns)")
            // At most one write, and no ReplicaSet in between, so no pod ever ran without the edits.
            let saved = Data(try await lab.shell("master1", "cat /root/coredns-history").utf8)
            let (before, now) = (try JSONDecoder().decode([Int].self, from: saved), try await history())
            #expect(now[0] <= before[0] + 1 && now[1] == before[1])
            // kubeadm 1.34 names the ports of the probes.
            if UpgradeDrill.new.hasPrefix("1.34.") { #expect(dns.contains("liveness-probe"), "\(dns)") }
            #expect(try await !lab.shell("master2", "cat /etc/kubernetes/manifests/kube-*.yaml").contains("ftp_proxy"))

            let fetch = "-n demo exec daemonset/agent -- timeout 5 wget -qO- http://hello.sample.svc.cluster.local/"
            #expect(try await lab.kubectl(fetch).contains("hello"))
            try await controller.expectIdle("rolling-upgrade", "version=\(UpgradeDrill.new)")
        }
    }
}
