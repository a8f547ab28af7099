import ClusterModel
import Foundation
import Journal
import RunEngine
import SystemPackage
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("The journals of old backups")
final class OldBackupRunsTests {
    private let root = FileManager.default.temporaryDirectory.appending(path: "rollbook-old-\(UUID().uuidString)")
    private let state: StateDirectory
    private let cluster: Cluster
    private var count: Int64 = 0

    init() throws {
        state = try StateDirectory.prepare(at: FilePath(root.path))
        var policy = BackupPolicy()
        policy.keepRuns = 2
        cluster = Cluster(id: Cluster.sample().id, backup: policy, hosts: Cluster.sample().hosts)
    }

    deinit { try? FileManager.default.removeItem(at: root) }

    @discardableResult
    private func run(
        _ runbook: String = "nightly-backup",
        _ result: RunEnd.Result? = .done,
        on other: ClusterID? = nil,
        planOf: String? = nil
    ) throws -> RunID {
        count += 1
        let code: ExitCode = result == .held || result == .partial ? .stepFailed : .done
        let plan = try LocalBackupsTests.plan(of: planOf ?? runbook)
        return try state.record(count * 3600, runbook, other ?? cluster.id, result, code, plan: plan)
    }

    private func remove() throws {
        let backups = LocalBackups(state: root.path, cluster: cluster, time: TestTime())
        try OldBackupRuns(state: state, backups: backups, runbook: "nightly-backup").remove()
    }

    @Test("only old runs go that did nothing but a backup of this cluster, and are no witness of other work")
    func removed() throws {
        var kept: [RunID] = []
        try run()
        try run("nightly-backup", .partial)
        try run("nightly-backup", .held)
        try run("nightly-backup", nil)
        kept.append(try run(planOf: "host-maintenance"))
        kept.append(try run(on: ClusterID("another")))
        try run()
        kept.append(try run("rolling-upgrade"))
        kept.append(try run())
        try run()
        kept += [try run(), try run()]
        try remove()
        #expect(try state.runs() == kept)
        #expect(try FileManager.default.contentsOfDirectory(atPath: root.path + "/runs").count == kept.count)
    }

    @Test("a backup that also changes the cluster from the admin machine keeps its journal")
    func changesCluster() throws {
        let plan = String(decoding: try LocalBackupsTests.plan(of: "nightly-backup"), as: UTF8.self)
        let changing = plan.replacing("\"backup.retain\"", with: "\"dns.spread\"")
        try #require(changing != plan)
        let first = try state.record(0, "nightly-backup", cluster.id, .done, plan: Array(changing.utf8))
        try #require(RunOutline(state.folder(of: first))?.plan != nil)
        for _ in 0..<2 { try run() }
        try remove()
        #expect(try state.runs().first == first)
    }

    @Test("a damaged run stays, and does not count as over")
    func damaged() throws {
        let first = try run()
        let path = state.folder(of: first).journal.string
        let whole = try String(contentsOfFile: path, encoding: .utf8)
        let damaged = whole.replacing("\"done\"", with: "\"partial\"")
        try damaged.write(toFile: path, atomically: false, encoding: .utf8)
        for _ in 0..<3 { try run() }
        try remove()
        #expect(try state.runs().count == 3 && state.runs().first == first)
        #expect(try state.outlines(of: cluster.id).map(\.isOver) == [false, true, true])
    }

    @Test("what an interrupted removal has left goes with the next one")
    func interrupted() throws {
        let left = "\(root.path)/runs/.trash-\(cluster.id)"
        try FileManager.default.createDirectory(
            atPath: left + "/half",
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        for _ in 0..<3 { try run() }
        try remove()
        #expect(try state.runs().count == 2 && !FileManager.default.fileExists(atPath: left))
    }
}
