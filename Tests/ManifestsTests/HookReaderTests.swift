import ClusterModel
import Foundation
import Manifests
import Testing

@Suite("hooks of an inventory")
struct HookReaderTests {
    private static let head = """
        format: 1
        cluster: { id: lab }
        ssh: { identityFile: /k/a }
        masters: [{ name: m1, address: 10.0.0.1 }]
        workers: [{ name: w1, address: 10.0.0.2, labels: { disk: ceph } }, { name: w2, address: 10.0.0.3 }]

        """

    private func load(_ rest: String) throws(InvalidManifest) -> Inventory {
        try InventoryLoader.load(Array((Self.head + rest).utf8), path: "/srv/ops/lab.yaml", context: .sample)
    }

    @Test("selector and labels pick the hosts, and what is not written has its default")
    func read() throws {
        let commands = "waitFor: { run: a }, after: { run: 'b ${x}', on: controller, timeout: 9s }"
        let inventory = try load("hooks: [{ name: rook, hosts: all, labels: { disk: ceph }, \(commands) }]")
        var expected = HostHook(name: "rook", hosts: [try #require(HostName("w1"))])
        expected.waitFor = HostHook.Command(run: "a", on: .host, timeout: .minutes(30))
        expected.after = HostHook.Command(run: "b ${x}", on: .controller, timeout: .seconds(9))
        #expect(inventory.cluster.hooks == [expected] && inventory.warnings.isEmpty)
        #expect(try load("hooks: []").cluster.hooks == nil)
    }

    @Test(
        "a mistake is named with its place",
        arguments: [
            ("{ name: a, hosts: wrokers, before: { run: x } }", "did you mean 'workers'?"),
            ("{ name: a, hosts: controller, before: { run: x } }", "write 'on: controller'"),
            ("{ name: a, before: { run: x } }", "key 'hosts' is missing"),
            ("{ name: a, hosts: all }", "has no command"),
            ("{ name: a, hosts: all, duties: [pod], before: { run: x } }", "did you mean 'pods'?"),
            ("{ name: a, hosts: all, duties: [], before: { run: x } }", "names no duty"),
            ("{ name: a, hosts: all, before: x }", "expects a mapping"),
            ("{ name: a, hosts: all, before: { run: x, on: w1 } }", "one of host, controller"),
            ("{ name: a, hosts: all, before: { run: x, timeout: 0s } }", "out of range"),
            ("{ name: a, hosts: all, after: { run: x } }, { name: a, hosts: all, after: { run: y } }", "appears twice"),
        ]
    )
    func mistakes(hooks: String, words: String) {
        let said = #expect(throws: InvalidManifest.self) { try load("hooks: [\(hooks)]") }?.description ?? ""
        #expect(said.contains(words) && said.contains("lab.yaml:6:"), "\(said)")
    }

    @Test("a hook that can never run gives a warning", arguments: ["labels: { disk: none }", "duties: [api]"])
    func neverRuns(narrowing: String) throws {
        let inventory = try load("hooks: [{ name: a, hosts: workers, \(narrowing), before: { run: x } }]")
        #expect(inventory.warnings.count { $0.message.contains("never runs") } == 1)
    }

    @Test("the inventory of a backup has the commands unchanged, also where they name a key file")
    func portable() throws {
        let hooks = "hooks:\n- name: a\n  hosts: all\n  before:\n    run: |\n      ssh -i /k/a lb 'knownHosts: x'\n"
        let moved = PortableInventory(Array((Self.head + hooks).utf8), of: try load(hooks), context: .sample)
        let text = try #require(moved).text
        #expect(text.hasSuffix(hooks) && text.contains("knownHosts: known_hosts, identityFile: keys/1-a"))
    }

    @Test("the examples of the manual are valid")
    func manual() throws {
        let page = URL(filePath: #filePath).appending(path: "../../../Docs/Hooks.md").standardized
        let blocks = try String(contentsOf: page, encoding: .utf8).matches(of: /(?s)```yaml\n(.*?)```/)
        #expect(blocks.count == 4)
        for block in blocks { #expect(try load(String(block.1)).cluster.hooks?.count == 1) }
    }
}
