import Foundation
import Testing

extension LabSuite {
    @Suite("frequent backups")
    struct HourlyBackupTests {
        /// Starts a run on a terminal, and leaves its question open until something is written to descriptor 3.
        private static let openQuestion = """
            mkfifo keys
            script -qefc '"$ROLLBOOK" run ./slow.yaml' screen <keys >/dev/null &
            exec 3>keys
            timeout 120 sh -c 'until grep -qs "y/N" screen; do sleep 0.1; done' || exit 99
            """

        private func controller(_ backup: [String]) throws -> Controller {
            let controller = try Controller(backup: ["interval: 1h"] + backup)
            try controller.write(
                """
                { format: 1, runbook: slow, summary: s, stages: [{ name: s, on: worker1,
                  steps: [{ uses: shell.run, with: { script: sleep 5, changes: false } }] }] }
                """,
                to: "slow.yaml"
            )
            return controller
        }

        @Test("one restore test serves a day of backups, its backup stays, and old journals go")
        func day() async throws {
            let controller = try controller([
                "keepRuns: 10", "verify: { level: 4, every: 24h }",
                "retention: { last: 1, minGood: 1, hourly: 1, daily: 0, weekly: 0, monthly: 0 }",
            ])
            let tested = try await controller.backup()
            let second = try await controller.backup()
            for _ in 0..<10 { try await controller.backup() }
            let left = try await controller.backups().backups
            #expect(left.map(\.level) == [2, 4] && left.last?.id == tested.id)
            let runs = try await controller.runs().map(\.run)
            #expect(runs.count == 11 && runs.contains(tested.id) && !runs.contains(second.id), "\(runs)")

            let status = try await controller.rollbook("backups", "status")
            #expect(
                status.output.contains("(limit 2h)") && status.output.contains("restore test: \(tested.id)"),
                "\(status)"
            )
            // Without the tested backup, nothing says that a backup can be restored.
            try FileManager.default.removeItem(atPath: "\(controller.sets)/\(tested.id)")
            #expect(try await controller.backup().level == 4)
        }

        @Test("a backup waits for another run, and another run for a backup", arguments: [true, false])
        func waiting(isBackupFirst: Bool) async throws {
            let controller = try controller([])
            let order = isBackupFirst ? ["nightly-backup", "./slow.yaml"] : ["./slow.yaml", "nightly-backup"]
            let first = try await controller.rollbook("run", order[0], "--yes", "--format", "json") { running in
                try await running.line(with: "\"stage.began\"")
                try await controller.run([order[1]], saying: "waiting up to 10m for run ")
            }
            #expect(first.code == 0, "\(first)")
            let runs = try await controller.runs()
            #expect(runs.map(\.status) == ["done", "done"])
            #expect(runs.first?.runbook == (isBackupFirst ? "slow" : "nightly-backup"))
        }

        @Test("a question that stays open stops no backup, and can still be answered")
        func question() async throws {
            let controller = try controller(["lockTimeout: 0s"])
            let answer = try await controller.bash(
                Self.openQuestion + "\n\"$ROLLBOOK\" run nightly-backup --yes --quiet || exit 98; echo y >&3; wait $!"
            )
            #expect(answer.code == 0, "\(answer)")
            #expect(try await controller.runs().map(\.runbook) == ["slow", "nightly-backup"])
        }

        @Test("resume without an id takes the operator's run, and not a later backup that was killed")
        func resumed() async throws {
            let controller = try controller([])
            for runbook in ["./slow.yaml", "nightly-backup"] {
                let killed = try await controller.rollbook("run", runbook, "--yes", "--format", "json") { running in
                    try await running.line(with: "\"stage.began\"")
                    try running.kill()
                }
                try #require(killed.code == -9, "\(killed)")
            }
            #expect(try await controller.rollbook("resume").code == 0)
            #expect(try await controller.runs().map(\.status) == ["open", "done"])
        }

        @Test("the backup of a cluster that was replaced counts only after the command that its message names")
        func replacedCluster() async throws {
            let controller = try controller([])
            let old = try await controller.backup()
            let edited = try await controller.bash(
                #"""
                set -e; cd \#(controller.sets)/\#(old.id)
                sed -i 's/"kubeSystemUID":"[^"]*"/"kubeSystemUID":"of-the-old-cluster"/g' manifest.json
                sed -i "1s/.*/$(sha256sum manifest.json)/" SHA256SUMS
                """#
            )
            try #require(edited.code == 0, "\(edited)")
            let refused = try await controller.run(["nightly-backup"], code: 13, saying: "etcd has lost data since")
            let advice = try #require(refused.errors.firstMatch(of: /on purpose: rollbook run ([a-z -]+)/)).1
            try await controller.run(advice.split(separator: " ").map(String.init))
            try await controller.backup()
            #expect(try await controller.backups().backups.map(\.good) == [true, true, false, true])
        }

        @Test("a plan is refused if another run has worked while its question was open")
        func overtaken() async throws {
            let controller = try controller([])
            let answer = try await controller.bash(
                Self.openQuestion + "\n\"$ROLLBOOK\" run ./slow.yaml --yes --quiet || exit 98; echo y >&3; wait $!"
            )
            let screen = text(of: controller.folder.path + "/screen")
            #expect(
                answer.code == 8 && screen.contains("while this plan waited for your answer"),
                "\(answer) \(screen)"
            )
            #expect(try await controller.runs().count == 1)
        }
    }
}
