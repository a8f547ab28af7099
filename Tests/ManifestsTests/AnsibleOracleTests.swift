import TestSupport
import ClusterModel
import Foundation
import Testing

@testable import Manifests

/// What an inventory holds: every host's variables, and the hosts of every group.
struct AnsibleAnswer: Codable, Equatable {
    var hosts: [String: [String: AnsibleValue]] = [:]
    var groups: [String: [String]] = [:]
}

/// One inventory with what `ansible-inventory` says of it; nil when it refuses it.
struct AnsibleRecord: Codable {
    let main: String
    let files: [String: String]
    let answer: AnsibleAnswer?

    /// What this program makes of it.
    func own() throws -> AnsibleAnswer {
        var inventory = try AnsibleInventory(Array((files[main] ?? "").utf8), from: main)
        let places = AnsibleVariableFiles(beside: main) { folder in
            let path = folder.hasPrefix("./") ? String(folder.dropFirst(2)) : folder
            let inside = files.keys.filter { $0.hasPrefix(path + "/") }.map { $0.dropFirst(path.count + 1) }
            return inside.isEmpty ? nil : Array(Set(inside.map { String($0.prefix { $0 != "/" }) }))
        }
        try places.add(to: &inventory) { path in Array((files[String(path.dropFirst(2))] ?? "").utf8) }
        let variables = try AnsibleVariables(inventory, from: main)
        var answer = AnsibleAnswer()
        for host in inventory.hosts {
            answer.hosts[host.name] = variables.variables(of: host).mapValues(\.sorted)
            for group in variables.groups(of: host.name) { answer.groups[group, default: []].append(host.name) }
        }
        answer.groups = answer.groups.mapValues { $0.sorted() }
        return answer
    }
}

@Suite("Ansible's own answers")
struct AnsibleOracleTests {
    private static let fixture = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "Fixtures/ansible/recorded.jsonl")
    private static let program = ProcessInfo.processInfo.environment["ROLLBOOK_ANSIBLE"]

    private static func compare(_ record: AnsibleRecord) {
        let own = try? record.own()
        let files = "\(record.files)"
        guard let wanted = record.answer else {
            #expect(own == nil, "import error: Ansible refuses \(files)")
            return
        }
        guard let own else {
            do { _ = try record.own() } catch { Issue.record("import error: \(error): \(files)") }
            return
        }
        for host in Set(own.hosts.keys).union(wanted.hosts.keys).sorted() where own.hosts[host] != wanted.hosts[host] {
            let (left, right) = (own.hosts[host] ?? [:], wanted.hosts[host] ?? [:])
            let names = Set(left.keys).union(right.keys).sorted().filter { left[$0] != right[$0] }
            let told = names.map {
                "\($0): \(left[$0].map { "\($0)" } ?? "-"), Ansible: \(right[$0].map { "\($0)" } ?? "-")"
            }
            Issue.record("import error: \(host): \(told.joined(separator: "; ")) in \(files)")
            return
        }
        #expect(own.groups == wanted.groups, "import error in groups: \(files)")
    }

    @Test("recorded inventories have the values that Ansible gives them")
    func recorded() throws {
        let lines = try String(contentsOf: Self.fixture, encoding: .utf8).split(separator: "\n")
        #expect(lines.count >= 40)
        for line in lines { Self.compare(try JSONDecoder().decode(AnsibleRecord.self, from: Data(line.utf8))) }
    }

    /// With ROLLBOOK_ANSIBLE=…/bin/ansible-inventory; ROLLBOOK_RECORD=1 also writes the first 40 to the fixture.
    @Test("random inventories have the values that Ansible gives them", .enabled(if: program != nil))
    func live() async throws {
        let program = try #require(Self.program)
        let seed = ProcessInfo.processInfo.environment["ROLLBOOK_SEED"].flatMap { UInt64($0) } ?? 1
        var maker = AnsibleInventoryMaker(seed: seed)
        var records: [AnsibleRecord] = []
        for _ in 0..<300 {
            let (main, files) = maker.next()
            let record = AnsibleRecord(main: main, files: files, answer: try await Self.ask(program, main, files))
            Self.compare(record)
            records.append(record)
        }
        #expect(records.count { $0.answer == nil } < 100)
        guard FixtureFolder.isRecording else { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let lines = try records.prefix(40).map { String(decoding: try encoder.encode($0), as: UTF8.self) + "\n" }
        try Data(lines.joined().utf8).write(to: Self.fixture)
    }

    private static func ask(_ program: String, _ main: String, _ files: [String: String]) async throws -> AnsibleAnswer?
    {
        let folder = FileManager.default.temporaryDirectory.appending(path: "rollbook-ansible-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        for (path, text) in files {
            let file = folder.appending(path: path)
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try Data(text.utf8).write(to: file)
        }
        let environment = ProcessInfo.processInfo.environment.merging([
            "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "True", "ANSIBLE_LOCALHOST_WARNING": "False",
            "LC_ALL": "C.UTF-8",
        ]) { $1 }
        let ansible = try await FinishedProgram.run(
            [program, "-i", folder.appending(path: main).path, "--list"],
            environment: environment,
            in: FileManager.default.temporaryDirectory.path
        )
        guard ansible.exitCode == 0 else { return nil }
        return try AnsibleAnswer(list: JSONDecoder().decode([String: AnsibleValue].self, from: Data(ansible.output)))
    }
}

