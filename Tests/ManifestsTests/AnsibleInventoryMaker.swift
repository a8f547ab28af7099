import TestSupport
/// Makes inventories as people write them, and as nobody would: all forms, ranges, folders of variables, values of every sort.
struct AnsibleInventoryMaker {
    private var random: SplitMix64
    private static let groups = ["masters", "workers", "zone_b", "kube-node", "Zone", "etcd", "x10", "x9"]
    private static let names = ["ansible_user", "ansible_port", "ip", "a", "b", "c_d"]
    private static let patterns = [
        "m1", "m2", "m[1:3]", "n[01:05:2]", "db[a:c].shop", "h1:2222", "m1:23", "10.0.0.[1:2]", "w-1.example",
        "r[1:2]-[a:b]",
        "[2001:db8::1]:24", "Up_1", "k[3:1]", "q[x:B]",
    ]
    private static let plain = [
        "ops", "22", "010", "0640", "1.5", "1.", ".5", "1e3", "1.5e+3", "True", "true", "yes", "No", "None", "null",
        "~", "0x1f",
        "1_000", "v1.2.3", "10.0.0.1", "-5", "+3", "09", "1:30", "2026-11-20", "~/.ssh/id", "on", "0", "-0", "00",
        "0b11", "0o17",
    ]

    init(seed: UInt64) { random = SplitMix64(seed: seed) }

    private mutating func one<Item>(of items: [Item]) -> Item { items[Int.random(in: 0..<items.count, using: &random)] }
    private mutating func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
    private mutating func some<Item>(of items: [Item], _ percent: Int) -> [Item] {
        items.filter { _ in Int.random(in: 0..<100, using: &random) < percent }
    }

    /// The files by their paths; the inventory is the first in `main`.
    mutating func next() -> (main: String, files: [String: String]) {
        let groups = some(of: Self.groups, 50) + ["m"]
        let main = one(of: ["hosts", "hosts.ini", "hosts.yml", "inventory.yaml", "hosts.json"])
        let isINI = main == "hosts.ini" || main == "hosts" && chance(60)
        var files = [main: isINI ? ini(groups) : main.hasSuffix("json") ? json(groups) : yaml(groups)]
        for owner in some(of: groups + ["all", "ungrouped"], 25) { addFiles("group_vars/" + owner, &files) }
        for owner in some(of: ["m1", "m2", "n03", "Up_1"], 25) { addFiles("host_vars/" + owner, &files) }
        return (main, files)
    }

    private mutating func ini(_ groups: [String]) -> String {
        let inline = [
            "'a b'", "\"[1, 2]\"", "a#b", "\"a # b\"", "'\"5\"'", "a\\ b", "\"{'k': 1}\"", "1,2", "'(1,)'", "''", "a=b",
            "CORP\\\\x",
        ]
        let whole = [
            "a b", "a # b", "5 # five", "\"x\" # y", "[1, 'two', None]", "{'k': [1.5, True]}", "1, 2", "'it''s'",
            "'a\\tb'",
            "\"a\\qb\"", "r'a\\n'", "(3)", "()", "[1", "u'x'", "1 2", "-  5", "1__0", "CORP\\svc", "[a, b]", "1.0e3",
            "{1: 2}", "'a' 'b'",
        ]
        var text = ""
        func comment() -> String { ["", "", "", "# c\n", "; c\n", "\n"][text.utf8.count % 6] }
        for _ in 0..<Int.random(in: 0...2, using: &random) { text += one(of: Self.patterns) + "\n" }
        for (index, group) in groups.enumerated() {
            text += comment() + "[\(group)]" + (chance(20) ? " # hosts" : "") + "\n"
            for _ in 0..<Int.random(in: 0...3, using: &random) {
                text += one(of: Self.patterns)
                for name in some(of: Self.names, 25) {
                    text += " \(name)=" + (chance(60) ? one(of: Self.plain) : one(of: inline))
                }
                text += chance(10) ? "\t # last\n" : "\n"
            }
            let inner = some(of: Array(groups[(index + 1)...]), 30)
            if !inner.isEmpty { text += "[\(group):children]\n" + inner.joined(separator: " # x\n") + "\n" }
        }
        for group in some(of: groups + ["all", "ungrouped"], 40) {
            text += comment() + "[\(group):vars]\n"
            for name in some(of: Self.names, 50) {
                text += name + one(of: ["=", " = "]) + (chance(50) ? one(of: Self.plain) : one(of: whole)) + "\n"
            }
            if chance(25) { text += "ansible_group_priority=\(Int.random(in: 1...12, using: &random))\n" }
        }
        if chance(4) {
            text += one(of: ["[open\n", "[x:odd]\n", "[lost:children]\nnobody\n", "[masters]\na 'b\n", "[m]\nz[1:\n"])
        }
        return text
    }

