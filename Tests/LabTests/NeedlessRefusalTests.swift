import Foundation
import Testing

extension LabSuite {
    @Suite("an upgrade is not refused for a guess or for one failed check")
    struct NeedlessRefusalTests {
        private let lab = Lab.here
        private let upgrade = ["plan", "rolling-upgrade"] + UpgradeDrill.inputs

        /// Labels a pod as primary, and waits until the PodDisruptionBudget needs all of that many pods.
        private func promote(_ pod: String, of count: Int) async throws {
            try await lab.kubectl("-n primary label pod \(pod) role=primary")
            try await lab.kubectl(#"-n primary patch pdb db --type=merge -p {"spec":{"minAvailable":\#(count)}}"#)
            for field in ["currentHealthy", "desiredHealthy"] {
                try await lab.kubectl("-n primary wait pdb/db --for=jsonpath={.status.\(field)}=\(count) --timeout=60s")
            }
        }

        @Test("a PodDisruptionBudget for a primary is a warning; one for all pods is a refusal with a name")
        func budget() async throws {
            try await UpgradeDrill.makeOld()
            let controller = try Controller()
            try await lab.apply("primary-budget.yaml")
            let outcome = await Result {
                try await lab.kubectl("-n primary rollout status statefulset/db --timeout=90s")
                try await promote("db-0", of: 1)
                let primary = try await controller.process(upgrade).run()
                #expect(primary.code == 0 && primary.output.contains("primary/db-0 would wait"), "\(primary)")

                try await promote("db-1", of: 2)
                let refused = try await controller.process(upgrade).run()
                #expect(refused.code == 4 && !refused.errors.contains("checking again"), "\(refused)")
                let name = try #require(refused.errors.firstMatch(of: /--ignore (\S+)/)).1
                let ignored = try await controller.process(upgrade + ["--ignore", String(name)]).run()
                #expect(ignored.code == 0 && ignored.output.contains("ignored: primary/db-"), "\(ignored)")
            }
            try await lab.kubectl("delete namespace primary")
            try outcome.get()
        }

        @Test("the plan waits while HAProxy shows a master between UP and DOWN")
        func failedCheck() async throws {
            try await UpgradeDrill.makeOld()
            let controller = try Controller()
            let outcome = await Result {
                try await lab.play("failed-check.sh", on: ["lb1"], "make")
                return try await controller.process(upgrade).run { [lab] running in
                    try await running.line(with: "checking again", "master2 is UP ", within: .seconds(180))
                    try await lab.play("failed-check.sh", on: ["lb1"], "pass")
                }
            }
            try await lab.play("failed-check.sh", on: ["lb1"], "undo")
            let answer = try outcome.get()
            #expect(answer.code == 0, "\(answer)")
        }
    }
}
