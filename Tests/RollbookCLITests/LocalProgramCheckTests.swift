import BackupStore
import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("Optional programs of the admin machine")
struct LocalProgramCheckTests {
    private func warnings(with programs: [String]) throws -> [String] {
        let folder = FileManager.default.temporaryDirectory.path + "/rollbook-programs-\(UUID())"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        for name in programs { try StandInProgram.write("exit 0", to: "\(folder)/\(name)") }
        return LocalProgramCheck(for: .sample(), in: ToolPath([folder])).warnings
    }

    @Test("what a restore needs is named with its use and this machine's package manager; what is not used is not")
    func missing() throws {
        #expect(try warnings(with: ["bwrap", "curl", "zstd"]).isEmpty)
        #expect(
            try warnings(with: ["curl", "zstd", "dnf"]) == [
                "the binary bubblewrap is not installed; it is needed for restores and restore tests. Next: dnf install bubblewrap"
            ]
        )
    }
}
