import ClusterModel
import Foundation
@testable import ClusterSteps
import RunEngine
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("What runbooks say about themselves")
struct RunbookHelpTests {
    private let trial: RunbookTrial

    init() throws { trial = try RunbookTrial() }

    @Test("every shipped one has its use, its impact and examples that parse, and passes the check")
    func shipped() async throws {
        for runbook in try RunbookSource.shipped() {
            let help = runbook.help
            #expect([help.group, help.useWhen, help.impact, help.rollback].allSatisfy { $0 != nil }, "\(runbook.name)")
            #expect(!help.examples.isEmpty && runbook.inputs.allSatisfy { $0.summary != nil }, "\(runbook.name)")
            #expect(try await RunbookCheck(runbook.name, cluster: nil, trial.surroundings).diagnostics == [])
            let lines = HelpText.text(of: RunbookPage(runbook), isBuiltIn: true).lines.filter {
                !$0.contains("rollbook run \(runbook.name)")
            }
            #expect(lines.allSatisfy { $0.count <= 100 }, "\(runbook.name)")
        }
    }

    @Test("the overview fits one screen and has every command; the list has seven groups within 100 columns")
    func overview() throws {
        let lines = HelpText.overview.split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.count <= 24 && lines.allSatisfy { $0.count <= 80 })
        let named = lines.dropFirst(6).dropLast(2).flatMap {
            $0.dropFirst(10).prefix(21).split { $0 == "," || $0 == " " }
        }
        #expect(
            named.map(String.init).sorted()
                == (try CommandDescription.program()).shownSubcommands.map(\.commandName).sorted()
        )
        let list = HelpText.list(try RunbookSource.shipped(), files: [:]).lines
        #expect(list.count { $0.hasPrefix("  ") } == 34 && list.allSatisfy { $0.count <= 100 })
        #expect(RunbookGroup.all(of: try RunbookSource.shipped()).count == 7)
    }

    @Test(
        "every way to ask for a runbook's help gives it",
        arguments: [
            "run etcd-restore --help", "plan --help etcd-restore", "help etcd-restore", "help run etcd-restore",
            "etcd-restore -h",
        ]
    )
    func asked(line: String) throws {
        let text = try HelpRequest(line.words, try RunbookLine(line.words)).answer() ?? ""
        #expect(text.hasPrefix("etcd-restore: ") && text.contains("OUTAGE") && text.contains("etcd-save-member"))
    }

    private func check(_ body: String, cluster: Cluster? = nil) async throws -> [String] {
        let file = try trial.write("format: 1\nrunbook: mine\nsummary: s\n\(body)\n", to: "mine.yaml")
        return try await RunbookCheck(file, cluster: cluster, trial.surroundings).diagnostics.map {
            "\($0.severity) \($0.location.line): \($0.message)"
        }
    }

    private static func stage(
        on hosts: String = "workers",
        _ step: String = "uses: shell.run, with: { script: date }"
    ) -> String {
        "stages: [{ name: One, on: \"\(hosts)\", steps: [{ \(step) }] }]"
    }

    private static let usesInput = stage("uses: service.ensure, with: { name: \"${inputs.output}\", restart: true }")

    @Test(
        "an author's mistake is found, with its line",
        arguments: [
            (stage(on: "workers."), "error 4: stage 'One': 'workers.' is not a group of hosts"),
            (stage(on: "all:!worker"), "error 4: stage 'One': 'worker' is not a group of hosts"),
            (stage(on: "master1"), "warning 4: stage 'One': 'master1' must be a host of the inventory"),
            (stage("uses: service.ensure, with: { name: cron }"), "set at least one of"),
            (stage("uses: file.put, with: { path: /etc/motd, from: gone.txt }"), "gone.txt: there is no such file"),
            (
                "stages: [{ name: One, include: nightly-bakup }]",
                "error 4: there is no runbook 'nightly-bakup'; did you mean"
            ),
            ("stages: [{ name: One, include: etcd-save-member }]", "needs the input 'host'"),
            ("examples: [--nonsense]\n" + stage(), "error 4: example '--nonsense': --nonsense: mine has no such flag"),
            ("instead: [{ if: it rains, run: gone }]\n" + stage(), "error 4: instead: there is no runbook 'gone'"),
            (
                "inputs: { output: { type: string, default: a } }\n" + usesInput,
                "warning 4: --output has another meaning"
            ),
            (
                "inputs: { output: { type: string, flag: unit } }\n" + usesInput,
                "warning 5: a plan fails unless the input 'output'"
            ),
            (
                "examples: ['']\ninputs: { output: { type: string, flag: unit, required: true } }\n" + usesInput,
                "it lacks --unit UNIT"
            ),
        ]
    )
    func mistakes(body: String, finding: String) async throws {
        let found = try await check(body)
        #expect(!found.isEmpty && found.allSatisfy { $0.contains(finding) }, "\(found)")
    }

    @Test("with an inventory, the names of hosts are checked against it")
    func withInventory() async throws {
        #expect(try await check(Self.stage(on: "master1"), cluster: .sample()) == [])
        #expect(try await check(Self.stage(on: "master9"), cluster: .sample()).first?.hasPrefix("error 4: ") == true)
    }

    @Test(
        "a script that no shell can parse is an error, and one that only bash can parse is a warning",
        arguments: [
            ("if true; then date", ["error"]), (#"echo \"a"#, ["error"]), ("hosts=(a b)", ["warning"]),
            (#"#!/bin/bash\nhosts=(a b)"#, []), (#"#!/usr/bin/python3\nif (a"#, []), ("[[ -e /x ]] || date", []),
            ("if [[ a b ]]; then date; fi", ["error"]), (#"cat <<EOF\n  a\n  EOF\ndate"#, ["error"]),
            (#"cat <<EOF\na\nEOF"#, []),
            ("echo ${host.name}", ["warning"]), ("echo '${host.name}'", []),
        ]
    )
    func scripts(text: String, severities: [String]) async throws {
        let found = try await check(Self.stage(#"uses: shell.run, with: { changes: false, script: "\#(text)" }"#))
        #expect(found.map { String($0.prefix { $0 != ":" }) } == severities.map { "\($0) 4" }, "\(found)")
    }

    @Test("the check runs nothing of a script")
    func notRun() async throws {
        let mark = try trial.write("", to: "mark")
        #expect(try await check(Self.stage("uses: shell.run, with: { changes: false, script: rm \(mark) }")) == [])
        #expect(FileManager.default.fileExists(atPath: mark))
    }
}
