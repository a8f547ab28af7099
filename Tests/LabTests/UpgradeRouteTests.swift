import Foundation
import Testing

extension LabSuite {
    /// The way from 1.31 to 1.34, on a lab with four minors.
    @Suite("upgrading over several minors", .enabled(if: Lab.minor() == "1.31" && Lab.versions.count == 4))
    struct UpgradeRouteTests {
        private let lab = Lab.here
        private let inputs = ["version=1.34", "ignorePreflightErrors=SystemVerification"]

        /// By the name of each finding, a part of its next step.
        private static let planted = [
            "register-schedulable": "/etc/default/kubelet", "cloud-config": "20-cloud.conf", "static-pod": "hostPath",
            "EtcdLearnerMode": "kubeadm-config", "cloud-provider": "apiServer.remove",
            "coordination.k8s.io/v1alpha1": "apiServer.flags.runtime-config", "leasecandidates": "delete them",
            "AppArmor": "kubelet.remove", "KubeProxyDrainingTerminatingNodes": "kubeProxy.remove",
            "MinDomainsInPodTopologySpread": "scheduler.flags.feature-gates",
            "roles.policy.example": "delete its configuration",
        ]

        private func plan(_ controller: Controller) async throws -> Answer {
            try await controller.process(["plan", "rolling-upgrade"] + Controller.arguments(inputs)).run()
        }

        private func findings(in answer: Answer) -> [String: Substring] {
            let found = answer.errors.matches(of: /upgrade\.compatible: .* \[([^\]]+)\]\. .*Next: (.*)/)
            return Dictionary(found.map { (String($0.1), $0.2) }) { $1 }
        }

        @Test("planted obstacles are all named before anything changes, and their next steps resolve them")
        func obstacles() async throws {
            let controller = try Controller()
            let hosts = ["master1", "worker1", "worker2"]
            try await controller.run(["control-plane-settings", "file=" + lab.scene("upgrade-obstacles.yaml")])
            try await lab.play("upgrade-obstacles.sh", on: hosts, "make")

            let byRules = try await plan(controller)
            let found = findings(in: byRules)
            #expect(byRules.code == 4 && Set(found.keys) == Set(Self.planted.keys), "\(byRules)")
            for (name, next) in Self.planted { #expect(found[name]?.contains(next) == true, "\(name)") }
            #expect(byRules.output.contains("flowschemas of flowcontrol.apiserver.k8s.io/v1beta3"), "\(byRules)")

            // What no rule knows, the fetched programs find; what an operator waves through, the rehearsal does.
            let known = "ignore=" + Self.planted.keys.joined(separator: ",")
            try await controller.run(["rolling-upgrade", known] + inputs, code: 4, saying: "[SidecarContainers]")
            try await controller.abandonLast()
            #expect(findings(in: try await plan(controller)).count == Self.planted.count + 1)
            let all = known + ",SidecarContainers"
            try await controller.run(
                ["rolling-upgrade", all] + inputs,
                code: 4,
                saying: "the rehearsal of \(Lab.versions[1]) failed"
            )
            try await controller.abandonLast()
            try await UpgradeDrill.expectNodes(at: Lab.version)
            for node in UpgradeDrill.nodes {
                #expect(try await lab.shell(node, "cat /etc/apt/sources.list.d/kubernetes.list").contains("/v1.31/"))
                #expect(try await lab.shell(node, "kubeadm version -o short") == "v\(Lab.version)\n")
            }

            try await lab.play("upgrade-obstacles.sh", on: hosts, "undo")
            try await controller.run(["control-plane-settings", "file=" + lab.scene("upgrade-obstacles-resolved.yaml")])
            let resolved = try await plan(controller)
            #expect(resolved.code == 0 && resolved.output.contains("the rules and the binaries of 1.34"), "\(resolved)")
            try await controller.run(
                ["upgrade-rehearsal"] + inputs,
                saying: "rehearsed: kube-apiserver \(Lab.versions[1])"
            )
        }

        @Test(
            "one command arrives under load, with one drain a node; a worker that was left out catches up the same way"
        )
        func arrives() async throws {
            let drill = try await EtcdDrill()
            let controller = drill.controller
            for worker in ["worker1", "worker2"] {
                try await lab.shell(worker, "rm -f /var/log/rollbook-lab/kubeadm; : >/var/log/apt/history.log")
            }
            let bringsEtcd = Lab.etcdVersions.contains { $0.hasPrefix("3.6.") }
            if bringsEtcd { try await UpgradeDrill.unpinEtcd() }
            let (watch, written) = try await OutageWatch.during {
                try await drill.writing(through: drill.members, within: .seconds(7200)) {
                    var process = controller.process(
                        ["run", "rolling-upgrade", "--yes", "--without", "worker2"] + Controller.arguments(inputs)
                    )
                    process.deadline = .seconds(7200)
                    let answer = try await process.run()
                    print(answer.errors + answer.output)
                    try #require(answer.code == 0, "\(answer)")
                    expect(answer, drains: UpgradeDrill.masters + ["worker1"], backups: 6)
                    #expect(answer.output.contains("but the kubelet waits for a later minor version"), "\(answer)")
                }
            }
            print("\(written) writes kept; \(watch.summary)")
            #expect(watch.looksWithOneOut > 0 && watch.faults.isEmpty, "\(watch)")
            #expect(try await UpgradeDrill.nodes()["worker2"]?.version == "v\(Lab.version)")

            expect(try await controller.run(["rolling-upgrade"] + inputs), drains: ["worker2"], backups: 2)
            try await UpgradeDrill.expectNodes(at: Lab.versions[3])
            for worker in ["worker1", "worker2"] {
                #expect(
                    try await UpgradeDrill.calls(on: worker).count { $0 == "kubeadm upgrade node" } == 3,
                    "\(worker)"
                )
                let installed = try await lab.shell(worker, "grep -o 'kubeadm:[^)]*' /var/log/apt/history.log")
                #expect(Lab.versions.allSatisfy(installed.contains), "\(worker): \(installed)")
            }
            let etcd = try await lab.shell("master1", "grep image: /etc/kubernetes/manifests/etcd.yaml")
            #expect(etcd.contains(":3.6.") == bringsEtcd, "\(etcd)")
            try await drill.expectWhole()
            try await controller.expectIdle("rolling-upgrade", "version=1.34")
        }

        private func expect(_ answer: Answer, drains: [String], backups: Int) {
            #expect(answer.errors.matches(of: /(\S+) node\.drain begins/).map { String($0.1) }.sorted() == drains)
            #expect(answer.errors.matches(of: /backup\.publish begins/).count == backups)
        }
    }
}
