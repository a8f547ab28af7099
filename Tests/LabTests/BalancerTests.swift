import Foundation
import Synchronization
import TestSupport
import Testing

extension LabSuite {
    @Suite("configuring load balancers, and drills")
    struct BalancerTests {
        private let lab = Lab.here
        private let hosts = ["lb2", "lb1"]
        private let configure = ["load-balancers-configure", "overwrite=true"]

        /// Runs `body`, and puts the lab's own configuration back.
        private func restoring(_ body: (Controller) async throws -> Void) async throws {
            try await lab.heal()
            let controller = try Controller()
            for host in hosts { try await lab.shell(host, "tar -C /etc -cf /root/own.tar haproxy keepalived") }
            var failure: (any Error)?
            do { try await body(controller) } catch { failure = error }
            try await controller.abandonLast()
            for host in hosts {
                try await lab.shell(
                    host,
                    "rm -f /etc/haproxy/conf.d/*; tar -C /etc -xf /root/own.tar; ip link del spare0 || :; systemctl restart haproxy keepalived"
                )
            }
            try await lab.shell("lb1", "timeout 30 sh -c 'until ip -4 addr | grep -q /32; do sleep 0.5; done'")
            try await lab.heal()
            if let failure { throw failure }
        }

        private func files() async throws -> String {
            var all = ""
            for host in hosts {
                all += try await lab.shell(
                    host,
                    "systemctl is-active haproxy keepalived; find /etc/haproxy /etc/keepalived -type f | sort | xargs md5sum"
                )
            }
            return all
        }

        private func ask(_ command: String) async throws -> String {
            try await lab.shell(
                "lb1",
                #"python3 -c 'import socket, sys; s = socket.socket(1); s.connect("/run/haproxy/admin.sock"); s.send(sys.argv[1].encode() + b"\n"); print(s.makefile().read())' "$1""#,
                command
            )
        }

        @Test(
            "a sound configuration stays; a made one keeps drains, survives kills, and refuses to lose a change by hand"
        )
        func configured() async throws {
            try await restoring { controller in
                try await controller.expectIdle(configure[0])
                _ = try await ask("set server k8s-api-backend/master3 state drain")
                try await Clients.undisturbed(by: configure[0]) {
                    try await controller.run(configure, killedIn: .eachStep)
                }
                #expect(try await ask("show stat").firstMatch(of: /master3,.*DRAIN/) != nil)
                #expect(try await ask("show stat").contains("kubernetes-api,FRONTEND"))
                #expect(try await controller.bash("grep -r labvrrp1 \(controller.state)").code == 1)
                try await controller.expectIdle(configure[0])
                try await lab.shell("lb1", "sed -i 's/retries 3/retries 9/' /etc/haproxy/conf.d/*.cfg")
                try await controller.run([configure[0]], code: 4, saying: "- retries 9")
            }
        }

        @Test("a reinstalled load balancer gets its programs although Rollbook is killed, and then takes over")
        func reinstalled() async throws {
            try await lab.heal()
            let controller = try Controller()
            // Hosts of this kind have neither HAProxy nor keepalived.
            try await lab.run("reinstall", "--kind", "ubuntu", "lb2")
            try await controller.run(["firewall-open", "clients=10.77.0.0/24", "--on=lb2"])
            try await Clients.undisturbed(by: "a reinstalled load balancer") {
                let kinds = try await controller.run(configure, killedIn: .eachKind)
                #expect(kinds.contains("loadBalancer.install"))
            }
            try await controller.expectIdle(configure[0])

            try await lab.shell("lb1", "systemctl stop keepalived haproxy")
            try await lab.shell("lb2", "timeout 30 sh -c 'until ip -4 addr | grep -q 10.77.0.100/; do sleep 0.5; done'")
            #expect(try await lab.kubectl("get --raw /readyz") == "ok")
        }

