import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("upgrading a cluster whose add-ons were changed")
    struct AddOnUpgradeTests {
        private let lab = Lab.here
        private static let upgrade = ["rolling-upgrade"] + UpgradeDrill.inputs

        @Test("a removed kube-proxy stays removed, CoreDNS keeps its edits, and the host's proxy stays out")
        func kept() async throws {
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

            let limits = "-n kube-system get replicasets -l k8s-app=kube-dns -o jsonpath={..limits.memory}"
            let oldLimits = try await lab.kubectl(limits).split(separator: " ").count { $0.hasPrefix("170Mi") }
            let generation = "-n kube-system get deployment coredns -o jsonpath={.metadata.generation}"
            let oldGeneration = try #require(Int(try await lab.kubectl(generation).filter(\.isNumber)))
            var run = controller.process(["run"] + Self.upgrade + ["--yes"])
            run.deadline = .seconds(1800)
            let answer = try await run.run()
            try #require(answer.code == 0, "\(answer)")
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)

            let names = try await lab.kubectl("-n kube-system get daemonsets,configmaps -o name")
            #expect(names.contains("/other-proxy") && !names.contains("/kube-proxy"), "\(names)")
            #expect(!names.contains("rollbook-add-ons"), "\(names)")
            let dns = try await lab.kubectl("-n kube-system get deployment coredns -o jsonpath={.spec.template}")
            #expect(dns.contains("512Mi") && dns.contains("example.org/infra"), "\(dns)")
            // At most one write, and no ReplicaSet in between, so no pod ever ran without the edits.
            #expect(try #require(Int(try await lab.kubectl(generation).filter(\.isNumber))) <= oldGeneration + 1)
            #expect(try await lab.kubectl(limits).split(separator: " ").count { $0.hasPrefix("170Mi") } == oldLimits)
            // kubeadm 1.34 names the ports of the probes.
            if UpgradeDrill.new.hasPrefix("1.34.") { #expect(dns.contains("liveness-probe"), "\(dns)") }
            #expect(try await !lab.shell("master2", "cat /etc/kubernetes/manifests/kube-*.yaml").contains("ftp_proxy"))

            let fetch = "-n demo exec daemonset/agent -- timeout 5 wget -qO- http://hello.sample.svc.cluster.local/"
            #expect(try await lab.kubectl(fetch).contains("hello"))
            try await controller.expectIdle("rolling-upgrade", "version=\(UpgradeDrill.new)")
        }
    }
}
