import Foundation
import Testing

extension LabSuite {
    @Suite("sudo's log")
    struct SudoLogTests {
        private func logged(by work: () async throws -> Void) async throws -> [Substring] {
            let last = try await Lab.here.shell("master1", "journalctl -q -n 0 --show-cursor | sed 's/^-- cursor: //'")
            try await work()
            let script = #"journalctl --sync; journalctl -q --all -o cat -t sudo --after-cursor "$1""#
            return try await Lab.here.shell("master1", script, last.filter { !$0.isNewline }).split(separator: "\n")
        }

        @Test("each command has one short line, whose digest leads to the script's text")
        func digests() async throws {
            let controller = try Controller()
            let lines = try await logged {
                _ = try await controller.backup()
                _ = try await controller.health()
            }.filter { $0.contains("COMMAND=") }
            let run = try #require(try await controller.runs().first?.run)
            #expect(lines.contains { $0.contains("run=\(run) step=2.master1.etcd.snapshot script=") })
            #expect(lines.contains { $0.contains("command=health script=") })
            #expect(lines.allSatisfy { $0.count < 320 && $0.contains(" script=") }, "\(lines)")
            for digest in Set(lines.flatMap { $0.matches(of: /script=(\w+)/).map(\.1) }) {
                let file = "\(controller.state)/scripts/\(digest)"
                let sum = try await Process(program: "/usr/bin/sha256sum", arguments: [file], environment: [:]).run()
                #expect(sum.output.hasPrefix(digest), "\(sum)")
            }

            // Otherwise a health check in every minute would fill the state folder.
            let kept = try FileManager.default.contentsOfDirectory(atPath: controller.state + "/scripts")
            _ = try await controller.health()
            #expect(
                try FileManager.default.contentsOfDirectory(atPath: controller.state + "/scripts").count == kept.count
            )
        }

        @Test("a password that sudo asks for works, and a wrong one is tried once")
        func password() async throws {
            let controller = try Controller()
            let file = controller.folder.path + "/password"
            let inventory = text(of: controller.inventory)
                .replacing("  become: sudo\n", with: "  become: sudo\n  becomePasswordFile: \(file)\n")
            try Data(inventory.utf8).write(to: URL(filePath: controller.inventory))
            func plan(with password: String) async throws -> Answer {
                let made = FileManager.default.createFile(
                    atPath: file,
                    contents: Data(password.utf8),
                    attributes: [.posixPermissions: 0o600]
                )
                try #require(made)
                return try await controller.rollbook("plan", "nightly-backup")
            }
            let ask = """
                cp -p /etc/shadow /run/shadow; echo ops:the-right-one | chpasswd
                echo 'ops ALL=(ALL) PASSWD: ALL' >/etc/sudoers.d/zz-password
                """
            let restore = "rm /etc/sudoers.d/zz-password; cp -p /run/shadow /etc/shadow"
            try await Lab.here.shell("master1", ask)
            do {
                let right = try await plan(with: "the-right-one")
                #expect(right.code == 0, "\(right)")
                let lines = try await logged {
                    let wrong = try await plan(with: "a-wrong-one")
                    #expect((wrong.output + wrong.errors).contains("sudo refused"), "\(wrong)")
                }
                let commands = lines.filter { $0.contains("COMMAND=") }
                #expect(commands.count == 1 && commands[0].contains("1 incorrect password attempt"), "\(lines)")
            } catch {
                try await Lab.here.shell("master1", restore)
                throw error
            }
            try await Lab.here.shell("master1", restore)
        }
    }
}
