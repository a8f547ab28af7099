import Foundation
import Testing

/// Each test works on the master that has the VIP, or on all.
extension LabSuite.KubeVIPTests {
    @Test("etcd-member-replace: the VIP leaves before the member stops")
    func member() async throws {
        try await moveVIP(to: "master2")
        try await tour.member()
        #expect(try await holders() != ["master2"])
    }

    @Test("node-remove takes kube-vip away, and node-join brings it back")
    func removedAndJoined() async throws {
        try await moveVIP(to: "master2")
        try await tour.runUnnoticed(
            ["node-remove", "host=master2"],
            saying: "kube-vip's manifest is in /etc/kubernetes/"
        )
        #expect(
            try await lab.shell("master2", "ls -A /etc/kubernetes/manifests | grep yaml || :; pgrep -x kube-vip || :")
                == ""
        )
        try await tour.runUnnoticed(["node-join", NewCluster.lenient], saying: "copy \(Self.manifest) from master1")
        try await tour.expectWorkingCluster()
        try await moveVIP(to: "master2")
    }

    @Test("master-replace: the new master can take the VIP, and a renewal after it passes the VIP on")
    func replaced() async throws {
        try await moveVIP(to: "master2")
        try await tour.master()
        try await moveVIP(to: "master2")
        try await tour.renewal()
        try await tour.expectWorkingCluster()
    }

    @Test("etcd-restore ends with the API at the VIP")
    func restored() async throws {
        let word = try await tour.writeNote()
        try await controller.backup()
        try await lab.kubectl("delete configmap note")
        try await measuringOutage(of: ["etcd-restore", "backup=latest", "confirm=lab"])
        #expect(try await tour.note() == word)
        try await tour.expectWorkingCluster()
    }

    @Test("control-plane-rebuild: every new master can take the VIP, also one whose predecessor had no kube-vip")
    func rebuilt() async throws {
        try await moveVIP(to: "master1")
        try await lab.shell("master3", "rm \(Self.manifest)")
        let word = try await tour.writeNote()
        try await controller.backup()
        let repository = "repository=http://packages.lab/core:/stable:/v\(Lab.minor())/deb/"
        try await measuringOutage(of: ["control-plane-rebuild", "backup=latest", "confirm=lab", repository]) {
            try await lab.run(["reinstall"] + UpgradeDrill.masters)
        }
        #expect(try await tour.note() == word)
        try await tour.expectWorkingCluster()
        for master in UpgradeDrill.masters.reversed() { try await moveVIP(to: master) }
    }

    private func measuringOutage(
        of words: [String],
        after damage: @Sendable @escaping () async throws -> Void = {}
    ) async throws {
        let seen = try await Clients.during {
            try await damage()
            try await tour.run(words)
            #expect(try await lab.kubectl("get --raw /readyz") == "ok")
        }
        print("clients, \(words[0]): \(seen.summary)")
        #expect(try await holders().count == 1)
    }
}
