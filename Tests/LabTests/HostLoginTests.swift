import Foundation
import Testing

extension LabSuite {
    @Suite("the advice for a login that a company has restricted, followed as printed")
    struct HostLoginTests {
        private let lab = Lab.here

        private func withMaster(
            changedBy change: String,
            restoredBy restore: String,
            _ body: () async throws -> Void
        ) async throws {
            try await lab.shell("master1", change)
            do { try await body() } catch {
                try await lab.shell("master1", restore)
                throw error
            }
            try await lab.shell("master1", restore)
        }

        @Test("an expired password is named, and the printed chage lets the backup through")
        func expiredPassword() async throws {
            let controller = try Controller()
            let expire =
                #"cp -p /etc/shadow /run/shadow; chage --maxdays 90 --lastday "$(date -d '100 days ago' +%F)" ops"#
            try await withMaster(changedBy: expire, restoredBy: "cp -p /run/shadow /etc/shadow") {
                let refused = try await controller.rollbook("plan", "preflight", "--only", "sudo")
                let said = refused.output + refused.errors
                #expect(refused.code != 0 && said.contains("Your password has expired"), "\(refused)")
                let advice = try #require(said.firstMatch(of: /(chage .*) USER/), "\(refused)")
                try await lab.shell("master1", "\(advice.1) ops")
                try await controller.run(["nightly-backup"])
            }
        }

        @Test("sudo's log_output is named before the first backup, and the printed line keeps keys out of its log")
        func outputLog() async throws {
            let controller = try Controller()
            let keys = "find /var/log/sudo-io -name stdout -exec zcat -f {} + | grep -ac 'PRIVATE KEY' || :"
            try await withMaster(
                changedBy: "echo 'Defaults log_output' >/etc/sudoers.d/audit; chmod 440 /etc/sudoers.d/audit",
                restoredBy: "rm -rf /etc/sudoers.d/audit /etc/sudoers.d/zz-rollbook /var/log/sudo-io"
            ) {
                try await controller.run(["nightly-backup"])
                #expect(try await lab.shell("master1", keys).contains(/^[1-9]/), "the log must be able to show a key")

                let login = ["--identity-file", "\(lab.state)/id_ed25519", "--known-hosts", "\(lab.state)/known_hosts"]
                let master = try #require(text(of: controller.inventory).firstMatch(of: /master1, address: ([0-9.]+)/))
                let found = try await controller.process(["init", "ops@\(master.1)", "-o", "new.yaml"] + login).run()
                let advice = try #require(found.output.firstMatch(of: /log_output.* As root there: (.*)/), "\(found)")
                let warned = try await controller.rollbook("plan", "preflight", "--only", "sudo")
                #expect(warned.output.contains(advice.1), "\(warned)")

                try await lab.shell("master1", String(advice.1))
                try await lab.shell("master1", "rm -r /var/log/sudo-io/*")
                try await controller.run(["nightly-backup"])
                #expect(try await lab.shell("master1", keys).hasPrefix("0"))
                let quiet = try await controller.rollbook("plan", "preflight", "--only", "sudo")
                #expect(quiet.code == 0 && !quiet.output.contains("log_output"), "\(quiet)")
            }
        }
    }
}
