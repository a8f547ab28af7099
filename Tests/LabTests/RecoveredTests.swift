import Foundation
import Testing

extension LabSuite {
    @Suite("a recovery ends with 0 only if the cluster works")
    struct RecoveredTests {
        private let lab = Lab.here

        @Test("without load balancers, a member's replacement waits for its master's API server")
        func member() async throws {
            let controller = try Controller()
            let inventory = text(of: controller.inventory).replacing(/\nloadBalancers:(\n .*)*/, with: "")
                .replacing(/\nworkers:(\n .*)*/, with: "").replacing(/\n  vip: .*/, with: "")
            try controller.write(inventory, to: "inventory.yaml")
            let manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
            try await lab.shell(
                "master2",
                "sed '/^    - kube-apiserver$/a\\    - --unknown' \(manifest) >/root/new; cp \(manifest) /root/old; mv /root/new \(manifest)"
            )
            try await lab.shell("master2", "pkill -KILL -x kube-apiserver || :")
            var process = controller.process([
                "run", "etcd-member-replace", "--host", "master2", "--reason", "bad-disk", "--yes",
            ])
            process.deadline = .seconds(900)
            let answer = try await process.run { running in
                try await running.line(with: "master2 loadBalancer.enable-backend begins", within: .seconds(400))
                try await running.line(with: "master2 … connection refused", within: .seconds(60))
                try await lab.shell("master2", "mv /root/old \(manifest)")
            }
            print(answer.errors + answer.output)
            #expect(answer.code == 0 && answer.errors.contains("the repaired hosts serve"), "\(answer)")
            #expect(try await lab.kubectl("--server https://10.77.0.12:6443 get --raw /readyz") == "ok")
        }

        @Test("a rebuild onto masters that lack a CNI binary is held, and the printed resume finishes it")
        func rebuilt() async throws {
            let controller = try Controller()
            let pinned =
                #"{"spec":{"template":{"spec":{"nodeSelector":{"node-role.kubernetes.io/control-plane":""}}}}}"#
            try await lab.kubectl("-n kube-system patch deployment coredns -p \(pinned)")
            try await lab.kubectl("--request-timeout 0 -n kube-system rollout status deployment/coredns --timeout 3m")
            try await controller.backup()
            try await lab.run(["reinstall"] + UpgradeDrill.masters)
            try await lab.play("health-faults.sh", on: UpgradeDrill.masters, "no-cni", "make")
            let repository = "repository=http://packages.lab/core:/stable:/v\(Lab.minor())/deb/"
            let rebuild = ["control-plane-rebuild", "backup=latest", "confirm=lab", repository]
            let held = try await controller.run(rebuild, code: 14, saying: "the pod network of master1 is not up")
            print(held.errors)

            try await lab.play("health-faults.sh", on: UpgradeDrill.masters, "no-cni", "undo")
            let run = try #require(held.output.firstMatch(of: /Next: rollbook resume (\S+)/)).1
            let resumed = try await controller.resume(String(run))
            print(resumed.errors + resumed.output)
            #expect(resumed.code == 0 && resumed.output.contains("workloads have their pods"), "\(resumed)")
            try await controller.waitUntilWell()
        }
    }
}
