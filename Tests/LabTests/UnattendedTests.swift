import Foundation
import Testing

extension LabSuite {
    /// A run as cron starts it: whatever stops it, notifications and metrics say so.
    @Suite("with no operator looking on")
    struct UnattendedTests {
        /// Its notifications go to the file `heard`, and its metrics to `metrics`.
        private func controller(state: String? = nil, metrics: String = "runs.prom") throws -> Controller {
            let controller = try Controller(state: state)
            let notify =
                "notify:\n  commands: [{ command: [/usr/bin/tee, \(controller.folder.path)/heard] }]\n  metricsFile: \(metrics)\n"
            try controller.write(notify + text(of: controller.inventory), to: "inventory.yaml")
            return controller
        }

        private func expectReported(
            _ code: Int32,
            _ answer: Answer,
            _ controller: Controller,
            metrics: String = "runs.prom"
        ) async throws {
            let told = try await controller.bash("cat heard \(metrics); rm heard").output
            #expect(answer.code == code, "\(answer)")
            #expect(
                told.contains("\"exitCode\":\(code),")
                    && told.contains("rollbook_backup_last_exit_code{cluster=\"lab\"} \(code)\n"),
                "\(told)"
            )
            #expect(told.contains("rollbook_backup_sets{"), "\(told)")
        }

        @Test("a broken inventory, a share that is away, a forgotten --yes and a signal while planning are reported")
        func beforeTheRun() async throws {
            let controller = try controller()
            let whole = text(of: controller.inventory)
            try controller.write(whole + "workers: [oops\n", to: "inventory.yaml")
            try await expectReported(3, try await controller.rollbook("run", "nightly-backup", "--yes"), controller)
            try controller.write(whole, to: "inventory.yaml")
            try await expectReported(
                12,
                try await controller.rollbook("run", "nightly-backup", "--yes", "--require-mount", "."),
                controller
            )
            try await expectReported(4, try await controller.rollbook("run", "nightly-backup"), controller)

            // Planning waits for this host, and starts when the lock is taken.
            try await Lab.here.with("network cut lb2") {
                let stopped = try await controller.bash(
                    #""$ROLLBOOK" run nightly-backup --yes & until grep -rqs nightly-backup state; do sleep 0.1; done; sleep 1; kill $!; wait $!"#
                )
                #expect(stopped.errors.contains("came before the first step"), "\(stopped)")
                try await expectReported(143, stopped, controller)
            }
        }

        @Test("a full state disk is reported, also in a metrics file on that disk; so is a read-only one")
        func disk() async throws {
            let disk = try TemporaryFolder()
            let metrics = disk.path + "/runs.prom"
            let controller = try controller(state: disk.path + "/state", metrics: metrics)
            try #require(
                try await controller.bash("mount -t tmpfs -o size=400m,mode=700 rollbook-lab-tests \(disk.path)").code
                    == 0
            )
            let outcome = await Result {
                try await controller.backup()
                let run = #""$ROLLBOOK" run nightly-backup --yes --quiet"#
                let full = try await controller.bash("cat /dev/zero >\(disk.path)/other; \(run)")
                try await expectReported(12, full, controller, metrics: metrics)
                let readOnly = try await controller.bash("mount -o remount,ro \(disk.path); \(run)")
                #expect(
                    readOnly.code == 12 && text(of: controller.folder.path + "/heard").contains("\"exitCode\":12,"),
                    "\(readOnly)"
                )
            }
            _ = try await controller.bash("umount \(disk.path)")
            try outcome.get()
        }

        @Test("a controller without a backup, or one that could not restore it, is a finding until that is put right")
        func cannotRestore() async throws {
            let controller = try Controller()
            let never = try await controller.rollbook("health")
            #expect(never.code == 13 && never.output.contains("this machine has no backup"), "\(never)")
            try await controller.backup()
            let night = try await controller.bash(
                #"exec unshare --mount sh -c 'mount --bind /bin/false /usr/bin/bwrap && exec "$ROLLBOOK" run nightly-backup --yes --quiet'"#
            )
            let (status, health) = (
                try await controller.rollbook("backups", "status"), try await controller.rollbook("health")
            )
            #expect([night.code, status.code, health.code] == [0, 0, 13])
            for answer in [night, status, health] {
                #expect(answer.output.contains("would fail on this machine"), "\(answer)")
            }
            try await controller.backup()
            try await controller.waitUntilWell()
        }
    }
}
