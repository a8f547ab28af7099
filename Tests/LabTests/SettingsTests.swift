import TestSupport
import Testing

extension LabSuite {
    @Suite("settings of the control plane")
    struct SettingsTests {
        private let lab = Lab.here
        private let inputs = ["control-plane-settings", "file=settings.yaml"]

        private func manifests() async throws -> [String] {
            var texts: [String] = []
            for master in UpgradeDrill.masters {
                texts.append(try await lab.shell(master, "cat /etc/kubernetes/manifests/*"))
            }
            return texts
        }

        @Test("a wrong flag is rolled back with its reason, and the other masters are not touched")
        func wrongFlag() async throws {
            try await lab.heal()
            let (controller, before) = (try Controller(), try await manifests())
            try controller.write(
                "format: 1\napiServer:\n  flags: { tls-cert-file: /no/such.crt }\n",
                to: "settings.yaml"
            )
            try await Clients.undisturbed(by: "a wrong flag") {
                let answer = try await controller.run(
                    inputs,
                    code: 5,
                    saying: "It serves again"
                )
                let reason = try #require(
                    answer.errors.firstMatch(of: /does not serve: (.+); rolled back after (\d+) s/)
                )
                print(reason.0)
                Figure.note("rollback of a wrong flag", seconds: try #require(Double(reason.2)))
                #expect(reason.1.contains("/no/such.crt"))
            }
            try await controller.abandonLast()
            let after = try await manifests()
            #expect(zip(before, after).count { $0 == $1 } == 2 && !after.joined().contains("/no/such.crt"))
            // From 1.33 on a master's kubelet uses only its own API server, so its Node can be NotReady for a while.
            let waited = try await ContinuousClock().measure {
                try await lab.kubectl("--request-timeout 0 wait --for=condition=Ready nodes --all --timeout=3m")
            }
            Figure.note("until the master is Ready after a wrong flag", waited)
        }

        @Test(
            "a flag that only the leader or the kubelet's probe would meet is rolled back too",
            arguments: [
                ("controllerManager: { flags: { node-cidr-mask-size: 8 } }", "crashes as leader"),
                ("scheduler: { flags: { bind-address: 127.0.0.2 } }", "the kubelet's probe"),
            ]
        )
        func failsLater(settings: String, reason: String) async throws {
            try await lab.heal()
            let (controller, before) = (try Controller(), try await manifests())
            try controller.write("format: 1\n\(settings)\n", to: "settings.yaml")
            try await Clients.undisturbed(by: "a flag that fails later") {
                print(try await controller.run(inputs, code: 5, saying: reason).errors)
            }
            try await controller.abandonLast()
            let label = /.*rollbook.io\/restarted.*\n/
            #expect(
                try await manifests().map { $0.replacing(label, with: "") }
                    == before.map { $0.replacing(label, with: "") }
            )
            // Only a working controller manager and scheduler can do this.
            try await lab.kubectl("-n demo rollout restart deployment/web")
            try await lab.kubectl("--request-timeout 0 -n demo rollout status deployment/web --timeout=3m")
        }

        @Test(
            "a wrong flag is repaired although the kubelet has started without an API server",
            arguments: [false, true]
        )
        func repaired(hasRebooted: Bool) async throws {
            try await lab.heal()
            let controller = try Controller()
            try controller.write(
                "format: 1\napiServer: { flags: { authorization-mode: 'Node,RBAC' } }\n",
                to: "settings.yaml"
            )
            try await lab.shell(
                "master2",
                """
                sed 's/=Node,RBAC/=Nod,RBAC/' /etc/kubernetes/manifests/kube-apiserver.yaml >/root/wrong.yaml
                mv /root/wrong.yaml /etc/kubernetes/manifests/kube-apiserver.yaml
                timeout 120 sh -c 'until grep -qs Nod /var/log/pods/kube-system_kube-apiserver-*/*/1.log; do sleep 1; done'
                """
            )
            if hasRebooted {
                try await lab.run("fault", "power", "off", "master2")
                try await lab.run("fault", "power", "on", "master2")
            } else {
                try await lab.shell("master2", "systemctl restart kubelet")
            }
            try await lab.shell(
                "master2",
                "timeout 120 sh -c 'until pgrep -x etcd && pgrep -x kubelet; do sleep 1; done; sleep 15'"
            )
            try await controller.run(inputs)
            #expect(try await !manifests().joined().contains("Nod,"))
            try await UpgradeDrill.waitForMasters(outOfService: [])
            try await lab.kubectl("--request-timeout 0 wait --for=condition=Ready nodes --all --timeout=3m")
        }

