import Foundation
import Testing

extension LabSuite {
    @Suite("going back from an upgrade")
    struct UpgradeRollbackTests {
        private let lab = Lab.here

        /// What an upgrade changes on the nodes and in the cluster, without the labels that restarts leave.
        private func state() async throws -> [String] {
            let script = """
                dpkg-query -W -f '${Package} ${Version} ${db:Status-Want}\\n' kubeadm kubelet kubectl
                cat /etc/apt/sources.list.d/kubernetes.list /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env
                cat /etc/kubernetes/manifests/*.yaml 2>/dev/null | grep -v rollbook.io/restarted || :
                """
            var found: [String] = []
            for node in UpgradeDrill.nodes { found.append(try await lab.shell(node, script)) }
            found.append(try await lab.kubectl("-n kube-system get daemonset kube-proxy -o jsonpath={..image}"))
            found.append(try await lab.kubectl("-n kube-system get configmap kubeadm-config -o jsonpath={.data}"))
            return found
        }

        @Test("from the middle of a minor upgrade, with a kubelet that is down, everything is as it was before")
        func fromTheMiddle() async throws {
            try await UpgradeDrill.makeOld()
            let controller = try Controller()
            let before = try await state()
            let nightly = try await controller.backup()
            try await lab.kubectl("create configmap before-the-upgrade")

            var process = controller.process(["run", "rolling-upgrade", "--yes"] + UpgradeDrill.inputs)
            process.deadline = .seconds(2400)
            let cut = try await process.run { running in
                try await running.line(with: "worker2 node.drain begins", within: .seconds(2300))
                try running.kill()
            }
            try #require(cut.code == -9, "\(cut)")
            let upgrade = try #require(try await controller.runs().first).run
            #expect(try await UpgradeDrill.nodes()["worker1"]?.version == "v\(UpgradeDrill.new)")
            try await lab.kubectl("create configmap during-the-upgrade")
            try await lab.shell("master3", "systemctl stop kubelet")

            let rollback = ["upgrade-rollback"]
            try await controller.run(
                ["upgrade-rollback", "backup=\(nightly.id)"],
                code: 4,
                saying: "there are records of \(upgrade)"
            )
            try await controller.run(
                rollback,
                code: 4,
                saying: "rollbook run upgrade-rollback --backup \(upgrade) --confirm lab"
            )
            try await controller.abandonLast()
            let answer = try await controller.run(rollback + ["confirm=lab"], saying: "all of that is lost")
            print(answer.errors)
            #expect(answer.errors.contains("master3 service.ensure ok"), "a kubelet that was down forgets, too")

            #expect(try await state() == before)
            #expect(
                try await controller.backups().backups.first?.id.suffix(8) == controller.runs().first?.run.suffix(8),
                "it ends with a backup"
            )
            let maps = try await lab.kubectl("get configmaps -o name")
            #expect(maps.contains("before-the-upgrade") && !maps.contains("during-the-upgrade"))
            try await controller.waitUntilWell()
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.old)
            try await controller.expectIdle("rolling-upgrade", "version=\(UpgradeDrill.old)")

            // Its journal has the masters as done, so it would go on with a kubelet that is too new.
            let resumed = try await controller.rollbook("resume", upgrade) { running in
                try await running.line(with: "gate node.ready CLOSED", within: .seconds(90))
                try running.kill()
            }
            #expect(!resumed.errors.contains("kubelet.upgrade begins"), "\(resumed)")
            #expect([0, 13].contains(try await controller.rollbook("abandon", upgrade, "--yes").code))
            #expect(try await state() == before)
        }
    }
}
