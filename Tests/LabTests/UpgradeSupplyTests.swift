import Foundation
import Testing

extension LabSuite {
    @Suite("what an upgrade will really use", .enabled(if: UpgradeDrill.new.hasPrefix("1.34.")))
    struct UpgradeSupplyTests {
        @Test("the plan finds a drop-in's feature gate and a missing image, and accepts a mirror that is not flat")
        func planned() async throws {
            try await UpgradeDrill.makeOld()
            let (lab, controller, hosts) = (Lab.here, try Controller(), ["lb1", "worker1", "worker2"])
            func plan(_ more: String...) async throws -> Answer {
                try await controller.process(["plan", "rolling-upgrade"] + UpgradeDrill.inputs + more).run()
            }
            try await lab.play("upgrade-supply.sh", on: hosts, "make", UpgradeDrill.new)
            let outcome = await Result {
                let refused = try await plan()
                #expect(refused.code == 4 && refused.errors.contains("/etc/kubelet.d/50-devices.conf"), "\(refused)")
                #expect(refused.errors.contains("kube-proxy:v\(UpgradeDrill.new) [missing-image]"), "\(refused)")
                let accepted = try await plan("--ignore", "DevicePluginCDIDevices,missing-image")
                #expect(accepted.code == 0 && accepted.output.contains("/nexus/kubernetes-v1.34/"), "\(accepted)")
            }
            try await lab.play("upgrade-supply.sh", on: hosts, "undo", UpgradeDrill.new)
            try outcome.get()
        }
    }
}
