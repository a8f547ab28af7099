import ClusterModel
import Foundation
import RunEngine
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("What the recorded plans of shipped runbooks look like")
struct ShippedPlanViewTests {
    private static let tests = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()

    private func recorded(_ runbook: String) throws -> JSONValue {
        let file = Self.tests.appending(path: "ClusterStepsTests/Fixtures/plans/\(runbook)-lab.json")
        return try JSONDecoder().decode(JSONValue.self, from: Data(contentsOf: file))
    }

    private func lines(_ plan: JSONValue) throws -> [Substring] {
        PlanView(plan: try plan.decode(Plan.self), id: "sha256:…", detail: .usual).text
            .split(separator: "\n", omittingEmptySubsequences: false)
    }

    /// The plan with so many workers, all of which do what worker2 does.
    private func grown(_ value: JSONValue, to count: Int) throws -> JSONValue {
        switch value {
        case .object(let members): return .object(try members.mapValues { try grown($0, to: count) })
        case .array(let items):
            return .array(
                try items.flatMap { item -> [JSONValue] in
                    guard [item, item["name"], item["host"]].contains(.string("worker2")) else {
                        return [try grown(item, to: count)]
                    }
                    let text = String(decoding: try JSONEncoder().encode(item), as: UTF8.self)
                    return try (2...count).map {
                        try JSONDecoder().decode(
                            JSONValue.self,
                            from: Data(text.replacingOccurrences(of: "worker2", with: "worker\($0)").utf8)
                        )
                    }
                }
            )
        default: return value
        }
    }

    @Test("they read as reviewed", arguments: ["rolling-upgrade", "etcd-restore", "host-maintenance", "node-remove"])
    func reviewed(runbook: String) throws {
        let golden = GoldenFile(Self.tests.appending(path: "RollbookCLITests/Fixtures/plan-\(runbook).txt"))
        let difference = try golden.difference(
            from: Array((try lines(recorded(runbook)).joined(separator: "\n") + "\n").utf8)
        )
        #expect(difference == nil)
    }

    @Test("an upgrade of five nodes has at most 60 lines, and one of 500 no more")
    func length() throws {
        let small = try recorded("rolling-upgrade")
        let large = try lines(try grown(small, to: 497))
        #expect(large.contains { $0.contains("497 hosts from worker1 to worker497") })
        #expect(try lines(small).count <= 60 && large.count <= lines(small).count)
    }

    @Test("of many hosts, every step of a kind is told, and only further ways to do one step are counted")
    func manySteps() async throws {
        let trial = EngineTrial(.sample(masters: 1, workers: 9, loadBalancers: 0))
        for number in 1...9 { trial.hosts["worker\(number)"].values = ["x5": "old\(number)"] }
        let plan = try await trial.plan(.toy([.toy(on: "workers", (1...5).map { .set("x\($0)", "new") })]))
        let text = PlanView(plan: plan, id: "sha256:…", detail: .usual).text
        #expect((1...5).allSatisfy { text.contains("set x\($0)") }, "\(text)")
        #expect(text.contains("toy.set has other changes on 6 more hosts"), "\(text)")
    }
}
