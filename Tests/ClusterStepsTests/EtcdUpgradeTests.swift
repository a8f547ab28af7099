import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("The rules of an upgrade of etcd")
struct EtcdUpgradeTests {
    private static let kubeadms = [
        "experimental-initial-corrupt-check": "true", "experimental-watch-progress-notify-interval": "5s", "name": "a",
    ]

    @Test("experimental flags get their new names only where that is asked for, and keep the gates that are set")
    func renamed() throws {
        #expect(try EtcdFlags.change(of: Self.kubeadms, for: .v36, renames: false) == .init(.etcd))
        let flags = Self.kubeadms.merging(["feature-gates": "LeaseCheckpoint=true"]) { $1 }
        let change = try EtcdFlags.change(of: flags, for: .v37, renames: true)
        #expect(change.removedFlags == Self.kubeadms.keys.filter { $0 != "name" }.sorted())
        #expect(
            change.flags == [
                "feature-gates": "LeaseCheckpoint=true,InitialCorruptCheck=true",
                "watch-progress-notify-interval": "5s",
            ]
        )
    }

    @Test("flags of the v2 API go if it was off, and are refused if it was on")
    func v2() throws {
        let off = ["enable-v2": "false", "proxy": "off", "v2-deprecation": "not-yet"]
        #expect(try EtcdFlags.change(of: off, for: .v36, renames: false).removedFlags == off.keys.sorted())
        #expect(try EtcdFlags.change(of: ["enable-v2": "true"], for: .of(minor: 5), renames: false).removedFlags == [])
        #expect(throws: OperatorMessage.self) {
            try EtcdFlags.change(of: ["enable-v2": "true"], for: .v36, renames: false)
        }
    }

    @Test(
        "three numbers are spelt like the tag in use; a whole tag stays",
        arguments: [
            ("3.6.5", "3.5.16-0", "3.6.5-0"), ("3.6.5", "v3.5.16", "v3.6.5"), ("3.6.5-1", "3.5.16-0", "3.6.5-1"),
            ("v3.6.5", "3.5.16-0", "v3.6.5"),
        ]
    )
    func tags(given: String, used: String, expected: String) throws {
        #expect(try EtcdTag(given).spelt(like: used) == expected)
    }

    @Test("a manifest gets the image without its old digest, and nothing else changes")
    func manifest() throws {
        func pod(_ image: String) -> String {
            "spec:\n  containers:\n  - command:\n    - etcd\n    image: \"\(image)\" # ours\n    name: etcd\n  - image: r:5000/etcd-backup:1\n"
        }
        let edited = try EtcdSwitch.manifest(
            pod("r:5000/etcd:3.5.16-0@sha256:ab"),
            with: "r:5000/etcd:3.6.5-0",
            inPlaceOf: "r:5000/etcd"
        )
        #expect(edited == pod("r:5000/etcd:3.6.5-0"))
    }

    @Test("kubeadm-config loses or gets a pin, and its renamed flags keep kubeadm's own gate")
    func configuration() throws {
        func text(_ lines: String...) -> String {
            ([
                "apiVersion: kubeadm.k8s.io/v1beta4", "dns:", "  imageTag: v1.8.4", "etcd:", "  local:",
                "    dataDir: /data",
            ] + lines).asText
        }
        #expect(try RecordEtcd.pinned(to: nil, in: text("    imageTag: 3.5.30-0")) == text())
        #expect(
            try RecordEtcd.pinned(to: "3.6.5-0", in: text("    imageTag: 3.5.30-0")) == text("    imageTag: 3.6.5-0")
        )
        let old = text("    extraArgs:", "    - name: experimental-compact-hash-check-enabled", "      value: \"true\"")
        let new = text(
            "    extraArgs:",
            "    - name: feature-gates",
            "      value: \"CompactHashCheck=true,InitialCorruptCheck=true\""
        )
        #expect(try RecordEtcd.withFlags(for: .v37, renames: true, in: old) == new)
        #expect(try RecordEtcd.withFlags(for: .v36, renames: false, in: old) == old)
    }

    @Test("a member goes back only while no member can have converted its data")
    func wayBack() {
        let (old, patch, new) = (ProgramVersion(3, 5, 16), ProgramVersion(3, 5, 30), ProgramVersion(3, 6, 5))
        #expect(EtcdSwitch.mayRollBack(from: patch, to: old, others: [patch, patch]))
        #expect(EtcdSwitch.mayRollBack(from: new, to: nil, others: [new, patch]))
        #expect(!EtcdSwitch.mayRollBack(from: new, to: patch, others: []))
        #expect(!EtcdSwitch.mayRollBack(from: new, to: patch, others: [new, new]))
        #expect(!EtcdSwitch.mayRollBack(from: new, to: nil, others: [new, new]))
    }
}
