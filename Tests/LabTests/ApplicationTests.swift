import Foundation
import Testing

extension LabSuite {
    @Suite("what ran before a run runs afterwards")
    struct ApplicationTests {
        private let lab = Lab.here
        private let workers = ["worker1", "worker2"]

        /// Types the `resume` that the message has printed.
        private func resume(after held: Answer, _ controller: Controller) async throws {
            let run = try #require(held.errors.firstMatch(of: /fix the cause, then rollbook resume (\S+)\./)).1
            let resumed = try await controller.resume(String(run))
            print(resumed.output)
            #expect(resumed.code == 0, "\(resumed)")
        }

        @Test("a DaemonSet that does not start after a reboot holds the run before the next worker")
        func daemonSet() async throws {
            let controller = try Controller.impatient()
            try await lab.apply("ingress-daemons.yaml")
            try await lab.kubectl("--request-timeout 0 -n edge rollout status daemonset/ingress --timeout 2m")
            for worker in workers { try await lab.shell(worker, "touch /srv/edge/broken /run/reboot-required") }
            let finding = "worker1: DaemonSet edge/ingress is not ready again"
            let held = try await controller.run(["host-maintenance", "--on=workers"], code: 14, saying: finding)
            print(held.errors)
            #expect(held.errors.contains("CrashLoopBackOff") && !held.errors.contains("worker2 node.cordon"), "\(held)")
            #expect(held.errors.contains("--ignore application/edge/ingress@worker1"), "\(held)")
            #expect(try await lab.kubectl("-n edge get daemonset ingress -o jsonpath={.status.numberReady}") == "1")

            for worker in workers { try await lab.shell(worker, "rm /srv/edge/broken") }
            // That ends its back-off.
            try await lab.kubectl("-n edge delete pods --field-selector spec.nodeName=worker1")
            try await resume(after: held, controller)

            try await lab.kubectl("-n edge create deployment broken --image lab.local/none:1")
            try await controller.waitUntilWell()
            let health = try await controller.health()
            #expect(health.code == 0 && health.output.contains("no ready pod: edge/broken"), "\(health)")
            try await lab.kubectl("delete namespace edge --wait=false")
        }

        @Test("a master without DNS does not excuse the workers")
        func dns() async throws {
            let controller = try Controller.impatient()
            try await lab.play("health-faults.sh", on: ["master3"], "dns-blocked", "make")
            let faults = text(of: lab.scene("health-faults.sh"))
            for worker in workers { try await lab.shell(worker, #"printf %s "$1" >/root/faults"#, faults) }
            let script = "sh -e /root/faults dns-blocked make && touch /run/cut"
            let step = "{ uses: shell.run, with: { probe: 'test -e /run/cut', script: '\(script)' } }"
            let stage = "{ name: Own, on: workers, serial: 1, compareHealth: true, steps: [\(step)] }"
            try controller.write("format: 1\nrunbook: own\nsummary: A test\nstages: [\(stage)]\n", to: "own.yaml")
            let held = try await controller.run(["own.yaml"], code: 14, saying: "worker1: cluster DNS")
            print(held.errors)
            #expect(!held.errors.contains("worker2 shell.run begins"), "\(held)")

            try await lab.play("health-faults.sh", on: ["worker1"], "dns-blocked", "undo")
            try await lab.shell("worker2", ": >/root/faults")
            try await resume(after: held, controller)
            try await lab.play("health-faults.sh", on: ["master3"], "dns-blocked", "undo")
        }

        @Test("a patch round of a busy cluster is not held, and plan and result name the Services that a client lost")
        func noticed() async throws {
            let controller = try Controller()
            try await lab.play("security-updates.sh", on: workers, "reboot")
            try await lab.play("watched-services.sh", on: ["master1"], "start")
            try await lab.whileBusy {
                let plan = try await controller.rollbook("plan", "host-maintenance", "--on=workers", "-v")
                print(plan.lines.prefix(30).joined(separator: "\n"))
                for words in ["single: it has one ready replica", "pair: all its replicas", "tied: its selector"] {
                    #expect(plan.output.contains("Deployment watched/\(words)"), "\(plan)")
                }
                #expect(!plan.output.contains("Deployment watched/guarded"), "\(plan)")
                print(
                    try await controller.run(["host-maintenance", "--on=workers"], saying: "had no ready pod").errors
                )
            }
            let client = try await lab.shell("master1", text(of: lab.scene("watched-services.sh")), "stop")
            let shown = try await controller.rollbook("show").lines.filter { $0.hasPrefix("  apps") }
            print(shown.joined(separator: "\n") + "\nseconds without an answer, as the client saw them:\n" + client)
            let page = try await controller.rollbook("show", "--html", "-").output
            for words in client.split(separator: "\n").map({ $0.split(separator: " ") }) {
                // A pod takes 8 s to start. A single request can also fail while kube-proxy learns of a pod's end.
                let wasDown = try #require(Int(words[1])) >= 8
                #expect(wasDown == (words[0] != "guarded"), "\(client)")
                #expect(
                    shown.contains { $0.contains("watched/\(words[0]) had no ready pod for") } == wasDown,
                    "\(shown)"
                )
                #expect(page.contains("\(words[0]) had no ready pod for") == wasDown)
            }
        }

        @Test(
            "the upgrade of a busy cluster is not held, and keeps its backup, whatever root has set up"
        )
        func upgraded() async throws {
            let controller = try Controller.lasting("busy")
            try HandMadeTests.namePatches(for: controller)
            try await lab.play("root-preferences.sh", on: UpgradeDrill.masters.dropFirst() + workers)
            try await lab.whileBusy {
                var process = controller.process(["run", "rolling-upgrade", "--yes"] + UpgradeDrill.inputs)
                process.deadline = .seconds(3000)
                let stopped = try await process.run { running in
                    try await running.line(with: "kubeadm.upgrade ok", within: .seconds(1200))
                    try running.interrupt()
                }
                print(stopped.errors)
                let upgrade = try #require(try await controller.runs().first).run
                for _ in 1...3 { try await controller.backup() }
                #expect(try await controller.backups().backups.contains { $0.id == upgrade })
                let rollback = try await controller.rollbook("plan", "upgrade-rollback", "--confirm", "lab")
                #expect(rollback.code == 0 && rollback.output.contains(upgrade), "\(rollback)")

                try await Clients.undisturbed(by: "a busy upgrade") {
                    var resuming = controller.process(["resume", upgrade])
                    resuming.deadline = .seconds(3000)
                    let resumed = try await resuming.run()
                    print(resumed.errors + resumed.output)
                    try #require(resumed.code == 0, "\(resumed)")
                }
            }
        }

        @Test("that upgrade is rolled back")
        func rolledBack() async throws {
            let controller = try Controller.lasting("busy")
            try await controller.run(["upgrade-rollback", "confirm=lab"], saying: "workloads have their pods")
            #expect(try await UpgradeDrill.nodes()["worker2"]?.version == "v\(UpgradeDrill.old)")
        }
    }
}
