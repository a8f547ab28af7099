import Testing

extension LabSuite {
    @Suite("a changed controller manager is tested as leader")
    struct LeaderTests {
        private let lab = Lab.here

        @Test("a file that only the leader reads stops the run at the first master, and the printed retry finishes it")
        func crashesAsLeader() async throws {
            let controller = try Controller()
            let step = "{ uses: controlplane.restart, with: { component: kube-controller-manager } }"
            let stage = "{ name: Restart, on: masters, serial: 1, steps: [\(step)] }"
            try controller.write("format: 1\nrunbook: own\nsummary: A test\nstages: [\(stage)]\n", to: "own.yaml")
            let authority = "/etc/kubernetes/pki/ca.crt"
            try await lab.shell("master1", "cp \(authority) /root/ca.crt; cat /root/ca.crt >>\(authority)")
            let stopped = try await controller.run(["own.yaml"], code: 5, saying: "expected 1 certificate, found 2")
            #expect(!stopped.errors.contains("master2 controlplane.restart"), "\(stopped)")

            try await lab.shell("master1", "cat /root/ca.crt >\(authority)")
            let retry = try #require(stopped.errors.firstMatch(of: /rollbook resume (\S+) --retry (\S+)\.\s/))
            let resumed = try await controller.resume(String(retry.1), "--retry", String(retry.2))
            #expect(resumed.code == 0, "\(resumed)")
            try await lab.play("sign-request.sh", on: ["master1"])
        }
    }
}
