import Foundation
import Testing

extension LabSuite {
    /// These need a folder with releases that the lab cannot fetch itself.
    @Suite("Kubernetes 1.36, etcd 3.7 and containerd 2.3")
    struct NewVersionTests {
        private let lab = Lab.here
        private let tour: TourTests
        private var controller: Controller { tour.controller }

        private static let upgrade = ["rolling-upgrade", "version=\(UpgradeDrill.new)", NewCluster.lenient]

        init() async throws { tour = try await TourTests() }

        /// Leaves one master with the new kubeadm and the old manifests.
        private func failFirstAttempt() async throws -> Answer {
            let wrapper = "/usr/local/sbin/kubeadm"
            let spoil =
                #"cp \#(wrapper) /run/wrapper; sed -i 's|^/usr/bin/kubeadm "$@"$|& --patches=/nowhere|' \#(wrapper)"#
            _ = try await tour.outputs(of: spoil)
            let answer = try await controller.run(Self.upgrade + ["--no-rehearse"], code: 5, saying: "/nowhere")
            _ = try await tour.outputs(of: "cp /run/wrapper \(wrapper)")
            try await controller.abandonLast()
            #expect(
                try await tour.outputs(of: "kubeadm version -o short").count { $0 == "v\(UpgradeDrill.new)\n" } == 1
            )
            _ = try await tour.outputs(of: "grep flexvolume /etc/kubernetes/manifests/kube-controller-manager.yaml")
            return answer
        }

        private func expectExecutablePlan() async throws {
            let plan = try await controller.process(["plan"] + Controller.arguments(Self.upgrade)).run()
            #expect(plan.code == 0 && !plan.output.contains("would lose"), "\(plan)")
        }

        @Test("after a failed attempt, a new plan takes no old default for a setting, and a rollback works")
        func rolledBack() async throws {
            let answer = try await failFirstAttempt()
            #expect(
                answer.errors.contains("does not mount /usr/libexec/kubernetes/kubelet-plugins/volume/exec"),
                "\(answer)"
            )
            try await expectExecutablePlan()
            // As if somebody had installed the new kubeadm by hand.
            _ = try await tour.outputs(of: "rm /var/lib/rollbook-host/upgrade/\(UpgradeDrill.old)/kubeadm")
            try await expectExecutablePlan()

            let run = try #require(try await controller.runs().first).run
            try await controller.run(["upgrade-rollback", "confirm=lab"], code: 4, saying: "without an outage")
            try await tour.run(["upgrade-rollback", "confirm=lab", "backup=\(run)"])
            #expect(Set(try await tour.outputs(of: "kubeadm version -o short")) == ["v\(UpgradeDrill.old)\n"])
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.old)
            try await tour.expectWorkingCluster()
        }

        @Test("after a failed attempt, a new run brings every node to the new version")
        func secondAttempt() async throws {
            _ = try await failFirstAttempt()
            try await tour.runUnnoticed(Self.upgrade)
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
            try await tour.expectWorkingCluster()
        }

        @Test("etcd-upgrade goes through the patch that 3.7 needs, and a backup of it reaches level 4")
        func etcd() async throws {
            let version = try #require(Lab.etcdVersions.last { $0.hasPrefix("3.7.") })
            let members = try await tour.drill.memberIDs()
            try await controller.run(["etcd-upgrade", "version=\(version)"], code: 4, saying: "--pin set")
            try await tour.runUnnoticed(["etcd-upgrade", "version=\(version)", "pin=set"])
            #expect(try await tour.drill.versions() == [version, version, version])
            #expect(try await tour.drill.memberIDs() == members)
            try await controller.backup()
            let verified = try await controller.process(["backups", "verify", "--level", "4"]).run()
            #expect(verified.code == 0, "\(verified)")
            try await tour.expectWorkingCluster()
        }

        @Test("runtime-upgrade brings every node to containerd 2.3")
        func containerd() async throws {
            try await lab.run("containerd")
            try await Clients.undisturbed(by: "runtime-upgrade") {
                try await tour.run(["runtime-upgrade", "version=2.3"])
            }
            let reported = try await lab.kubectl("get nodes -o jsonpath={..containerRuntimeVersion}").split(
                separator: " "
            )
            #expect(reported.count == 5 && reported.allSatisfy { $0.hasPrefix("containerd://2.3.") }, "\(reported)")
            try await tour.expectWorkingCluster()
            try await tour.waitUntilHealthy()
        }
    }
}
