import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// Every check of preflight made to fail for real on a host, found with its reason and remedy, and found well afterwards.
    ///
    /// Where a fault cannot be made in a container, the case says what it does instead. Swap is shared with the machine that the lab runs on, so its case
    /// is about the next boot.
    @Suite("preflight's findings")
    struct PreflightFailureTests {
        static let cases =
            PreflightFailure.ofHosts + PreflightFailure.ofPackages + PreflightFailure.ofNodes
            + PreflightFailure.ofNetwork
            + PreflightFailure.ofLoadBalancers + PreflightFailure.ofControlPlanes

        private static func plan(_ controller: Controller, _ failure: PreflightFailure) async throws -> Answer {
            try await controller.process(
                ["plan", "preflight", "-v", "--check", "--set", "fix=true", "--only", failure.check]
                    + failure.on.flatMap { ["--on", $0] } + failure.more
            ).run()
        }

        /// The lab's inventory only warns of a slow disk, which this machine may really have.
        private static func strictController() throws -> Controller {
            let controller = try Controller()
            let strict = text(of: controller.inventory).replacing("severity: warn", with: "severity: fail")
            try controller.write(strict, to: "inventory.yaml")
            return controller
        }

        private static func plain(_ text: String) -> String {
            text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }

        @Test("what is broken is found with its reason, and found well when it is put back", arguments: cases)
        func finds(_ failure: PreflightFailure) async throws {
            let controller = try Controller()
            let outcome = await Result {
                try await failure.doBreak()
                return try await Self.plan(Self.strictController(), failure)
            }
            try await failure.heal()
            let found = try outcome.get()
            #expect(failure.codes.contains(found.code), "\(found)")
            for text in failure.found { #expect(Self.plain(found.output).contains(text), "\(found)") }
            guard failure.more.isEmpty else { return }
            let after = try await Self.plan(controller, failure)
            #expect(after.code == 0, "found well afterwards: \(after)")
            for text in failure.found { #expect(!Self.plain(after.output).contains(text), "\(after)") }
        }

        /// A kernel that can load the module it lacks is not to be had here, so `modinfo` and `modprobe` are scripts.
        private static let fixable = PreflightFailure(
            "a package that is not held, a module that is not loaded",
            "packages",
            on: ["worker2"],
            PreflightFailure.hiddenOverlay + """
                keep /etc/modules-load.d; rm -f /etc/modules-load.d/*; made /etc/modules-load.d/90-rollbook.conf
                echo 'echo /lib/modules/overlay.ko' | fake modinfo
                echo '[ "$1" != overlay ] || umount /proc/filesystems' | fake modprobe
                apt-mark -q unhold kubelet >/dev/null
                """,
            undo: "umount /proc/filesystems 2>/dev/null; apt-mark -q hold kubelet >/dev/null; :",
            finds: []
        )

        @Test("what a run fixes stays fixed after a restart, and a second run has nothing to do")
        func fixes() async throws {
            let controller = try Controller()
            let scope = [
                "preflight", "--fix", "--on", "worker2", "--only", "packages", "--only", "modules",
            ]
            for host in RollingRunTests.hosts {
                try await Lab.here.shell(host, "rm -f /var/lib/rollbook-host/owner")
            }
            let state = "apt-mark showhold; cat /etc/modules-load.d/90-rollbook.conf"
            let outcome = await Result {
                try await Self.fixable.doBreak()
                let found = try await controller.process(["plan", "--check", "-v"] + scope).run()
                #expect(found.code == 15, "\(found)")
                for command in ["$ apt-mark hold kubelet", "$ modprobe overlay", "+ overlay"] {
                    #expect(found.output.contains(command), "\(found)")
                }
                try await controller.run(scope, killedIn: .eachKind)
                let fixed = try await Lab.here.shell("worker2", state)
                #expect(fixed.contains("kubelet\n") && fixed.contains("\noverlay\n"), "\(fixed)")
                try await Lab.here.run("fault", "power", "off", "worker2")
                try await Lab.here.run("fault", "power", "on", "worker2")
                let after = try await controller.process(["plan", "--check"] + scope).run()
                #expect(after.code == 0 && after.output.contains("2 steps: 0 to do, 2 with nothing to do"), "\(after)")
                let second = try await controller.process(["run", "--yes"] + scope).run()
                #expect(second.code == 0, "\(second)")
                #expect(try await Lab.here.shell("worker2", state) == fixed)
            }
            try await Self.fixable.heal()
            try await Lab.here.heal()
            try outcome.get()
        }

        @Test(
            "on a sound cluster the whole of preflight finds nothing to do, and every one of its checks has a case that fails it"
        )
        func everything() async throws {
            let controller = try Controller()
            let before = ContinuousClock.now
            let plan = try await controller.rollbook("plan", "preflight", "--check", "-v")
            let time = ContinuousClock.now - before
            #expect(plan.code == 0 && plan.output.contains(" steps: 0 to do, "), "\(plan)")
            #expect(!plan.output.contains("BLOCKED"), "\(plan)")
            Figure.note("preflight of seven hosts", time)
            let checks = Set(plan.output.matches(of: /preflight\.([a-z-]+)/).map { String($0.1) })
            #expect(checks == Set(Self.cases.map(\.check)), "\(checks)")
            try await controller.run(["preflight"], saying: "preflight done")
        }
    }
}
