import ClusterModel
import Manifests
import Testing

@Suite("Whom a broken inventory still names")
struct SalvageTests {
    private static let notify = "notify:\n  commands:\n    - command: [/bin/page]\n  metricsFile: /m/runs.prom\n"

    @Test(
        "an error elsewhere does not hide the cluster's id or the notifications",
        arguments: ["masters: [{ name: m1\n", "masters:\n\t- name: m1\n", "mastres: []\n", "<<<<<<< HEAD\n"]
    )
    func elsewhere(damage: String) {
        let text = "format: 1\ncluster: { id: prod }\n" + damage + Self.notify
        let found = InventoryLoader.salvage(Array(text.utf8), path: "/i.yaml", context: .sample)
        #expect(found.cluster?.text == "prod" && found.notify.metricsFile == "/m/runs.prom")
        #expect(found.notify.commands.map(\.words) == [["/bin/page"]])
    }

    @Test("a file that is no inventory names nothing")
    func nothing() {
        let found = InventoryLoader.salvage([0, 255, 10], path: "/i.yaml", context: .sample)
        #expect(found.cluster == nil && found.notify == NotifyPolicy())
    }
}
