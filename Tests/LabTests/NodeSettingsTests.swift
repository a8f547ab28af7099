import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("settings of kubelets and kube-proxy")
    struct NodeSettingsTests {
        private let lab = Lab.here
        private let inputs = ["control-plane-settings", "file=settings.yaml"]

        private func configurations() async throws -> [String] {
            var texts = [try await lab.kubectl("-n kube-system get configmaps -o jsonpath={.items[*].data}")]
            for node in UpgradeDrill.nodes {
                texts.append(try await lab.shell(node, "cat /var/lib/kubelet/config.yaml"))
            }
            return texts
        }

        @Test(
            "a setting that does not work is refused or rolled back, on the first node and with its reason",
            arguments: [
                ("kubelet: { set: { maxpods: 90 } }", 4, #"unknown field "maxpods""#),
                ("kubelet: { set: { imageGCHighThresholdPercent: 200 } }", 5, "imageGCHighThresholdPercent"),
                (
                    "kubelet: { set: { authentication: { x509: { clientCAFile: /etc/ssl/certs/ca-certificates.crt } } } }",
                    5, "cannot be seen through the API"
                ),
                ("kubelet: { set: { serverTLSBootstrap: true } }", 5, "kubectl certificate approve csr-"),
                ("kubelet: { set: { maxPods: 1 } }", 5, "reclaim resources"),
                ("kubeProxy: { set: { mode: ipvs } }", 5, "kube-proxy ends on worker1"),
                (
                    "kubeProxy: { set: { mode: nftables, nftables: { minSyncPeriod: 1h, syncPeriod: 1h } } }", 5,
                    "worker1 is not seen to reach"
                ),
            ]
        )
        func takenBack(settings: String, code: Int, reason: String) async throws {
            try await lab.heal()
            let (controller, before) = (try Controller(), try await configurations())
            try controller.write("format: 1\n\(settings)\n", to: "settings.yaml")
            let answer = try await controller.run(inputs + ["timeout=30s"], code: code, saying: reason)
            #expect(code == 4 || answer.errors.contains("old configuration again"), "\(answer)")
            #expect(!answer.errors.contains("worker2 node.cordon") && !answer.errors.contains("started on worker2"))
            try await controller.abandonLast()
            #expect(try await configurations() == before)
            try await UpgradeDrill.expectNodes(at: Lab.version)
        }

        /// As the programs themselves tell.
        private func expectSettingsInUse() async throws {
            for node in UpgradeDrill.nodes {
                let kubelet = try await lab.kubectl("get --raw /api/v1/nodes/\(node)/proxy/configz")
                for setting in [
                    #""maxPods":90"#, #""imageMinimumGCAge":"5m0s""#, #""verbosity":1"#, "net.core.somaxconn",
                ] {
                    #expect(kubelet.contains(setting), "\(node): \(setting)")
                }
                #expect(
                    try await lab.shell(node, "curl -q -s http://127.0.0.1:10249/proxyMode") == "nftables",
                    "\(node)"
                )
            }
            try await lab.heal()
        }

        @Test("settings reach every node under load, although the controller is killed")
        func applied() async throws {
            try await lab.heal()
            let controller = try Controller()
            try controller.write(text(of: lab.scene("node-settings.yaml")), to: "settings.yaml")
            try await Clients.undisturbed(by: "settings of all nodes") {
                try await controller.run(inputs, killedIn: .eachKind)
            }
            try await expectSettingsInUse()
            try await controller.expectIdle(inputs[0], inputs[1])
            #expect(try await !lab.kubectl("-n kube-system get configmaps,services,pods -o name").contains("rollbook"))
        }

        @Test("a kubelet that starts the test pod, and no longer admits a DaemonSet's, is rolled back")
        func rejectsPods() async throws {
            let controller = try Controller()
            try await lab.apply("unsafe-sysctl.yaml")
            try await lab.kubectl("--request-timeout 0 -n demo rollout status daemonset/tuned --timeout=2m")
            try controller.write("format: 1\nkubelet: { remove: [allowedUnsafeSysctls] }\n", to: "settings.yaml")
            try await controller.run(inputs + ["timeout=45s"], code: 5, saying: "the pods of demo/tuned are not ready")
            try await controller.abandonLast()
            try await lab.kubectl("-n demo delete daemonset tuned")
            try await expectSettingsInUse()
        }

        @Test("an upgrade has kept them")
        func kept() async throws {
            let controller = try Controller()
            try controller.write(text(of: lab.scene("node-settings.yaml")), to: "settings.yaml")
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
            try await lab.kubectl("--request-timeout 0 -n kube-system rollout status daemonset/kube-proxy --timeout=3m")
            try await expectSettingsInUse()
            try await controller.expectIdle(inputs[0], inputs[1])
        }
    }
}
