import Foundation
import Testing

extension LabSuite {
    @Suite("a user's own runbooks that take hosts out of service")
    struct TakeOutTests {
        private let lab = Lab.here
        private let balancers = ["lb1", "lb2"]

        /// Writes own.yaml: a stage with these keys that runs a script once on each host.
        private func write(_ keys: String, script: String, for controller: Controller) throws {
            let done = "/run/done-\(UUID().uuidString)"
            let step = "{ uses: shell.run, with: { probe: 'test -e \(done)', script: '\(script); touch \(done)' } }"
            let text = "format: 1\nrunbook: own\nsummary: A test\nstages: [{ name: Own, \(keys), steps: [\(step)] }]\n"
            try controller.write(text, to: "own.yaml")
        }

        /// Restarts each worker's ingress with a pause, and returns the HTTP statuses that a client got meanwhile.
        private func restartIngress(_ key: String) async throws -> Set<Substring> {
            let controller = try Controller()
            try write(
                "on: workers, \(key)",
                script: "systemctl stop lab-ingress; sleep 5; systemctl start lab-ingress; sleep 1",
                for: controller
            )
            try await lab.shell("master1", ": >/run/ingress.log; systemctl start lab-ingress-client")
            try await controller.run(["own.yaml"])
            let log = try await lab.shell("master1", "systemctl stop lab-ingress-client; cat /run/ingress.log")
            return Set(log.split(separator: "\n"))
        }

        @Test("a worker leaves the ingress backend before it changes, so no request fails; without takeOut some do")
        func ingress() async throws {
            try await lab.heal()
            let hosts = ["worker1", "worker2", "master1"] + balancers
            try await lab.play("ingress.sh", on: hosts, "on")
            let outcome = await Result {
                (try await restartIngress("takeOut: [pods]"), try await restartIngress("serial: 1"))
            }
            var notes = ""
            for balancer in balancers { notes += try await lab.shell(balancer, "ls /var/lib/rollbook-host/held") }
            try await lab.play("ingress.sh", on: hosts.reversed(), "off")
            let (takenOut, leftIn) = try outcome.get()
            #expect(takenOut == ["200"] && notes.isEmpty)
            #expect(leftIn.contains("503"))
        }

        @Test("failed requests are shown with their time and error, beside the step that ran then")
        func failedRequests() async throws {
            try await lab.heal()
            let controller = try Controller()
            try write(
                "on: loadBalancers, takeOut: [api]",
                script: "systemctl stop haproxy; sleep 2; systemctl start haproxy; sleep 8",
                for: controller
            )
            try await controller.run(["own.yaml"], saying: "rollbook show lists the failed requests")
            let shown = try await controller.rollbook("show")
            let line =
                /clients   20\d\d-\S+ during 2\.lb\d\.shell\.run[^:]*: \d+ writes? failed in [0-9.]+ s: no answer, curl: \(7\)/
            #expect(shown.output.contains(line), "\(shown)")
            let left = try await lab.shell("master1", "systemctl list-units --no-legend 'rollbook-availability-*'")
            #expect(left.isEmpty)
            #expect(try await lab.kubectl("-n kube-system get cm rollbook-availability --ignore-not-found") == "")
        }

        @Test(
            "keepalived that a lost run left stopped is started before another load balancer leaves; an operator's stays"
        )
        func leftWithoutKeepalived() async throws {
            try await lab.heal()
            let controller = try Controller()
            try write("on: lb1, takeOut: [vip]", script: "true", for: controller)
            try await lab.shell("lb2", "systemctl stop keepalived")
            try await controller.run(["own.yaml"], code: 4, saying: "no other load balancer serves")
            try await lab.shell("lb2", "echo stopped >/run/rollbook-vip-released")
            try await controller.run(["own.yaml"], killedIn: .eachKind)
            for balancer in balancers {
                try await lab.shell(balancer, "systemctl is-active keepalived; test ! -e /run/rollbook-vip-released")
            }
        }
    }
}