        @Test("behind a shared HAProxy, a master is replaced in this cluster's backend, and the other's stays")
        func shared() async throws {
            try await restoring { controller in
                try await lab.play("shared-proxy.sh", on: hosts)
                let staging = "cat /etc/haproxy/conf.d/05-staging.cfg"
                let before = try await lab.shell("lb1", staging)
                try await controller.run(configure, code: 4, saying: "also serves other traffic")
                try controller.write(
                    """
                    { format: 1, runbook: one, summary: s, stages: [{ name: s, on: loadBalancers, serial: 1,
                      steps: [{ uses: loadBalancer.configure-proxy, with: { serversOnly: true, replaced: old } }] }] }
                    """,
                    to: "one.yaml"
                )
                try await controller.run(["./one.yaml"])
                for host in hosts { #expect(try await lab.shell(host, staging) == before) }
                let loaded = try await ask("show servers state").matches(of: /\n\d+ (\S+) \d+ (\S+)/)
                #expect(
                    loaded.map { "\($0.1)/\($0.2)" }.sorted()
                        == (1...3).map { "k8s-api-backend/master\($0)" } + ["staging/master1", "staging/old"]
                )
                try await controller.expectIdle(configure[0])
            }
        }

        @Test("invalid and harmful configurations leave the service untouched, or are rolled back")
        func harmful() async throws {
            let rows = text(of: lab.scene("bad-configurations")).split(separator: "\n").filter { !$0.hasPrefix("#") }
                .map { $0.components(separatedBy: " | ") }
            try await restoring { controller in
                for host in hosts {
                    try await lab.shell(
                        host,
                        "ip link add spare0 up type veth peer name spare1; ip link set spare1 up; ip addr add 192.0.2.9/32 dev spare0"
                    )
                }
                let before = try await files()
                try await Clients.undisturbed(by: "\(rows.count) bad configurations") {
                    for row in rows {
                        let kind = row[0] == "proxy" ? "proxy" : "vip"
                        let template = text(of: lab.scene("\(row[0]).template")).replacing(
                            row[1],
                            with: row[2].replacing(";", with: "\n")
                        )
                        try controller.write(
                            template.replacing(/track_script \{ (.*) \}/) { "track_script {\n\($0.1)\n}" },
                            to: "bad"
                        )
                        try controller.write(
                            """
                            { format: 1, runbook: one, summary: s, stages: [{ name: s, on: loadBalancers, serial: 1,
                              steps: [{ uses: loadBalancer.configure-\(kind), with: { template: bad, overwrite: true } }] }] }
                            """,
                            to: "one.yaml"
                        )
                        let answer = try await controller.rollbook("run", "./one.yaml", "--yes", "--quiet")
                        print("\(row[2]): \(answer.errors.prefix { $0 != "\n" })")
                        #expect(
                            answer.code == (row[3] == "rolled back" ? 5 : 4) && answer.errors.contains(row[3]),
                            "\(row)"
                        )
                        if row[3] == "rolled back" {
                            let seconds = answer.errors.firstMatch(of: /after (\d+) s/).flatMap { Double($0.1) }
                            Figure.note("rollback of a load balancer", seconds: try #require(seconds))
                        }
                        try #require(try await files() == before)
                    }
                }
            }
        }

        @Test(
            "a standby that takes the VIP as well is rolled back, and clients are told of the holder again",
            arguments: [false, true]
        )
        func deaf(isNew: Bool) async throws {
            try await restoring { controller in
                // A holder that speaks version 2 is not heard either.
                let version = isNew ? "" : "version 3\n"
                let check = "vrrp_script proxy {\nscript \"/bin/systemctl is-active --quiet haproxy\"\n}\n"
                try controller.write(
                    check + "vrrp_instance VI_1 {\n\(version){{settings}}\ntrack_script {\nproxy\n}\n}\n",
                    to: "vip"
                )
                try controller.write(
                    """
                    { format: 1, runbook: one, summary: s, stages: [{ name: s, on: lb2,
                      steps: [{ uses: loadBalancer.configure-vip, with: { template: vip, overwrite: true } }] }] }
                    """,
                    to: "one.yaml"
                )
                if isNew {
                    try await lab.play("deaf-standby.sh", on: ["lb2"])
                } else {
                    try await lab.play("no-vrrp-password.sh", on: hosts)
                }
                let outcome = await Result {
                    try await controller.run(["./one.yaml"], code: 5, saying: "it now holds the VIP; rolled back")
                }
                let known = try await lab.shell("master1", "ip neighbour show to 10.77.0.100")
                let state = try await lab.shell("lb2", "systemctl is-active keepalived || :")
                if isNew { try await lab.shell("lb2", "nft delete table ip deaf; systemctl enable keepalived") }
                _ = try outcome.get()
                #expect(known.contains(try await lab.shell("lb1", "tr -d '\\n' </sys/class/net/host0/address")))
                #expect(state == (isNew ? "inactive\n" : "active\n"))
            }
        }

