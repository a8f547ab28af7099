import TestSupport
import Testing

extension LabSuite {
    @Suite("settings that were made by hand")
    struct HandMadeTests {
        private let lab = Lab.here

        static func namePatches(for controller: Controller) throws {
            try controller.write(
                text(of: controller.inventory) + "paths: { patches: /srv/patches }\n",
                to: "inventory.yaml"
            )
        }

        @Test("every master has them")
        func kept() async throws {
            for master in UpgradeDrill.masters {
                let manifests = try await lab.shell(master, "cat /etc/kubernetes/manifests/kube-[as]*.yaml")
                for line in ["--oidc-client-id=by-hand", "mountPath: /etc/oidc", "memory: 1Gi"] {
                    #expect(manifests.contains(line), "\(master)")
                }
                try await lab.shell(master, "pgrep -f 'oidc-client-id=by-han[d]'")
            }
        }

        @Test("they stop an upgrade and a join, are adopted or patched, and then survive a join")
        func adopted() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.apply("network.yaml")
            try await lab.play("hand-made.sh", on: UpgradeDrill.masters)
            try await lab.shell("worker1", "echo 'maxPods: 77' >>/var/lib/kubelet/config.yaml")
            try await lab.heal()

            let upgrade = ["plan", "rolling-upgrade"] + UpgradeDrill.inputs
            let refusal = try await controller.process(upgrade).run()
            print(refusal.output, refusal.errors)
            let names =
                "apiServer.mount./etc/oidc,apiServer.oidc-client-id,apiServer.oidc-issuer-url,scheduler.resources,kubelet.maxPods"
            #expect(
                refusal.code == 4 && (refusal.output + refusal.errors).contains("--accept-loss \(names)"),
                "\(refusal)"
            )

            try await lab.run("reinstall", "master3")
            let replacement = ["master-replace", "host=master3", "ignorePreflightErrors=SystemVerification"]
            try await controller.run(replacement, code: 4, saying: "would lose --oidc-client-id=by-hand")
            try Self.namePatches(for: controller)
            try await controller.run(["control-plane-settings", "adopt=true"])
            try await controller.run(replacement, killedIn: .eachKind)
            try await kept()
            // The upgrade that follows gives kubeadm this folder on every node.
            let patch = try await lab.shell("master1", "cat /srv/patches/kube-scheduler.yaml")
            for worker in ["worker1", "worker2"] {
                try await lab.shell(
                    worker,
                    #"mkdir /srv/patches; printf %s "$1" >/srv/patches/kube-scheduler.yaml"#,
                    patch
                )
            }
            try await lab.shell("worker1", "sed -i '/^maxPods: 77/d' /var/lib/kubelet/config.yaml")
        }
    }
}
