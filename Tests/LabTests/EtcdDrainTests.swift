import Testing

extension LabSuite {
    /// These need `lab up --external-etcd --old-etcd`.
    ///
    /// The clients are so busy that etcd always has open writes.
    @Suite("an old external etcd stops without a failed write", .enabled(if: Lab.topology == .external))
    struct EtcdDrainTests {
        private let lab = Lab.here

        private func follower(_ drill: EtcdDrill) async throws -> String {
            let leader = try await drill.leader
            return try #require(drill.members.first { $0 != leader })
        }

        /// Stops and starts a follower three times, and then reboots it three times.
        private func expectUnnoticedStops(_ drill: EtcdDrill, of form: String) async throws {
            let host = try await follower(drill)
            let stages = ["[{ uses: etcd.park }, { uses: etcd.start }]", "[{ uses: reboot }]"].flatMap { steps in
                Array(repeating: "on: \(host), steps: \(steps), gate: [etcd.healthy]", count: 3)
            }
            let named = stages.enumerated().map { "{ name: Stop \($0), \($1) }" }.joined(separator: ", ")
            try drill.controller.write("format: 1\nrunbook: own\nsummary: A test\nstages: [\(named)]\n", to: "own.yaml")
            try await Clients.undisturbed(by: "six stops of etcd's \(form)", busy: true) {
                try await drill.controller.run(["own.yaml"])
            }
            try await drill.expectWhole()
        }

        private func expectNoRules(_ drill: EtcdDrill) async throws {
            for host in drill.members { #expect(try await !lab.shell(host, "nft list tables").contains("rollbook")) }
        }

        @Test("a restart by hand cuts writes, and Rollbook's stops and reboots of a unit cut none")
        func unit() async throws {
            let drill = try await EtcdDrill()
            let host = try await follower(drill)
            let byHand = try await Clients.during(busy: true) {
                try await lab.shell(host, "for n in $(seq 15); do systemctl restart etcd; sleep 3; done")
            }
            try #require(!byHand.failed("write").hasPrefix("0 of"), "this etcd needs no drain: \(byHand.summary)")
            print("clients, 15 restarts by hand: \(byHand.summary)")

            try await expectUnnoticedStops(drill, of: "unit")
            try await expectNoRules(drill)
        }

        @Test("stops, reboots and restarts of a static pod cut none either")
        func staticPod() async throws {
            let drill = try await EtcdDrill()
            try await expectUnnoticedStops(drill, of: "static pod")
            // The first stages of etcd-ca-rotate. Its later ones drain API servers, which closes these clients' connections.
            let restarts = """
                format: 1
                runbook: own
                summary: A test
                stages:
                  - { name: Create, on: etcd, serial: 1, steps: [{ uses: ca.rotate-etcd, with: { phase: create } }] }
                  - { name: Accept, on: etcd, takeOut: [etcd], steps: [{ uses: ca.rotate-etcd, with: { phase: accept } }] }

                """
            try drill.controller.write(restarts, to: "own.yaml")
            try await Clients.undisturbed(by: "a restart of each static pod", busy: true) {
                try await drill.controller.run(["own.yaml"])
            }
            try await expectNoRules(drill)
        }
    }
}
