import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The upgrade that a rollback finds")
struct LastUpgradeTests {
    /// `minors` has, by run, those of the three masters before it; they have 1.34 now.
    private func found(_ minors: [String: [Int]]) async -> String {
        let trial = EngineTrial(.sample(), registry: .shipped)
        for (index, master) in trial.cluster.hosts(in: .master).enumerated() {
            for run in Array(minors.keys) + ["none"] {
                let manifest = minors[run].map { "kube-apiserver other r/a:v1.\($0[index]).1 r/a:v1.34.1\n" } ?? ""
                trial.hosts[master.name.text].answers[RememberedNode(before: run, trial.cluster.paths).command] =
                    CommandResult(
                        text:
                            "[runs]\n\(minors.keys.sorted().asText)[packages]\n[files]\n[manifests]\n\(manifest)[end]\n"
                    )
            }
        }
        let facts = FactCache(cluster: trial.cluster, connections: trial.hosts, parallel: 1).reader(of: trial.cluster)
        do { return try await LastUpgrade.run(without: [], facts) } catch { return "\(error)" }
    }

    @Test("is the run that started the last one, and never an earlier upgrade")
    func last() async {
        #expect(await found(["a": [32, 32, 32], "b": [33, 33, 33]]) == "b")
        #expect(await found(["a": [33, 33, 33], "b": [34, 33, 33]]) == "a")
        #expect(
            await found(["a": [32, 32, 32], "b": [34, 33, 33]]).contains("the masters have no record of its start")
        )
        #expect(await found(["a": [33, 33, 33], "b": [34, 34, 34]]).contains("has changed no control plane"))
        #expect(await found([:]).contains("has a record of an upgrade"))
    }
}
