import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Flags that kubeadm-config has for an etcd that does not run yet")
struct RenamedEtcdFlagsTests {
    private static let manifest = "/etc/kubernetes/manifests/etcd.yaml"
    private static let old = "experimental-compact-hash-check-enabled"

    private func settings(with flag: String) throws -> NodeSettings.Value {
        var files = SimulatedSettings.files()
        files[Self.manifest] = files[Self.manifest]?.replacing("    image:", with: "    - --\(flag)\n    image:")
        return try NodeSettings.Value(files)
    }

    @Test("the rollback gives kubeadm-config the flags of the running member, and none of kubeadm's own")
    func undone() throws {
        let before = [
            "apiVersion: kubeadm.k8s.io/v1beta4", "etcd:", "  local:", "    dataDir: /data", "    extraArgs:",
            "    - name: \(Self.old)", "      value: \"true\"",
        ].asText
        let renamed = try RecordEtcd.withFlags(for: .v36, renames: true, in: before)
        try #require(renamed.contains("feature-gates"))
        let member = try #require(try settings(with: "\(Self.old)=true")[.etcd])
        #expect(try RecordEtcd.withFlags(of: member, before: .v36, renames: true, in: renamed) == before)
    }

    @Test("the comparison knows a flag under its new name, but not with another value", arguments: [true, false])
    func compared(value: Bool) throws {
        let losses = try HandMadeSettings.Comparison(
            on: Cluster.sample().hosts[0],
            live: try settings(with: "\(Self.old)=true"),
            written: try settings(with: "feature-gates=CompactHashCheck=\(value),InitialCorruptCheck=true"),
            kubelet: nil
        ).losses
        #expect(losses.map(\.isRenamed) == [value])
    }
}