extension AnsibleAnswer {
    /// Reads what `ansible-inventory --list` prints.
    fileprivate init(list: [String: AnsibleValue]) {
        func names(_ value: AnsibleValue?) -> [String] {
            guard case .list(let items) = value else { return [] }
            return items.compactMap(\.single)
        }
        func hosts(of group: String) -> Set<String> {
            names(list[group]?["children"]).reduce(into: Set(names(list[group]?["hosts"]))) {
                $0.formUnion(hosts(of: $1))
            }
        }
        for entry in list["_meta"]?["hostvars"]?.entries ?? [] {
            self.hosts[entry.key] = Dictionary(
                uniqueKeysWithValues: (entry.value.entries ?? []).map { ($0.key, $0.value) }
            )
        }
        for group in list.keys where group != "_meta" && group != "all" {
            let found = hosts(of: group)
            if !found.isEmpty { groups[group] = found.sorted() }
            // A host without any variable is not in _meta.
            for host in found where self.hosts[host] == nil { self.hosts[host] = [:] }
        }
    }
}

/// As JSON has it; what JSON does not order is sorted.
extension AnsibleValue: Codable {
    private struct Key: CodingKey {
        let stringValue: String
        var intValue: Int? { nil }
        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    /// Reads any JSON.
    public init(from decoder: any Decoder) throws {
        if let object = try? decoder.container(keyedBy: Key.self) {
            self =
                .mapping(
                    try object.allKeys.map {
                        AnsibleEntry(key: $0.stringValue, value: try object.decode(AnsibleValue.self, forKey: $0))
                    }
                ).sorted
            if let unsafe = self["__ansible_unsafe"] { self = unsafe }
            return
        }
        let single = try decoder.singleValueContainer()
        if single.decodeNil() {
            self = .nothing
        } else if let value = try? single.decode(Bool.self) {
            self = .boolean(value)
        } else if let value = try? single.decode(String.self) {
            self = .text(value)
        } else if let value = try? single.decode([AnsibleValue].self) {
            self = .list(value)
        } else if let value = try? single.decode(Int64.self) {
            self = .integer(value)
        } else {
            self = .number(try single.decode(Double.self))
        }
    }

    /// Writes any value; what is encrypted is null.
    public func encode(to encoder: any Encoder) throws {
        if case .mapping(let entries) = self {
            var object = encoder.container(keyedBy: Key.self)
            for entry in entries { try object.encode(entry.value, forKey: Key(stringValue: entry.key)) }
            return
        }
        var single = encoder.singleValueContainer()
        switch self {
        case .text(let value): try single.encode(value)
        case .integer(let value): try single.encode(value)
        case .number(let value): try single.encode(value)
        case .boolean(let value): try single.encode(value)
        case .list(let value): try single.encode(value)
        case .nothing, .mapping, .encrypted: try single.encodeNil()
        }
    }

    /// With the keys of mappings in order, and whole numbers as such: JSON does not tell 1.0 from 1.
    fileprivate var sorted: AnsibleValue {
        switch self {
        case .mapping(let entries):
            .mapping(entries.map { AnsibleEntry(key: $0.key, value: $0.value.sorted) }.sorted { $0.key < $1.key })
        case .list(let items): .list(items.map(\.sorted))
        case .number(let value): Int64(exactly: value).map(AnsibleValue.integer) ?? self
        default: self
        }
    }
}
