import Foundation
import Synchronization
import TestSupport
import Testing

extension LabSuite.TourTests {
    private static let inputs = ["version=\(UpgradeDrill.new)", NewCluster.lenient]

    @Test("upgrade-rehearsal: the new API server is tested, and nothing is installed")
    func rehearsal() async throws {
        try await offerBinaries()
        try await runUnnoticed(
            ["upgrade-rehearsal"] + Self.inputs,
            saying: "rehearsed: kube-apiserver \(UpgradeDrill.new)"
        )
        try await expectVersion(UpgradeDrill.old)
    }

    @Test("rolling-upgrade, upgrade-rollback: the cluster gets the next version, and then its old version and data")
    func upgrade() async throws {
        try await offerBinaries()
        let word = try await writeNote()
        try await runUnnoticed(["rolling-upgrade", "--no-rehearse"] + Self.inputs)
        try await expectVersion(UpgradeDrill.new)
        try await expectWorkingCluster()

        try await lab.kubectl("delete configmap note")
        try await rollBack()
        try await expectVersion(UpgradeDrill.old)
        #expect(try await note() == word)
        try await expectWorkingCluster()
    }

    /// Compares the outage that the run reports with the one that clients see.
    private func rollBack() async throws {
        let reported = Mutex(0.0)
        let clients = try await Clients.during {
            let answer = try await run(["upgrade-rollback", "confirm=lab"])
            try reported.withLock { $0 = try answer.reportedOutage() }
        }
        Figure.note("outage of a rollback", seconds: clients.longestGap())
        Figure.note("error of a reported outage", seconds: abs(reported.withLock { $0 } - clients.longestGap()))
    }

    private func expectVersion(_ version: String) async throws {
        try await UpgradeDrill.expectNodes(at: version)
        #expect(Set(try await outputs(of: "kubeadm version -o short", on: UpgradeDrill.nodes)) == ["v\(version)\n"])
        for answer in try await outputs(of: "curl -sk -m 5 https://127.0.0.1:6443/version") {
            #expect(answer.contains("\"v\(version)\""))
        }
    }
}