    private mutating func variables(_ depth: Int) -> String {
        let more = [
            "\"a b\"", "'22'", "[1, two]", "{k: 1, l: [yes]}", "\"a\\tb\"", "", "!unsafe x", "a b # c", "'it''s'",
        ]
        let indent = String(repeating: " ", count: depth)
        return some(of: Self.names, 45).map { name in
            "\(indent)\(name): " + (chance(60) ? one(of: Self.plain) : one(of: more)) + "\n"
        }.joined()
    }

    private mutating func yaml(_ groups: [String]) -> String {
        var text = chance(30) ? "---\n" : ""
        for (index, group) in (["all"] + groups).enumerated() {
            guard index < 2 || chance(70) else { continue }
            text += "\(group):\n"
            let hosts = Array(Set(some(of: Self.patterns, 20))).sorted()
            if !hosts.isEmpty {
                text += "  hosts:\n"
                for host in hosts { text += "    \"\(host)\":\n" + (chance(50) ? variables(6) : "") }
            }
            let inner = some(of: Array(groups[min(index, groups.count)...]), 35)
            if !inner.isEmpty { text += "  children:\n" + inner.map { "    \($0):\n" }.joined() }
            let own = variables(4)
            if !own.isEmpty {
                text +=
                    "  vars:\n" + own
                    + (chance(20) ? "    ansible_group_priority: \(Int.random(in: 1...12, using: &random))\n" : "")
            }
        }
        return text
    }

    private mutating func json(_ groups: [String]) -> String {
        func variables() -> String {
            "{"
                + some(of: Self.names, 40).map {
                    "\"\($0)\": " + one(of: ["1", "\"x\"", "true", "null", "[1, \"a\"]", "{\"k\": 2.5}", "\"22\""])
                }
                .joined(separator: ", ") + "}"
        }
        let parts = groups.map { group in
            let hosts = Array(Set(some(of: Self.patterns, 20))).sorted()
            return "\"\(group)\": {\"hosts\": {" + hosts.map { "\"\($0)\": " + variables() }.joined(separator: ", ")
                + "}, \"vars\": " + variables() + "}"
        }
        return "{" + parts.joined(separator: ",\n") + "}\n"
    }

    private mutating func addFiles(_ path: String, _ files: inout [String: String]) {
        func text() -> String {
            let own = variables(0)
            return own.isEmpty ? "---\n" : own
        }
        if chance(60) { files[path + one(of: ["", ".yml", ".yaml"])] = text() }
        if chance(20) { files[path + ".json"] = "{\"a\": \"json\", \"b\": [1, true]}" }
        if chance(10) { files[path + ".txt"] = "a: not read\n" }
        guard files[path] == nil, chance(35) else { return }
        for name in some(
            of: [
                "/b.yml", "/a", "/Z.yaml", "/.hidden.yml", "/old.yml~", "/c.txt", "/sub/d.yml", "/sub.d/e.yml",
                "/j.json",
            ],
            45
        ) {
            files[path + name] = name == "/j.json" ? "{\"c_d\": 3}" : text()
        }
    }
}
