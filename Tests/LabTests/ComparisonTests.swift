import Foundation
import Testing

extension LabSuite {
    @Suite("a run that leaves the cluster worse says so")
    struct ComparisonTests {
        /// A fault of `health-faults.sh`, which is planted on its host when a step starts.
        private struct Damage: Sendable {
            let fault: String
            let host: String
            let step: String
            let finding: String
        }

        private let lab = Lab.here

        private func controller() async throws -> Controller {
            try await lab.heal()
            let controller = try Controller.impatient()
            try await controller.waitUntilWell()
            return controller
        }

        /// Runs a runbook with the damage planted in its middle, and removes the damage after `body`.
        private func run(
            _ words: [String],
            with damage: Damage,
            _ controller: Controller,
            then body: (Answer) async throws -> Void
        ) async throws {
            var process = controller.process(["run"] + words + ["--yes"])
            process.deadline = .seconds(900)
            let outcome = await Result {
                let answer = try await process.run { [lab] running in
                    try await running.line(with: "\(damage.step) begins", within: .seconds(600))
                    try await lab.play("health-faults.sh", on: [damage.host], damage.fault, "make")
                }
                print(String(answer.errors.split(separator: "\n").last ?? ""))
                #expect(answer.errors.contains("worse than before the run: \(damage.finding)"), "\(answer)")
                try await body(answer)
            }
            // If the run ended before the damage was planted, the undo fails too, and must not hide the cause.
            let undone = await Result {
                try await lab.play("health-faults.sh", on: [damage.host], damage.fault, "undo")
            }
            try outcome.get()
            try undone.get()
        }

        /// The run stops after one host, and ends with 0 when it is resumed without the damage.
        private func expectStop(_ words: [String], with damage: Damage, _ controller: Controller) async throws {
            try await run(words, with: damage, controller) { answer in
                #expect(answer.code == 14 && answer.errors.ranges(of: " \(damage.step) begins").count == 1, "\(answer)")
                let origin = answer.errors.firstMatch(of: /first seen after (.*?)\. The run/)
                #expect(origin?.1.contains(damage.step) == true, "\(answer)")
            }
            let resumed = try await controller.resume()
            #expect(resumed.code == 0, "\(resumed)")
            let page = try await controller.rollbook("show", "--html", "-")
            #expect(page.output.contains("before: healthy") && page.output.contains("after: "), "\(page.code)")
        }

        @Test("DNS is blocked on a worker; the printed --ignore continues a user's runbook")
        func ownRunbook() async throws {
            let controller = try await controller()
            let step = "{ uses: shell.run, with: { probe: 'test -e /run/own', script: 'sleep 5; touch /run/own' } }"
            let stage = "{ name: Own, on: masters, takeOut: [api], steps: [\(step)] }"
            try controller.write("format: 1\nrunbook: own\nsummary: A test\nstages: [\(stage)]\n", to: "own.yaml")
            let damage = Damage(
                fault: "dns-blocked",
                host: "worker2",
                step: "shell.run",
                finding: "worker2: cluster DNS"
            )
            try await run(["own.yaml"], with: damage, controller) { answer in
                #expect(answer.code == 14 && !answer.errors.contains("master2 shell.run"), "\(answer)")
                let names = try #require(answer.errors.firstMatch(of: /--ignore (\S+)/)).1
                let resumed = try await controller.resume("--ignore", String(names))
                #expect(resumed.code == 0 && resumed.output.contains("new in health: worker2"), "\(resumed)")
                #expect(try await controller.rollbook("show").output.contains("ignored   \(names)"))
                // The damage is older than this run, so it blocks nothing.
                try await lab.shell("master1", "rm /run/own")
                try await controller.run(["own.yaml", "--on=master1"])
                for master in ["master1", "master2", "master3"] { try await lab.shell(master, "rm /run/own") }
            }
        }

        @Test("a webhook loses its pods while certificates are renewed")
        func certificates() async throws {
            let damage = Damage(fault: "no-webhook", host: "master3", step: "certificates.renew", finding: "webhook")
            try await expectStop(
                ["certificates-renew", "--within", "370d", "--on=master1:master2"],
                with: damage,
                try await controller()
            )
        }

        @Test("a worker loses its Services while the control plane gets a flag")
        func settings() async throws {
            let controller = try await controller()
            try controller.write("format: 1\napiServer:\n  flags: { event-ttl: 2h }\n", to: "settings.yaml")
            let finding = "worker1: it cannot reach the Service kubernetes"
            let damage = Damage(
                fault: "service-blocked",
                host: "worker1",
                step: "controlplane.settings",
                finding: finding
            )
            try await expectStop(["control-plane-settings", "--file", "settings.yaml"], with: damage, controller)
        }

        @Test("HAProxy stops on a load balancer while the workers are patched")
        func patching() async throws {
            let controller = try await controller()
            let workers = ["worker1", "worker2"]
            try await lab.play("security-updates.sh", on: workers)
            let damage = Damage(
                fault: "haproxy",
                host: "lb2",
                step: "host.patch",
                finding: "lb2: haproxy is not running"
            )
            try await expectStop(["host-maintenance", "--on", "workers"], with: damage, controller)
            for worker in workers {
                try await lab.shell(worker, "dpkg -P lab-kernel lab-held; rm /etc/apt/sources.list.d/security.list")
            }
        }

        @Test("CoreDNS loses its pods while the load balancers are configured")
        func loadBalancers() async throws {
            let finding = "cluster DNS has no ready pod"
            let damage = Damage(
                fault: "no-dns",
                host: "master1",
                step: "loadBalancer.configure-proxy",
                finding: finding
            )
            try await expectStop(["load-balancers-configure", "--overwrite"], with: damage, try await controller())
        }

        @Test("a runbook without turns ends with 13")
        func atEnd() async throws {
            let damage = Damage(
                fault: "dns-blocked",
                host: "worker2",
                step: "etcd.join",
                finding: "worker2: cluster DNS"
            )
            let replacement = ["etcd-member-replace", "--host", "master2", "--reason", "bad-disk"]
            try await run(replacement, with: damage, try await controller()) { answer in
                #expect(answer.code == 13, "\(answer)")
            }
        }
    }
}
