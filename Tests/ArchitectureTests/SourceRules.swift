import TestSupport
import Foundation
import Testing

@Suite("What sources must not contain")
struct SourceRules {
    /// Tests link all of Foundation, where the cast of a file's size to Int works; in the program it gives nil.
    @Test("a file's attributes come from Stat, with their types")
    func untypedAttributes() {
        for file in SourceTree.sources where file.module != "TestSupport" {
            #expect(!file.code.contains { $0.contains("attributesOfItem") }, "Sources/\(file.path)")
        }
    }

    @Test("below the command line nothing prints or reads arguments, environment or clock")
    func surroundings() {
        let words = ["print(", "CommandLine.", "ProcessInfo", "getenv(", "Date()", "ContinuousClock", "clock_gettime"]
        for file in SourceTree.sources where !["RollbookCLI", "rollbook", "TestSupport"].contains(file.module) {
            for line in file.code {
                for word in words where line.contains(word) {
                    let isCall = word != "print(" || line.contains(#/(^|[^A-Za-z.])print\(/#)
                    #expect(!isCall, "Sources/\(file.path): \(line.trimmingCharacters(in: .whitespaces))")
                }
            }
        }
    }

    @Test("a fact that could not be read is never turned into nil")
    func swallowedFacts() {
        for file in SourceTree.sources where file.module == "ClusterSteps" {
            for line in file.code where line.contains("try? await") && line.contains(#/[ .]read[(]/#) {
                Issue.record("Sources/\(file.path): use `look(at:on:)`: \(line.trimmingCharacters(in: .whitespaces))")
            }
        }
    }

    /// In Swift 6.3.1 it reads past a buffer when some 1,360 files are open, as they are while tests run side by side.
    ///
    /// See https://github.com/swiftlang/swift-corelibs-foundation/pull/5472.
    @Test("nothing starts a program with Foundation's Process, which crashes")
    func foundationProcess() async throws {
        let search = ["grep", "-rnE", "--include=*.swift", #"\bProcess(\(\)|\.(run|launchedProcess)\()"#]
        let found = try await FinishedProgram.run(
            search + ["Sources", "Tests", "Benchmarks", "Fuzz"],
            in: SourceTree.root.path
        )
        #expect(found.exitCode == 1, "use FinishedProgram or BackgroundProgram:\n\(found.text)\(found.errors)")
    }

    @Test("curl never reads the .curlrc of root")
    func curlConfiguration() async throws {
        let search = ["grep", "-rnP", "--include=*.sh", #"^[^#]*(?<!")\bcurl +(?!-q )[-"$]"#, "Sources"]
        let found = try await FinishedProgram.run(search, in: SourceTree.root.path)
        #expect(found.exitCode == 1, "make -q the first argument:\n\(found.text)\(found.errors)")
    }

    @Test("nothing is forced, and nothing is left for later")
    func forced() {
        let words = ["try!", "as!", "fatalError(", "TODO", "FIXME", "XXX"]
        for file in SourceTree.sources {
            for line in file.lines {
                for word in words where line.contains(word) {
                    Issue.record("Sources/\(file.path): \(word)")
                }
            }
        }
    }

    @Test("@unchecked Sendable comes with a sentence that says why it holds")
    func unchecked() {
        for file in SourceTree.sources {
            for (index, line) in file.lines.enumerated() where line.contains("@unchecked Sendable") {
                guard !line.trimmingCharacters(in: .whitespaces).hasPrefix("//") else { continue }
                let before = file.lines[max(0, index - 10)..<index].joined(separator: "\n")
                #expect(before.contains("@unchecked Sendable"), "Sources/\(file.path):\(index + 1)")
            }
        }
    }

    /// Files at the edge to C and the kernel; a new one is added here on purpose or not at all.
    static let unsafeModules: Set<String> = ["Cryptography", "SSHTransport"]
    static let unsafeFiles: Set<String> = [
        "BackupStore", "ClusterModel/Secret.swift", "EtcdSnapshot/ByteLoads.swift", "EtcdSnapshot/SnapshotFile.swift",
        "Journal/OutputFile.swift", "LocalFiles/SystemCalls.swift", "YAMLParser", "RemoteShell",
        "RollbookCLI", "RunEngine/Facts/FactCache.swift", "TestSupport",
    ]

    @Test("unsafe code stays at the edges that are known")
    func unsafe() {
        for file in SourceTree.sources where !Self.unsafeModules.contains(file.module) {
            guard file.code.contains(where: { $0.contains("unsafe ") && $0.contains(#/(^|[^A-Za-z])unsafe /#) }) else {
                continue
            }
            let isKnown = Self.unsafeFiles.contains(file.path) || Self.unsafeFiles.contains(file.module)
            #expect(isKnown, "Sources/\(file.path) has unsafe code")
        }
    }

    @Test("the engine knows no runbook and no step by name")
    func names() {
        let words = ["nightly-backup", "rolling-upgrade", "\"etcd.", "\"backup.", "\"files."]
        for file in SourceTree.sources where ["RunEngine", "Journal"].contains(file.module) {
            for line in file.lines where !line.trimmingCharacters(in: .whitespaces).hasPrefix("//") {
                for word in words { #expect(!line.contains(word), "Sources/\(file.path): \(line)") }
            }
        }
    }

    @Test("planning holds nothing that can change a host")
    func planning() {
        for file in SourceTree.sources where file.path.hasPrefix("RunEngine/Planning/") {
            #expect(!file.code.contains { $0.contains("HostConnection") }, "Sources/\(file.path)")
        }
    }

    /// One state machine, whose state stays private only in one file.
    static let longFiles = ["SSHTransport/SSHSession.swift"]

    @Test("no file is longer than 300 lines without a reason")
    func length() {
        for file in SourceTree.sources {
            #expect(file.lines.count <= (Self.longFiles.contains(file.path) ? 320 : 300), "Sources/\(file.path)")
        }
    }

    @Test("the feature names in Package.swift exist; a misspelt one would be taken without a word")
    func features() async throws {
        let manifest = try String(contentsOf: SourceTree.root.appending(path: "Package.swift"), encoding: .utf8)
        let wanted = manifest.matches(of: #/enableUpcomingFeature\("([A-Za-z]+)"\)/#).map { String($0.1) }
        #expect(wanted.count >= 4)
        let known = try await FinishedProgram.run(["swiftc", "-print-supported-features"]).text
        for name in wanted { #expect(known.contains("\"\(name)\""), "\(name)") }
    }
}
