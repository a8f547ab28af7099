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

    /// A finished step of a runbook that has no recorded plan.
    private func entry(
        _ kind: String,
        on host: String = "master1",
        _ parameters: [String: JSONValue] = [:],
        output: JSONValue? = nil
    ) throws -> FinishedWork.Entry {
        let model = try #require(try work(of: "node-remove").entries.first).step
        var fields = try #require(try JSONValue(encoding: model).objectValue)
        fields["kind"] = .string(kind)
        fields["host"] = .string(host)
        fields["parameters"] = .object(parameters)
        return FinishedWork.Entry(try JSONValue.object(fields).decode(PlannedStep.self), output: output)
    }

    private func achievement(of entries: [FinishedWork.Entry], in cluster: Cluster = .sample()) throws -> Achievement {
        try #require(FinishedWork(entries, unfinished: [], in: cluster).achievement)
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

    @Test("a start of the API that has failed cannot be undone, so the loss is named")
    func failedStart() throws {
        let whole = try work(of: "etcd-restore")
        let start = try #require(whole.entries(of: StartControlPlane.kind).first).step
        let entries = whole.entries.filter { $0.step.kind != StartControlPlane.kind }
        let held = FinishedWork(entries, unfinished: [start], attempted: [start], in: whole.cluster)
        #expect(
            held.achievement?.loss
                == "the start of the API is not verified; expect that all writes after that backup are lost"
        )
    }

    @Test("before etcd's data is restored, a rebuild has no API, and a rollback has not stopped it")
    func beforeData() throws {
        let rebuild = try [entry(OpenRebuild.kind, ["backup": .string("B")]), entry(RebuildMaster.kind)]
        #expect(try achievement(of: rebuild).loss == "the API is not started yet")
        #expect(try achievement(of: rebuild + [entry(StartControlPlane.kind)]).loss == nil)
        let rollback = try [entry(OpenRestore.kind, ["backup": .string("B")]), entry(RevertNode.kind)]
        #expect(try achievement(of: rollback) == Achievement("master1 rolled back to the versions of backup B"))
    }

    @Test("an upgrade on the way to a later minor version says which kubelets are still old")
    func waitingKubelets() throws {
        let route: [String: JSONValue] = ["version": .string("1.33.4"), "then": .array([.string("1.34")])]
        let entries = try [
            entry(UpgradeKubeadm.kind, route), entry(UpgradeKubeadm.kind, on: "worker1", route),
            entry(UpgradeKubelet.kind, route),
        ]
        #expect(
            try achievement(of: entries).text
                == "upgraded to 1.33.4 on 2 nodes, but the kubelet waits for a later minor version on 1 node"
        )
        let all = try entries + [entry(UpgradeKubelet.kind, on: "worker1", route)]
        #expect(try achievement(of: all).text == "upgraded to 1.33.4 on 2 nodes")
    }

    @Test("a drill that fails by its kept connections names their gap")
    func drill() throws {
        let clients = DrillResult.Client.all(in: "new reads 100 1 1200\nkept reads 100 9 45000\n")
        let result = DrillResult(
            .proxy,
            on: .controller,
            clients,
            DrillPolicy(),
            course: "",
            recovery: .zero,
            earlier: []
        )
        let drilled = try achievement(of: [entry(DrillFault.kind, output: JSONValue(encoding: result))])
        #expect(drilled.loss == "the longest gap was 1.2 s for new connections, and 45.0 s for kept ones")
    }

    @Test(
        "no part of a rotation of etcd's CA is taken for a renewal",
        arguments: [("accept", "a rotation of etcd's CA has started"), ("clear", "etcd's CA replaced on etcd1")]
    )
    func etcdRotation(phase: String, text: String) throws {
        let rotated = try entry(RotateEtcdAuthority.kind, on: "etcd1", ["phase": .string(phase)])
        #expect(try achievement(of: [rotated, entry(RenewEtcdClient.kind)]).text == text)
    }

    @Test(
        "a renewal asks to read a note if a certificate that kubeadm does not renew expires soon",
        arguments: [true, false]
    )
    func renewal(isAuthorityEnding: Bool) throws {
        let answer = Fixtures.answer(HostCertificates.name, isAuthorityEnding ? "authority-ends" : "renewed")
        let found = try HostCertificates(paths: ClusterPaths(), address: "10.0.1.1").parse(answer)
        let outlook = try RenewalOutlook(found, ClusterPaths(), names: [], limit: .zero)
        let output = RenewCertificates.Output(outlook, on: try #require(HostName("master1")), copies: [])
        let renewed = try entry(RenewCertificates.kind, output: JSONValue(encoding: output))
        let notes = FinishedWork([renewed], unfinished: [], in: .sample()).notesToRead
        #expect(notes.map { $0.hasPrefix("not renewed on master1: ") } == (isAuthorityEnding ? [true] : []), "\(notes)")
    }

    @Test("a renewal that an earlier release has stored, without a note, keeps its result")
    func releasedRenewal() throws {
        let stored = Data(#"{"copies":[],"firstEnd":"2028-01-08T09:00:00.000Z"}"#.utf8)
        let renewed = try entry(RenewCertificates.kind, output: JSONDecoder().decode(JSONValue.self, from: stored))
        let text = "certificates of 1 master renewed, the first of them expires on 2028-01-08"
        #expect(try achievement(of: [renewed]).text == text)
    }

    @Test("a removed node that is also a load balancer stays in the inventory")
    func removalOfBalancer() throws {
        let name = try #require(HostName("master1"))
        let host = ClusterModel.Host(
            name: name,
            role: .master,
            otherRoles: [.loadBalancer],
            ssh: SSHSettings(address: "10.0.1.1")
        )
        let cluster = Cluster(id: Cluster.sample().id, hosts: [host])
        let removed = try achievement(of: [entry(ForgetNode.kind, ["host": .string("master1")])], in: cluster)
        #expect(removed.next == "remove it from the inventory's masters and workers, but keep it as a load balancer")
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
            (nil, "saved"), (CompareKeyspace.kind, "saved, and nothing else was changed"), (CordonNode.kind, nil),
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
