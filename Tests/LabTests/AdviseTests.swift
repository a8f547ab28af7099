import Foundation
import Testing

extension LabSuite {
    @Suite("advise")
    struct AdviseTests {
        @Test("it measures what is unwise, and an inventory can silence it")
        func remarked() async throws {
            let (lab, controller) = (Lab.here, try Controller())
            #expect(try await controller.remarks() == [:])
            try await lab.play("unwise.sh", on: ["master1", "worker2"])
            let found = try await controller.remarks()
            #expect(
                found.keys.sorted() == [
                    "anonymous-access", "kubelet-read-only-port", "master-workloads", "network-policies",
                    "upgrade-room",
                ]
            )
            #expect(found["anonymous-access"] == "remark: worker2: its kubelet answers 200 without credentials")
            #expect(found["kubelet-read-only-port"] == "remark: worker2: port 10299 answers")

            try await lab.kubectl("create clusterrolebinding open --clusterrole=view --group=system:unauthenticated")
            try controller.write(
                text(of: controller.inventory) + "silence: { upgrade-room: we scale up first }\n",
                to: "inventory.yaml"
            )
            let answer = try await controller.rollbook("advise")
            #expect(answer.code == 13 && answer.output.contains("have the role view (by open)"), "\(answer)")
            #expect(answer.output.contains("silenced\n  upgrade-room  we scale up first"), "\(answer)")
        }
    }
}

extension Controller {
    private struct Told: Decodable {
        struct Rule: Decodable {
            let name: String
            let status: String
            let read: String
        }
        let rules: [Rule]
    }

    /// What was read for each rule that is not met; the lab's version may be out of support, and its machine small.
    func remarks() async throws -> [String: String] {
        let rules = try await rollbook("advise", "--format", "json").decode(Told.self).rules
        let others = rules.filter { $0.status != "met" && !["support", "master-size"].contains($0.name) }
        return Dictionary(uniqueKeysWithValues: others.map { ($0.name, "\($0.status): \($0.read)") })
    }
}
