import ClusterModel
import Foundation
import Manifests
import RunEngine
import ShippedRunbooks
import TestSupport
import Testing

@testable import ClusterSteps

/// The size comes from the environment (ROLLBOOK_HOSTS), and times are printed and never asserted.
@Suite("Shipped plans for many hosts that answer", .serialized)
struct LargeShippedPlanTests {
    private static let workers = ProcessInfo.processInfo.environment["ROLLBOOK_HOSTS"].flatMap { Int($0) } ?? 30

    private func size(of name: String, workers: Int) async throws -> Int {
        let scene = PlanScene(runbook: name, cluster: .sample(masters: 3, workers: workers, loadBalancers: 2))
        var trial = EngineTrial(scene.cluster, registry: .shipped)
        trial.library = ShippedRunbookCase.library
        scene.set(trial)
        let text = try #require(ShippedRunbooks.all[name])
        let runbook = try RunbookLoader.load(text, path: "\(name).yaml", catalogue: StepRegistry.shipped)
        var views = StepServices()
        views.add(CannedOutlook() as any BackupOutlook)
        views.add(trial.time as any TimeSource)
        let began = ContinuousClock.now
        let plan = try await trial.plan(runbook, inputs: scene.inputs, views: views)
        print("plan \(name) for \(workers) workers: \(ContinuousClock.now - began)")
        #expect(plan.obstacles == [])
        return try plan.bytes().count
    }

    @Test("a plan grows no faster than the number of hosts", arguments: ["preflight", "rolling-upgrade"])
    func linear(runbook: String) async throws {
        let small = try await size(of: runbook, workers: Self.workers / 10)
        let large = try await size(of: runbook, workers: Self.workers)
        #expect(large > small && large < 11 * small)
    }
}
