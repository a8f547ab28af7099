import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Saved files and their rollback, in a real shell")
struct SavedFilesShellTests {
    private static let store = "/var/lib/rollbook-host"
    private let tree: HostTree

    init() throws { tree = try HostTree(try #require(HostName("worker1"))) }

    private func text(_ path: String) -> String? { try? String(contentsOfFile: tree.root + path, encoding: .utf8) }

    private func mode(_ path: String) throws -> Int? {
        try FileManager.default.attributesOfItem(atPath: tree.root + path)[.posixPermissions] as? Int
    }

    private func digest(_ text: String) -> String { Array(text.utf8).sha256 }

    private static let opening: StaticString = "open_change \"$1\"; shift\n"

    private func run(_ scripts: [StaticString], _ arguments: [String]) async throws {
        let answer = try await tree.run(RemoteCommand(scripts, arguments))
        try #require(answer.exitCode == 0, "\(String(decoding: answer.errorOutput, as: UTF8.self))")
    }

    @Test("a rollback restores files, also empty ones, and removes new ones unless they were edited")
    func rolledBack() async throws {
        defer { tree.remove() }
        try tree.write("/app/old", "old\n", mode: 0o640)
        try tree.write("/app/empty", "")
        let change: StaticString = #"for path; do echo new | stage "$path" 644 || exit 1; done; put_new"#
        let paths = ["old", "empty", "new", "edited"].map { "\(tree.root)/app/\($0)" }
        try await run([Script.stagedFiles, Self.opening, change], ["change"] + paths)
        #expect(text("/app/old") == "new\n" && text("/app/empty") == "new\n" && text("/app/new") == "new\n")
        try tree.write("/app/edited", "mine\n")

        try await run([Script.stagedFiles, Self.opening, "put_old"], ["change"])
        #expect(text("/app/old") == "old\n" && text("/app/empty") == "")
        #expect(try mode("/app/old") == 0o640)
        #expect(text("/app/new") == nil && text("/app/edited") == "mine\n")
    }

    @Test("after 90 days, a change removes the copies of other runs, but not those of its own run or of the kubelet")
    func expired() async throws {
        defer { tree.remove() }
        let changes = Self.store + "/changes"
        for name in ["own.1", "own.repository", "kubelet", "other.1"] {
            try tree.write("\(changes)/\(name)/old/file", "old\n")
            let long = Date(timeIntervalSinceNow: -100 * 86400)
            try FileManager.default.setAttributes(
                [.modificationDate: long],
                ofItemAtPath: "\(tree.root)\(changes)/\(name)"
            )
        }
        try await run([Script.stagedFiles, Self.opening, #"save_old "$1""#], ["own.2", tree.root + "/app/file"])
        let left = try FileManager.default.contentsOfDirectory(atPath: tree.root + changes).sorted()
        #expect(left == ["kubelet", "own.1", "own.2", "own.repository"])
    }

    @Test("the copies of a held run stay, also after another run has owned the host, and expire once it has ended")
    func held() async throws {
        defer { tree.remove() }
        let controller = HostFence.Controller(id: "aaaa", name: "ops")
        let held = HostFence(epoch: 1, run: "20260101T000000Z-00000001", controller: controller)
        let later = HostFence(epoch: 2, run: "20260601T000000Z-00000002", controller: controller)
        let folder = "\(Self.store)/changes/\(held.run).1"
        try tree.write(folder + "/old/file", "old\n")
        let long = Date(timeIntervalSinceNow: -100 * 86400)
        try FileManager.default.setAttributes([.modificationDate: long], ofItemAtPath: tree.root + folder)
        let commands = [held.claim(takingOver: false), later.claim(takingOver: false), later.release, held.release]
        var isKept: [Bool] = []
        for (number, command) in commands.enumerated() {
            _ = try await tree.run(command)
            try await run(
                [Script.stagedFiles, Self.opening, #"save_old "$1""#],
                ["own.\(number)", tree.root + "/app/file"]
            )
            isKept.append(text(folder + "/old/file") != nil)
        }
        #expect(isKept == [true, true, true, false])
    }

    @Test("a rollback whose saved copy is gone says so, and ends with 13")
    func lostCopy() async throws {
        defer { tree.remove() }
        let trial = try ShellTrial()
        defer { trial.remove() }
        try trial.tree.write("/app/file", "old\n")
        let put = ShellTrial.call("file.put", ["path": .string(trial.root + "/app/file"), "content": .string("new\n")])
        let plan = try await trial.plan(put, ShellTrial.failing)
        let journal = try await trial.run(plan).journal
        try FileManager.default.removeItem(atPath: trial.root + Self.store + "/changes")
        let ending = try await trial.abandon(plan, journal)
        #expect(ending.exitCode == .partial && ending.problems.first?.event.contains("was not rolled back") == true)
    }

    @Test("staged files of format 1 are rolled back, with the mode that the file has")
    func earlierChange() async throws {
        defer { tree.remove() }
        let change = Self.store + "/changes/change"
        for name in ["old", "empty", "new"] {
            try tree.write("/app/\(name)", "new\n")
            try tree.write("\(change)/new\(tree.root)/app/\(name)", "new\n", mode: 0o600)
        }
        try tree.write("\(change)/old\(tree.root)/app/old", "old\n", mode: 0o600)
        try tree.write("\(change)/empty\(tree.root)/app/empty", "empty\n", mode: 0o600)

        try await run([Script.stagedFiles, Self.opening, "put_old"], ["change"])
        #expect(text("/app/old") == "old\n" && text("/app/empty") == "" && text("/app/new") == nil)
        #expect(try mode("/app/old") == 0o644)
    }

    @Test("a file.put of format 1 is undone", arguments: [true, false])
    func earlierFile(existed: Bool) async throws {
        defer { tree.remove() }
        try tree.write("/app/file", "new\n")
        let copy = Self.store + "/previous/run/1.worker1.file.put"
        try tree.write(existed ? copy : copy + ".absent", existed ? "old\n" : "", mode: 0o600)

        try await run(
            [Script.fileReplacementUndo],
            ["run.1.worker1.file.put", tree.root + "/app/file", digest("new\n")]
        )
        #expect(text("/app/file") == (existed ? "old\n" : nil))
        if existed { #expect(try mode("/app/file") == 0o600) }
    }

    @Test("repository files of format 1 are put back, except one that was edited since")
    func earlierRepository() async throws {
        defer { tree.remove() }
        try tree.program("apt-get", "exit 0")
        let folder = Self.store + "/repository/run"
        func copy(_ name: String) -> String { folder + "/" + "\(tree.root)/apt/\(name)".replacing("/", with: "_") }
        for name in ["list", "key", "edited"] {
            try tree.write("/apt/\(name)", name == "edited" ? "mine\n" : "new\n")
            try tree.write(copy(name) + ".written", digest("new\n") + "\n")
            try tree.write(copy(name) + (name == "key" ? ".absent" : ""), name == "key" ? "" : "old\n")
        }
        try tree.write(folder + "/files", "@/apt/list\n@/apt/key\n@/apt/edited\n")

        try await run(
            [Script.repositoryFiles, "find_package_manager; open_repository_change run; restore_repository"],
            []
        )
        #expect(text("/apt/list") == "old\n" && text("/apt/key") == nil && text("/apt/edited") == "mine\n")
    }

    @Test("an unverified change of the kubelet in format 1 keeps its old configuration")
    func earlierKubelet() async throws {
        defer { tree.remove() }
        for (name, content) in [
            ("before.yaml", "maxPods: 110\n"), ("wanted.yaml", "maxPods: 250\n"), ("image", "pause\n"),
        ] {
            try tree.write("\(Self.store)/kubelet-settings/\(name)", content)
        }
        try await run([Script.kubeletConfiguration, "open_kubelet_change"], [])
        let saved = SavedFiles("kubelet")
        #expect(text(saved.old("/var/lib/kubelet/config.yaml")) == "maxPods: 110\n")
        #expect(text(saved.folder + "/written/var/lib/kubelet/config.yaml") == digest("maxPods: 250\n") + "\n")
        #expect(text(saved.folder + "/image") == "pause\n" && text(Self.store + "/kubelet-settings/before.yaml") == nil)
    }
}
