import BackupStore
import ClusterModel
import Foundation
import Journal
import SystemPackage
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("The controller's backups")
struct LocalBackupsTests {
    private static let plans = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .appending(path: "ClusterStepsTests/Fixtures/plans")

    static func plan(of runbook: String) throws -> [UInt8] {
        let folder = runbook == "nightly-backup" ? plans.appending(path: "../older-plans") : plans
        return Array(try Data(contentsOf: folder.appending(path: "\(runbook)-lab.json")))
    }

    @Test("the backup of a restore that can be resumed or abandoned is in use")
    func inUse() throws {
        let root = FileManager.default.temporaryDirectory.appending(path: "rollbook-use-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: root) }
        let state = try StateDirectory.prepare(at: FilePath(root.path))
        let fixture = Self.plans.appending(path: "etcd-restore-lab.json")
        let plan = String(decoding: try Data(contentsOf: fixture), as: UTF8.self)
        let cluster = Cluster.sample()
        let endings: [RunEnd.Result?] = [.done, .held, .abandoned, nil, .partial, .held]
        for (number, result) in endings.enumerated() {
            _ = try state.record(
                Int64(1000 * number),
                "etcd-restore",
                number == 5 ? try #require(ClusterID("another")) : cluster.id,
                result,
                result == .held || result == .partial ? .stepFailed : .done,
                plan: Array(plan.replacing("-9f3a12c4", with: "-0000000\(number)").utf8)
            )
        }
        let local = LocalBackups(state: root.path, cluster: cluster, time: TestTime())
        #expect(try local.inUse().map(\.text).sorted() == [1, 3].map { "20261120T021500Z-0000000\($0)" })
    }

    @Test(
        "the first backup of an upgrade is in use until that run, or a later one after it was abandoned, has finished",
        arguments: [
            ([RunEnd.Result.held], [0]), ([.done], []), ([.abandoned], [0]), ([.abandoned, .held], [0, 1]),
            ([.abandoned, .done], []), ([.done, .abandoned], [1]),
        ]
    )
    func upgrades(endings: [RunEnd.Result], kept: [Int]) throws {
        let root = FileManager.default.temporaryDirectory.appending(path: "rollbook-use-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: root) }
        let state = try StateDirectory.prepare(at: FilePath(root.path))
        let plan = Array(try Data(contentsOf: Self.plans.appending(path: "rolling-upgrade-lab.json")))
        let cluster = Cluster.sample()
        let time = TestTime()
        let runs = try endings.enumerated().map { number, result in
            let code: ExitCode = result == .held ? .stepFailed : .done
            return try state.record(Int64(1000 * number), "rolling-upgrade", cluster.id, result, code, plan: plan)
        }
        let local = LocalBackups(state: root.path, cluster: cluster, time: time)
        if endings.first == .abandoned { #expect(try local.inUse().contains { $0.text == runs[0].text }) }
        time.advance(by: .seconds(8 * 86400))
        #expect(try local.inUse().map(\.text).sorted() == kept.map { runs[$0].text })
    }

    @Test("with hourly backups, those that another run made or used stay for the days of daily", arguments: [nil, 24])
    func recent(hourly: Int?) throws {
        let root = FileManager.default.temporaryDirectory.appending(path: "rollbook-use-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: root) }
        let state = try StateDirectory.prepare(at: FilePath(root.path))
        var policy = BackupPolicy()
        policy.retention.hourly = hourly
        let cluster = Cluster(id: Cluster.sample().id, backup: policy, hosts: Cluster.sample().hosts)
        let runs = try ["nightly-backup", "etcd-restore"].enumerated().map { number, runbook in
            let plan = try Self.plan(of: runbook)
            return try state.record(Int64(1000 * number), runbook, cluster.id, .done, plan: plan)
        }
        let time = TestTime()
        let local = LocalBackups(state: root.path, cluster: cluster, time: time)
        #expect(
            try local.inUse().map(\.text).sorted()
                == (hourly == nil ? [] : [runs[1].text, "20261120T021500Z-9f3a12c4"])
        )
        time.advance(by: .days(8))
        #expect(try local.inUse().isEmpty)
    }
}
