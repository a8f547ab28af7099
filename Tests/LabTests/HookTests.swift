import Foundation
import Testing

extension LabSuite {
    @Suite("the operator's own commands around each host")
    struct HookTests {
        private let lab = Lab.here
        private let workers = ["worker1", "worker2"]
        private let hostLog = "/var/tmp/hooks.log"
        private let round = ["run", "host-maintenance", "--on", "workers", "--yes"]

        /// Its commands take long enough for Rollbook to be killed between their two lines in the log.
        private func hook(on place: String, log: String) -> String {
            func slow(_ name: String) -> String {
                "echo $ROLLBOOK_HOST \(name) >>\(log); sleep 3; echo $ROLLBOOK_HOST \(name) ended >>\(log)"
            }
            return """
                  - name: on-\(place)
                    hosts: workers
                    duties: [pods]
                    waitFor: { on: \(place), run: 'echo ${ROLLBOOK_HOST} wait >>\(log)' }
                    before: { on: \(place), run: '\(slow("before"))' }
                    after: { on: \(place), run: '\(slow("after"))' }

                """
        }

        private func kill(_ arguments: [String], during step: String, _ controller: Controller) async throws {
            var process = controller.process(arguments)
            process.deadline = .seconds(600)
            let answer = try await process.run { running in
                try await running.line(with: "\(step) begins", within: .seconds(500))
                try await Task.sleep(for: .seconds(1))
                try running.kill()
            }
            try #require(answer.code == -9, "\(answer)")
        }

        /// Both hooks have run each command once for each worker; the logs are empty afterwards.
        private func expectEachCommandOnce(_ controller: Controller) async throws {
            func turn(_ host: String) -> String {
                ["wait", "before", "before ended", "after", "after ended"].map { "\(host) \($0)\n" }.joined()
            }
            #expect(text(of: controller.folder.path + "/hooks.log") == workers.map(turn).joined())
            try controller.write("", to: "hooks.log")
            for worker in workers {
                #expect(try await lab.shell(worker, "cat \(hostLog); rm \(hostLog)") == turn(worker))
            }
        }

        @Test("a patch round is killed in every command and resumed, and another one is abandoned")
        func patchRound() async throws {
            try await lab.heal()
            let controller = try Controller()
            let hooks =
                hook(on: "controller", log: controller.folder.path + "/hooks.log") + hook(on: "host", log: hostLog)
            try controller.write(text(of: controller.inventory) + "\nhooks:\n" + hooks, to: "inventory.yaml")
            try await controller.waitUntilWell()

            try await lab.play("security-updates.sh", on: workers)
            try await kill(round, during: "worker1 hook.before", controller)
            for step in ["hook.before", "hook.after", "hook.after"] {
                try await kill(["resume"], during: "worker1 \(step)", controller)
            }
            let resumed = try await controller.resume()
            #expect(resumed.code == 0, "\(resumed)")
            try await expectEachCommandOnce(controller)
            try await controller.expectIdle("host-maintenance", "--on=workers")

            try await lab.play("security-updates.sh", on: workers)
            try await kill(round, during: "worker2 node.drain", controller)
            let run = try #require(try await controller.runs().first).run
            try await kill(["abandon", run, "--yes"], during: "worker2 hook.after", controller)
            #expect(try await !lab.kubectl("get nodes").contains("SchedulingDisabled"))
            let abandoned = try await controller.rollbook("abandon", run, "--yes")
            // The patches of worker1 cannot be undone.
            #expect(abandoned.code == 13 && !abandoned.errors.contains("by hand"), "\(abandoned)")
            try await expectEachCommandOnce(controller)

            for worker in workers {
                try await lab.shell(worker, "dpkg -P lab-kernel lab-held; rm /etc/apt/sources.list.d/security.list")
            }
        }
    }
}
