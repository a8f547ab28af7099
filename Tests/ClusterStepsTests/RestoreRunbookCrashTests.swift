import ClusterModel
import Foundation
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// What must be true of a restore of etcd besides that it ends the same (`ShippedRunbookCrashTests`): at every seventh point, or
/// at all of them with `ROLLBOOK_CRASH_DEPTH2=all`.
@Suite("Crashes while etcd is restored")
struct RestoreRunbookCrashTests {
    private static let runbook = ShippedRunbookCase(runbook: "etcd-restore", masters: 3)
    private static let masters = ["master1", "master2", "master3"]

    @Test("undisturbed, all members run on the restored data, their old is aside, and clients are let in again")
    func restored() async throws {
        let whole = try await Self.runbook.prepared().whole
        let lines = whole.endState.filter { !$0.contains("/") }
        #expect(
            lines.filter { $0.hasPrefix("master") || $0.hasPrefix("etcd") || $0.hasPrefix("lb1: master") }
                == Self.masters.flatMap { ["\($0): kubelet=begun again", "\($0): pods=running"] }
                + Self.masters.map { "\($0): etcd runs, voter, 1 aside" }
                + Self.masters.map { "\($0): restored" }
                + ["etcd: 3 members"]
                + Self.masters.map { "lb1: \($0) serves" }
        )
        #expect(lines.filter { $0.hasPrefix("incident") } == [])
    }

    @Test("a controller that has lost its room for the members' data since the plan stops nothing")
    func noRoom() async throws {
        let cluster = ShippedWorld.cluster(masters: 3)
        let world = try Self.runbook.world(cluster, on: try await Self.runbook.lastNight(cluster))
        defer { world.close() }
        let (plan, before) = (try await Self.runbook.plan(in: world), try world.endState())
        var services = try world.services()
        services.add(try CannedRestore(of: cluster.id, "noRoom") as any RestoreOutlook)
        let ending = try await world.trial.execute(plan, on: try world.trial.foldJournal(for: plan), services: services)
        #expect(ending.problems.map(\.event) == ["no room for 3 members"])
        #expect(try world.endState() == before)
    }

    @Test("a backup with another CA is refused by the run too, whatever its plan has seen")
    func otherAuthority() async throws {
        let cluster = ShippedWorld.cluster(masters: 3)
        let world = try Self.runbook.world(cluster, on: try await Self.runbook.lastNight(cluster))
        defer { world.close() }
        let (plan, before) = (try await Self.runbook.plan(in: world), try world.endState())
        var services = try world.services()
        services.add(try CannedRestore(of: cluster.id, "otherCA") as any RestoreOutlook)
        let ending = try await world.trial.execute(plan, on: try world.trial.foldJournal(for: plan), services: services)
        #expect(ending.problems.map(\.code) == [.integrity] && "\(ending.problems)".contains("its CA has"))
        #expect(try world.endState() == before)
    }

    @Test("a worker that is away does not keep etcd from being restored; its kubelet is told of at the end")
    func workerAway() async throws {
        let cluster = ShippedWorld.cluster(masters: 3, workers: 2)
        let world = try Self.runbook.world(cluster, on: try await Self.runbook.lastNight(cluster))
        defer { world.close() }
        world.trial.hosts["worker2"].isUp = false
        let plan = try await Self.runbook.plan(in: world)
        #expect(plan.obstacles == [])
        let ending = try await world.trial.execute(
            plan,
            on: try world.trial.foldJournal(for: plan),
            services: try world.services()
        )
        #expect(ending.exitCode == .partial, "\(ending.problems)")
        #expect(ending.problems.contains { "\($0)".contains("worker2") }, "\(ending.problems)")
        let lines = try world.endState()
        #expect(lines.filter { $0.hasSuffix(": restored") }.count == 3)
        #expect(
            lines.filter { $0.hasSuffix("kubelet=begun again") }
                == (Self.masters + ["worker1"]).map { "\($0): kubelet=begun again" }
        )
    }

    @Test("with a host gone for good the others are restored without asking it, and it comes back by its replacement")
    func hostGone() async throws {
        let cluster = ShippedWorld.cluster(masters: 3)
        let world = try Self.runbook.world(cluster, on: try await Self.runbook.lastNight(cluster))
        defer { world.close() }
        world.lose("master3")
        func run(_ plan: Plan) async throws -> Executor.Ending {
            #expect(plan.obstacles == [])
            let journal = try world.trial.foldJournal(for: plan)
            return try await world.trial.execute(plan, on: journal, services: try world.services())
        }
        let unsaid = try await Self.runbook.plan(in: world, without: ["master3"]).obstacles
        let next = "--confirm sample --powered-off master3"
        #expect(unsaid.map(\.code) == [.refused] && "\(unsaid)".contains(next), "\(unsaid)")

        let off = ["poweredOff": "master3"]
        let plan = try await Self.runbook.plan(in: world, without: ["master3"], with: off)
        let ending = try await run(plan)
        #expect(ending.exitCode == .done, "\(ending.problems)")
        #expect(!world.trial.hosts.calls.contains { $0.host.text == "master3" })
        var lines = try world.endState()
        #expect(lines.filter { $0.hasSuffix(": restored") } == ["master1: restored", "master2: restored"])
        #expect(lines.contains("etcd: 2 members") && lines.contains("lb1: master3 is away, and its note is left"))

        world.trial.hosts["master3"].isUp = true
        world.etcd.change { $0.sites[2].isLost = false }
        let replacement = ShippedRunbookCase(runbook: "etcd-member-replace", masters: 3)
        let back = try await run(
            try await replacement.plan(in: world, with: ["member": "master3", "reason": "dead"])
        )
        #expect(back.exitCode == .done, "\(back.problems)")
        lines = try world.endState()
        #expect(lines.contains("master3: etcd runs, voter, 1 aside") && lines.contains("etcd: 3 members"), "\(lines)")
        #expect(lines.filter { $0.hasPrefix("incident") } == [])
    }

    @Test("abandoned at any record, all run on the same data, old or restored, never both; and clients are let in")
    func abandoned() async throws {
        let (matrix, whole) = try await Self.runbook.prepared()
        let points = (0..<whole.records).sampled(8)
        let report = await matrix.check(points) { after -> String? in
            let blow = CrashMatrix.Blow.record(after, after % 2 == 0 ? .hostsGoOn : .nothingArrives)
            let once = try await matrix.isAbandoned(after: blow, dying: [])
            if let failure = once.failure ?? Self.fault(in: once.endState) { return failure }
            let seconds: [CrashMatrix.Blow] = [.record(1, .hostsGoOn), .after(call: 0), .record(2, .nothingArrives)]
            let second = seconds[after % seconds.count]
            let twice = try await matrix.isAbandoned(after: blow, dying: [second])
            // Masters work side by side, so it is chance which had parked its pods: started again or never stopped, they run.
            let ends = [once, twice].map { $0.endState.filter { !$0.hasSuffix("pods=running") } }
            return (twice.failure ?? (ends[0] == ends[1] ? nil : "\(ends[0].difference(from: ends[1]))")).map {
                "dying \(second): \($0)"
            }
        }
        #expect(report.failures.isEmpty, "\(report.summary)")
        #expect(report.cases >= 3)
    }

    /// What is wrong with a cluster whose restore was abandoned, or nil.
    private static func fault(in endState: [String]) -> String? {
        let wrong = endState.filter { line in
            line.hasPrefix("incident") || line.contains("etcd parked") || line.contains("etcd down")
                || line.contains("pods=parked") || line.contains("twice") || line.hasSuffix("is away")
                || line.contains("is left")
        }
        guard wrong.isEmpty else { return "left as: \(wrong)" }
        let restored = masters.filter { endState.contains("\($0): restored") }.count
        return restored == 0 || restored == masters.count ? nil : "\(restored) of \(masters.count) have restored data"
    }
}
