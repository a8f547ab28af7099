import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("the last line of a run that leaves work undone")
    struct LastLineTests {
        private let lab = Lab.here

        @Test("a rehearsal whose API server cannot start without a KMS says that it did not check level 4")
        func withoutKMS() async throws {
            let controller = try Controller()
            // An API server is not alive before it has read all CRDs.
            let sealed = "/registry/apiextensions.k8s.io/customresourcedefinitions/sealed"
            try await lab.run("etcdctl", "put", sealed, "k8s:enc:kms:v2:vault:sealed")
            try await controller.backup()
            try await lab.run("etcdctl", "del", sealed)
            let keys = "/etc/kubernetes/enc/encryption.yaml"
            let kms = """
                apiVersion: apiserver.config.k8s.io/v1
                kind: EncryptionConfiguration
                resources:
                  - resources: ["*.*"]
                    providers:
                      - kms: { apiVersion: v2, name: vault, endpoint: "unix:///run/kms.sock" }
                      - identity: {}
                """
            // The masters' own API servers read the file only at their start.
            for master in UpgradeDrill.masters {
                try await lab.shell(master, #"cp -p \#(keys) /root/keys; echo "$1" >\#(keys)"#, kms)
            }
            let answer = try await controller.run(["restore-rehearsal"])
            for master in UpgradeDrill.masters { try await lab.shell(master, "mv /root/keys \(keys)") }
            #expect(answer.lines.last?.contains("not checked: level 4: ") == true, "\(answer)")
        }

        @Test("a restore whose API server does not start names the loss, and goes on once the manifest is repaired")
        func failedStart() async throws {
            let controller = try Controller()
            try await controller.backup()
            try await lab.kubectl("create configmap after-the-backup")
            var restore = controller.process(["run", "etcd-restore", "--backup", "latest", "--confirm", "lab", "--yes"])
            restore.deadline = .seconds(900)
            let held = try await restore.run { running in
                try await running.line(with: "etcd.restore-data begins", within: .seconds(300))
                try await lab.shell(
                    "master1",
                    #"sed -i '/^    - kube-apiserver$/a\    - --wrong' /var/lib/rollbook-host/parked/kube-apiserver.yaml"#
                )
            }
            print(held.errors + held.output)
            let loss = "the start of the API is not verified; expect that all writes after that backup are lost"
            try #require(held.code != 0 && held.lines.last?.contains(loss) == true, "\(held)")

            try await lab.shell(
                "master1",
                """
                cd /etc/kubernetes
                grep -v -e --wrong manifests/kube-apiserver.yaml >repaired
                mv repaired manifests/kube-apiserver.yaml
                """
            )
            try await controller.followLastLine(of: held)
            #expect(try await !lab.kubectl("get configmaps -o name").contains("after-the-backup"))
            try await controller.waitUntilWell()
        }

        @Test("an interrupted rebuild says that the API is not started yet")
        func interruptedRebuild() async throws {
            let controller = try Controller()
            try await controller.backup()
            try await lab.run(["reinstall"] + UpgradeDrill.masters)
            let repository = "repository=http://packages.lab/core:/stable:/v\(Lab.minor())/deb/"
            let held = try await controller.run(
                ["control-plane-rebuild", "backup=latest", "confirm=lab", repository],
                interruptedAt: "etcd.start begins"
            )
            #expect(held.contains(/3 masters rebuilt from backup \S+; the API is not started yet/), "\(held)")
            await #expect(throws: (any Error).self) { try await lab.kubectl("get --raw /readyz") }
            let resumed = try await controller.resume()
            try #require(resumed.code == 0, "\(resumed)")
            try await controller.waitUntilWell()
        }

        @Test("a removed node that is a load balancer still serves the VIP, once the inventory is as its result says")
        func removedBalancer() async throws {
            let controller = try Controller()
            let balancer = "  - { name: worker2, address: 10.77.0.22, ssh: { jump: [lb1] } }\n"
            let inventory = text(of: controller.inventory).replacing(
                "# All hosts share",
                with: balancer + "# All hosts share"
            )
            try controller.write(inventory, to: "inventory.yaml")
            // A pod of the webhook is an HAProxy too, and must not be mistaken for the host's own.
            try await lab.kubectl("-n sample scale deployment webhook --replicas 6")
            try await lab.kubectl("--request-timeout 0 -n sample rollout status deployment webhook --timeout 2m")
            try await lab.shell("worker2", "pgrep -x haproxy && systemctl enable --now haproxy")
            try await controller.run(["load-balancers-configure", "overwrite=true"])
            let backup = try await controller.backup()
            let manifest = text(of: "\(controller.sets)/\(backup.id)/manifest.json")
            #expect(manifest.ranges(of: #/haproxy -c -f \\?/etc/#).count == 3, "\(manifest)")
            try await lab.shell("worker2", "systemctl stop haproxy")
            let health = try await controller.rollbook("health")
            #expect(health.code != 0 && health.output.contains(/worker2 +haproxy is not running/), "\(health)")
            try await lab.shell("worker2", "systemctl start haproxy")
            try await controller.waitUntilWell()
            try await controller.run(["node-remove", "host=worker2"], saying: "but keep it as a load balancer")

            try controller.write(
                inventory.replacing(#/  - name: worker2\n(    .*\n)+/#, with: ""),
                to: "inventory.yaml"
            )
            try await controller.waitUntilWell()
            for host in UpgradeDrill.balancers { try await lab.shell(host, "systemctl stop keepalived haproxy") }
            try await lab.shell(
                "worker2",
                "timeout 30 sh -c 'until ip -4 addr | grep -q 10.77.0.100/; do sleep 0.5; done'"
            )
            #expect(try await lab.kubectl("get --raw /readyz") == "ok")
        }
    }
}
