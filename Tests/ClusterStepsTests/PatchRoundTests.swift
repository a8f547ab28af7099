import ClusterModel
import Manifests
import RemoteShell

import ShippedRunbooks
import TestSupport
import Testing

@testable import ClusterSteps
@testable import RunEngine

@Suite("Which hosts a patch round touches")
struct PatchRoundTests {
    @Test("a host is taken out of service only if it has an update or needs a reboot", arguments: [false, true])
    func untouched(needsReboot: Bool) async throws {
        let scene = PlanScene(runbook: "host-maintenance", cluster: .sample())
        var trial = EngineTrial(scene.cluster, registry: .shipped)
        trial.library = ShippedRunbookCase.library
        scene.set(trial)
        for host in scene.cluster.hosts.map(\.name.text) {
            let reasons = needsReboot && host == "lb2" ? "/run/reboot-required exists\n" : ""
            trial.hosts[host].answers[RebootNeed().command] = CommandResult(text: "[reasons]\n\(reasons)[end]\n")
            trial.hosts[host].answers[PendingPatches().command] = CommandResult(
                text: "[packages]\n[security]\nyes\n[actors]\n[end]\n"
            )
        }
        let text = try #require(ShippedRunbooks.all["host-maintenance"])
        let runbook = try RunbookLoader.load(text, path: "host-maintenance.yaml", catalogue: StepRegistry.shipped)
        var views = StepServices()
        views.add(trial.time as any TimeSource)
        let plan = try await trial.plan(runbook, inputs: [:], views: views)
        let touched = plan.steps.filter { !$0.decision.isNothingToDo && $0.host.text != "controller" }
        #expect(Set(touched.map(\.host.text)) == (needsReboot ? ["lb2"] : []))
    }
}