        @Test(
            "a failover that cannot happen is found, fails its drill, and passes once it is configured"
        )
        func compared() async throws {
            try await restoring { controller in
                try await lab.play("slow-failover.sh", on: hosts)
                let health = try await controller.health()
                #expect(
                    health.code == 13 && health.output.contains("would stay on a dead proxy")
                        && health.output.contains("up to 20 s"),
                    "\(health)"
                )
                try await controller.run(
                    ["failover-drill", "faults=proxy,kubelet", "duration=4m"],
                    code: 13,
                    saying: "FAIL (aborted) proxy"
                )
                try await controller.run(["failover-drill", "faults=keepalived,holder", "duration=8s"])
                try await controller.run(configure)
                let answer = try await controller.run(
                    ["failover-drill", "faults=proxy,keepalived,holder", "duration=8s"],
                    saying: "earlier gaps"
                )
                let gaps = Self.gaps(in: answer)
                #expect(gaps.count == 3)
                for (fault, gap) in zip(["proxy", "keepalived", "holder"], gaps) {
                    Figure.note("gap of the drill \(fault)", seconds: gap)
                }
                #expect(try await controller.rollbook("show", "--html", "-").output.contains("PASS holder"))
            }
        }

        /// Of writes over new connections, in seconds.
        private static func gaps(in answer: Answer) -> [Double] {
            answer.errors.matches(of: /new connections.*writes ([0-9.]+) s/).compactMap { Double($0.1) }
        }

        @Test("with controller and link gone, the host heals itself, and the drill reports its gap")
        func healed() async throws {
            let rounds = ProcessInfo.processInfo.environment["ROLLBOOK_DRILLS"].flatMap { Int($0) } ?? 1
            try await restoring { controller in
                try await controller.run(configure)
                for fault in repeatElement(
                    ["keepalived", "proxy", "holder", "apiserver", "etcd", "kubelet", "master"],
                    count: rounds
                ).joined() {
                    let told = Mutex(0.0)
                    let seen = try await Clients.during(dense: true) {
                        let answer = try await interrupt(fault, controller)
                        let gap = try #require(Self.gaps(in: answer).first, "\(answer)")
                        print(answer.lines.last ?? "")
                        told.withLock { $0 = gap }
                    }
                    let gap = told.withLock { $0 }
                    let independent = seen.longestGap(in: try await lastDrill())
                    print("drill \(fault): healed itself; told \(gap) s, independent \(independent) s")
                    #expect(independent.isFinite, "the probe wrote during the drill")
                    Figure.note("error of a drill's gap, \(fault)", seconds: abs(gap - independent))
                }
            }
        }

        /// From when to when its clients measured, in seconds since 1970.
        private func lastDrill() async throws -> ClosedRange<Double> {
            var spans: [ClosedRange<Double>] = []
            for master in UpgradeDrill.masters {
                let times = try await lab.shell(
                    master,
                    "stat -c %.3Y /run/rollbook-drill/*/clients.py /run/rollbook-drill/*/counts || :"
                )
                .split(separator: "\n").compactMap { Double($0) }
                if times.count == 2 { spans.append(times[0]...times[1]) }
            }
            return try #require(spans.max { $0.lowerBound < $1.lowerBound })
        }

        private func interrupt(_ fault: String, _ controller: Controller) async throws -> Answer {
            let first = try await controller.rollbook(
                "run",
                "failover-drill",
                "--yes",
                "--set",
                "faults=\(fault)",
                "--set",
                "duration=8s"
            ) { running in
                try await running.line(with: " is away", within: .seconds(150))
                try? running.kill()
            }
            let host = try #require(first.errors.firstMatch(of: /(\w+) … \w+ is away/), "\(first)").1
            try await lab.shell(
                String(host),
                """
                trap 'systemctl start ssh' EXIT; systemctl stop ssh; pkill -KILL -x sshd || :
                timeout 40 sh -c 'while [ -e /etc/systemd/system/rollbook-drill.timer ]; do sleep 0.5; done'
                """
            )
            return try await controller.resume()
        }
    }
}
