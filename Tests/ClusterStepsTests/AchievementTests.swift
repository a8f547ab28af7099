import BackupStore
import ClusterModel
import Foundation
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What the last line of a run says was achieved")
struct AchievementTests {
    /// The work of a recorded plan, of which the steps on `waiting` have not run.
    private func work(
        of runbook: String,
        waiting: String? = nil,
        outputs: [String: JSONValue] = [:]
    ) throws -> FinishedWork {
        let file = URL(filePath: #filePath).deletingLastPathComponent().path + "/Fixtures/plans/\(runbook)-lab.json"
        let plan = try Plan.read(Array(try Data(contentsOf: URL(filePath: file))), from: file)
        let steps = plan.steps.filter { !$0.decision.isNothingToDo }
        return FinishedWork(
            steps.filter { $0.host.text != waiting }.map { FinishedWork.Entry($0, output: outputs[$0.kind]) },
            unfinished: steps.filter { $0.host.text == waiting },
            in: plan.cluster
        )
    }

    @Test("an upgrade names both versions, and counts only the nodes that are finished")
    func upgrade() throws {
        let kubelet = try JSONValue(encoding: UpgradeKubelet.Output(previous: ["kubelet": "1.30.2"]))
        let whole = try work(of: "rolling-upgrade", outputs: [UpgradeKubelet.kind: kubelet])
        let version = try #require(whole.entries(of: UpgradeKubelet.kind).first?.parameter("version"))
        #expect(whole.achievement?.text == "1.30.2 to \(version) on 5 nodes")
        let held = try work(of: "rolling-upgrade", waiting: "worker2")
        #expect(
            held.achievement?.text
                == "upgraded to \(version) in part (kubeadm has run on 4 of 5 nodes, the kubelet is new on 4 of 5 nodes)"
        )
    }

    @Test("a restore names its backup, the loss, and the backup that is still to take")
    func restore() throws {
        let work = try work(of: "etcd-restore")
        let backup = try #require(work.entries(of: OpenRestore.kind).first?.parameter("backup"))
        let expected = Achievement(
            "backup \(backup) restored on 3 members",
            loss: "all writes after that backup are lost",
            next: "check your applications, then take a backup: rollbook run nightly-backup"
        )
        #expect(work.achievement == expected)
    }

    @Test("a restore has lost no writes before an API server has started")
    func heldRestore() throws {
        let whole = try work(of: "etcd-restore")
        let entries = whole.entries.filter { $0.step.kind != StartControlPlane.kind }
        let held = FinishedWork(entries, unfinished: [], in: whole.cluster)
        #expect(held.achievement?.loss == "the API is not started yet")
    }

    @Test("a removed node is not taken for a replaced one")
    func removal() throws {
        let achievement = try #require(try work(of: "node-remove").achievement)
        #expect(achievement.text.hasSuffix(" removed from the cluster"))
        #expect(achievement.next == "remove it from the inventory")
    }

    @Test(
        "a backup is the result only if no change has followed it",
        arguments: [
            (nil, "saved"), (CompareKeyspace.kind, "saved, and nothing else had to be changed"), (CordonNode.kind, nil),
        ] as [(String?, String?)]
    )
    func onlyBackup(later: String?, result: String?) throws {
        let id = try #require(BackupID("20270105T195756Z-e03b21ce"))
        let published = PublishBackup.Output(
            id: id,
            path: "",
            manifestSHA256: "",
            result: .complete,
            bytes: 1,
            revision: nil,
            snapshotBytes: nil
        )
        let whole = try work(of: "rolling-upgrade", outputs: [PublishBackup.kind: JSONValue(encoding: published)])
        let entries = try [PublishBackup.kind, later].compactMap(\.self).map {
            try #require(whole.entries(of: $0).first)
        }
        let achievement = FinishedWork(entries, unfinished: [], in: whole.cluster).achievement
        #expect(achievement?.text == result.map { "backup \(id) \($0)" })
    }

    @Test("a run that has done nothing has achieved nothing")
    func nothing() { #expect(FinishedWork([], unfinished: [], in: .sample()).achievement == nil) }
}