        /// Runs the settings while awk fails in the leader's test, edits the changed manifests, and does what the message says.
        private func retryUntested(_ flag: String, _ value: Int, _ controller: Controller) async throws -> Answer {
            try controller.write(
                "format: 1\ncontrollerManager: { flags: { \(flag): \(value) } }\n",
                to: "settings.yaml"
            )
            let awk = "/usr/local/sbin/awk"
            let failing = #"case $ROLLBOOK_OPERATION in *.lead) exit 2 ;; esac; exec /usr/bin/awk "$@""#
            for master in UpgradeDrill.masters {
                try await lab.shell(master, "printf '%s\\n' '#!/bin/sh' '\(failing)' >\(awk); chmod +x \(awk)")
            }
            let failed = try await controller.run(inputs, code: 5, saying: "untested")
            let advice = try #require(failed.errors.firstMatch(of: /rollbook resume (\S+) --retry (\S+)/))
            let manifest = "/etc/kubernetes/manifests/kube-controller-manager.yaml"
            for master in UpgradeDrill.masters {
                try await lab.shell(
                    master,
                    "rm \(awk); ! grep -q \(flag) \(manifest) || echo '# by hand' >>\(manifest)"
                )
            }
            return try await controller.resume(String(advice.1), "--retry", String(advice.2))
        }

        @Test(
            "a retry tests a change whose test could not run: it rolls a bad one back, and keeps a good one as it is now"
        )
        func untested() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await Clients.undisturbed(by: "changes that could not be tested") {
                let bad = try await retryUntested("node-cidr-mask-size", 8, controller)
                #expect(bad.code == 5 && bad.errors.contains("crashes as leader"), "\(bad)")
                try await controller.abandonLast()
                try #require(try await !manifests().joined().contains("node-cidr-mask-size"))

                let good = try await retryUntested("concurrent-gc-syncs", 21, controller)
                #expect(good.code == 0, "\(good)")
            }
            let after = try await manifests()
            #expect(after.allSatisfy { $0.contains("concurrent-gc-syncs=21") })
            #expect(after.count { $0.contains("# by hand") } == 1)
        }

        @Test("flags, a volume and a file reach every master and kubeadm")
        func applied() async throws {
            try await lab.heal()
            let controller = try Controller()
            try controller.write(text(of: lab.scene("settings.yaml")), to: "settings.yaml")
            try await Clients.undisturbed(by: "settings", fromPod: true) {
                try await controller.run(inputs, killedIn: .eachKind)
            }
            try await controller.expectIdle(inputs[0], inputs[1])
            let written = try await lab.shell(
                "master1",
                """
                kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get cm kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >/run/own.yaml
                kubeadm config validate --config /run/own.yaml; kubeadm config migrate --old-config /run/own.yaml
                """
            )
            for text in try await manifests() + [written] {
                #expect(
                    ["4294967296", "oidc:", "mountPath: /etc/kubernetes/more", "profiling"].allSatisfy {
                        text.contains($0)
                    } && !text.contains("maxsize")
                )
            }
        }

        /// No shipped runbook has `kubernetes.resources`, so this is `nightly-backup` with a stage for it.
        private func backupWithObjects(by controller: Controller) async throws -> BackupEntry {
            let shipped = try await controller.rollbook("runbooks", "show", "nightly-backup", "--source").output
            let publish = "  - name: Publish\n"
            let objects = "  - { name: Objects, on: controller, steps: [{ uses: kubernetes.resources }] }\n"
            try controller.write(shipped.replacing(publish, with: objects + publish), to: "own.yaml")
            let kinds = try await controller.run(["own.yaml"], killedIn: .eachKind)
            #expect(kinds.contains("kubernetes.resources"), "\(kinds)")
            return try #require(try await controller.backups().backups.first)
        }

        @Test(
            "a new encryption key is proven in a snapshot, Secrets stay as they are, and a backup from before can be restored"
        )
        func encryptionKey() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.kubectl("-n demo create secret generic early --from-literal a=b")
            try await lab.apply("empty-secret.yaml")
            try await lab.kubectl(#"-n demo patch secret filled -p {"stringData":{"token":"added"}}"#)
            let filled = try await lab.kubectl("-n demo get secret filled -o yaml --show-managed-fields")
            let backup = try await backupWithObjects(by: controller)
            try await Clients.undisturbed(by: "encryption-rotate") {
                try await controller.run(["encryption-rotate"], killedIn: .eachKind, saying: "use the key rollbook-")
            }
            try await lab.apply("empty-secret.yaml")
            let rewritten = try await lab.kubectl("-n demo get secret filled -o yaml --show-managed-fields")
            let version = /resourceVersion: "\d+"/
            #expect(rewritten != filled && rewritten.contains("token: YWRkZWQ="))
            #expect(rewritten.replacing(version, with: "") == filled.replacing(version, with: ""))
            for master in UpgradeDrill.masters {
                #expect(
                    try await lab.shell(master, "grep -rl 'name: key1' /etc/kubernetes /var/lib/rollbook-host || :")
                        == ""
                )
            }
            let key = try await lab.shell(
                "master1",
                "awk '$1 == \"secret:\" { printf $2 }' /etc/kubernetes/enc/encryption.yaml"
            )
            #expect(try await controller.bash("grep -rF '\(key)' \(controller.state)/runs").code == 1)
            try await controller.run(["etcd-restore", "backup=\(backup.id)", "confirm=lab"])
            #expect(try await lab.kubectl("-n demo get secret early -o jsonpath={.data.a}") == "Yg==")
        }
    }
}
