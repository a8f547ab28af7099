import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("from one address to a scheduled backup")
    struct InitTests {
        private let lab = Lab.here

        private func net(_ controller: Controller) throws -> String {
            String(try #require(text(of: controller.inventory).firstMatch(of: /vip: ([0-9.]+)\.100/)).1)
        }

        private func initialize(
            _ controller: Controller,
            at host: Int,
            keys: String,
            as file: String
        ) async throws -> Answer {
            // The workers cannot be reached directly.
            let jump = "ops@\(try net(controller)).13"
            let login = ["--identity-file", "\(lab.state)/id_ed25519", "--known-hosts", keys, "--jump", jump]
            return try await controller.process(["init", "ops@\(try net(controller)).\(host)", "-o", file] + login)
                .run()
        }

        /// Runs the commands that `init` printed last.
        private func follow(_ answer: Answer, on controller: Controller) async throws {
            print(answer.output)
            let commands = answer.lines.suffix(2).map {
                $0.prefix { $0 != "#" }.replacing("rollbook", with: "$ROLLBOOK", maxReplacements: 1)
            }
            let backup = try await controller.bash("\(commands[0]) --yes", deadline: .seconds(400))
            #expect(backup.code == 0 && "\(backup)".contains("verified at level 4"), "\(backup)")
            let timer = try await controller.bash(String(commands[1]))
            #expect(timer.code == 0 && timer.output.contains("OnCalendar="), "\(timer)")
        }

        @Test("it finds every host of the lab, and its two next commands prove and schedule a backup")
        func found() async throws {
            let controller = try Controller()
            let files = "find /etc /var/lib/rollbook-host -xdev -type f -printf '%p %T@\\n' 2>/dev/null | sort"
            let before = [try await lab.shell("master2", files), try await lab.shell("lb1", files)]
            let answer = try await initialize(controller, at: 12, keys: "\(lab.state)/known_hosts", as: "found.yaml")
            try #require(answer.code == 0 && !answer.output.contains("Not found out"), "\(answer)")
            #expect([try await lab.shell("master2", files), try await lab.shell("lb1", files)] == before)

            let shape =
                "jq -c '.cluster | [.vip, .topology, .networks.pods, ([.hosts[] | [.name, .role, .ssh.address]] | sort)]'"
            let found = try await controller.bash("$ROLLBOOK inventory show -i found.yaml --format json | \(shape)")
            let known = try await controller.bash("$ROLLBOOK inventory show --format json | \(shape)")
            #expect(found.output == known.output && found.output.contains("lb2"), "\(found) \(known)")
            try await follow(answer, on: controller)
        }

        @Test("the manual's section and the printed job lead from there to hourly backups with one restore test a day")
        func hourly() async throws {
            let controller = try Controller()
            let answer = try await initialize(controller, at: 12, keys: "\(lab.state)/known_hosts", as: "found.yaml")
            try #require(answer.code == 0, "\(answer)")
            let schedule = ["schedule", "nightly-backup", "--every", "1h", "--inventory", "found.yaml"]
            #expect(try await controller.process(schedule).run().errors.contains("write 'interval: 1h'"))

            let manual = text(of: lab.scene("../../../Docs/Backups.md"))
            let section = try #require(manual.firstMatch(of: /(?s)## A backup every hour.*?```yaml\n(.*?)```/)).1
            let found = text(of: controller.folder.path + "/found.yaml")
            try controller.write(found.components(separatedBy: "backup:\n")[0] + section, to: "found.yaml")
            let units = try await controller.process(schedule).run()
            try #require(units.code == 0 && !units.errors.contains("Next: write"), "\(units)")
            #expect(units.output.contains("OnCalendar=*-*-* 00/1:"), "\(units)")

            let job = try #require(units.output.firstMatch(of: /ExecStart=(.*)/)).1
            for _ in 0..<3 {
                let ran = try await controller.bash(String(job), deadline: .seconds(400))
                try #require(ran.code == 0, "\(ran)")
            }
            let levels = try await controller.bash(
                "$ROLLBOOK backups list -i found.yaml --format json | jq -c '[.backups[].level]'"
            )
            #expect(levels.output == "[2,2,4]\n", "\(levels)")
        }

        @Test("an alias of ssh gives its user, key, known hosts and jump host to all hosts")
        func alias() async throws {
            let controller = try Controller()
            let net = try net(controller)
            let configuration = """
                Host prod-m1
                  HostName \(net).11
                  ProxyJump door
                Host door
                  HostName \(net).13
                Host prod-* door
                  User ops
                  IdentityFile \(lab.state)/id_ed25519
                  UserKnownHostsFile \(lab.state)/known_hosts
                Host *
                  User nobody
                """
            _ = try await controller.bash("mkdir .ssh; echo '\(configuration)' >.ssh/config")
            // As ssh does, the program takes the home folder from /etc/passwd, so it gets a copy of its own.
            let commands = """
                awk -F: -v OFS=: '$3 == 0 { $6 = ENVIRON["HOME"] } 1' /etc/passwd >passwd
                unshare --mount sh -ec 'mount --bind passwd /etc/passwd
                    $ROLLBOOK init prod-m1 -o found.yaml
                    $ROLLBOOK run nightly-backup -i found.yaml --yes'
                """
            let answer = try await controller.bash(commands, deadline: .seconds(400))
            #expect(answer.code == 0 && answer.output.contains(/worker2 .* works/), "\(answer)")
            #expect("\(answer)".contains("verified at level 4"), "\(answer)")
        }

        @Test("no host key is trusted unseen, and a cluster works without its load balancers")
        func strangers() async throws {
            let controller = try Controller()
            let net = try net(controller)
            _ = try await controller.bash(
                ": >none; grep -v -e '\(net).22 ' -e '\(net).3[12] ' \(lab.state)/known_hosts >some"
            )
            let first = try await initialize(controller, at: 11, keys: "none", as: "new.yaml")
            #expect(first.code == 11 && first.errors.contains("connect once with ssh "), "\(first)")
            let worker = try await initialize(controller, at: 21, keys: "some", as: "new.yaml")
            #expect(worker.code == 4 && worker.errors.contains("it is not a master"), "\(worker)")

            let keys = text(of: controller.folder.path + "/some")
            let answer = try await initialize(controller, at: 11, keys: "some", as: "new.yaml")
            #expect(answer.code == 13 && answer.output.contains("no load balancer was found for the VIP"), "\(answer)")
            #expect(text(of: controller.folder.path + "/some") == keys)
            #expect(try await initialize(controller, at: 11, keys: "some", as: "new.yaml").code == 2)

            let atConsole = try await lab.shell("worker2", "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub")
            let fingerprint = String(atConsole.split(separator: " ")[1])
            #expect(answer.output.contains("worker2: offers ssh-ed25519 \(fingerprint)"), "\(answer)")
            let trusted = try await controller.rollbook(
                "hosts",
                "trust",
                "worker2",
                "--fingerprint",
                fingerprint,
                "-i",
                "new.yaml"
            )
            #expect(trusted.code == 0, "\(trusted)")
            try await follow(answer, on: controller)
        }
    }
}
