import ArgumentParser
import BackupStore
import ClusterModel
import Journal
import RemoteShell
import RunEngine
import SSHTransport

/// `version`: the versions of Rollbook, of its libraries, and of the formats it reads and writes.
struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Show the versions of Rollbook, its libraries and its formats."
    )

    @Option(help: "Output format: text or json.") var format: OutputFormat = .text

    func run() throws {
        let libraries = LinkedLibraries.versions.map { ($0.name, $0.version) } + [("swift", Self.swift)]
        let formats = [
            ("plan", Plan.formatVersion), ("journal", 1), ("backup", Manifest.currentFormat), ("commandFrame", 1),
            ("inventory", 1), ("runbook", 1),
        ]
        let tools = try Surroundings.current().etcdTools
        let missing = OptionalProgram.allCases.filter { !tools.has($0) }
        if format == .json {
            return try JSONAnswer.print(
                .object([
                    "v": .integer(1), "version": .string(Version.number),
                    "commit": Version.commit.map { .string($0) } ?? .null,
                    "libraries": .object(libraries.reduce(into: [:]) { $0[$1.0] = .string($1.1) }),
                    "formats": .object(formats.reduce(into: [:]) { $0[$1.0] = .integer(Int64($1.1)) }),
                    "missingPrograms": .array(missing.map { .string($0.rawValue) }),
                ])
            )
        }
        Terminal.answer(Version.program)
        Terminal.answer("  commit \(Version.commit ?? "unknown: built outside of git")")
        for (name, version) in libraries { Terminal.answer("  \(name) \(version)") }
        Terminal.answer("  formats: " + formats.map { "\($0.0) \($0.1)" }.joined(separator: ", "))
        for program in missing { Terminal.answer("  not installed: \(program.rawValue), for \(program.use)") }
    }

    private static var swift: String {
        #if swift(>=6.4)
        "6.4 or later"
        #elseif swift(>=6.3)
        "6.3"
        #else
        "6.2"
        #endif
    }
}
