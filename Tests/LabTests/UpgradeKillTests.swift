import Testing

extension LabSuite {
    /// SIGKILL of the controller in any step or gate of an upgrade costs nothing but a `resume`.
    @Suite("upgrading Kubernetes while the controller is killed in every step")
    struct UpgradeKillTests {
        @Test("the upgrade ends as an undisturbed one, and kubeadm was run once on each node")
        func eachStep() async throws {
            let words = ["rolling-upgrade"] + UpgradeDrill.inputs.filter { $0 != "--set" }
            try await UpgradeDrill.makeOld()
            let killed = try await upgrade("an upgrade with kills") {
                try await $0.run(words, killedIn: .eachStepAndGate, atLeast: 50)
            }
            try await UpgradeDrill.recreate()
            let undisturbed = try await upgrade("an upgrade without kills") { try await $0.run(words) }
            #expect(killed == undisturbed, "\(killed.difference(from: undisturbed))")
        }

        /// Watches the cluster during `work`, and returns the state of the hosts afterwards.
        private func upgrade(
            _ name: String,
            work: @Sendable @escaping (Controller) async throws -> Void
        ) async throws -> [String] {
            let controller = try Controller()
            let (watch, _) = try await OutageWatch.during {
                try await Clients.undisturbed(by: name) { try await work(controller) }
            }
            print(watch.summary)
            #expect(watch.faults.isEmpty, "never two masters, never two workers, never a load balancer: \(watch)")
            let run = try #require(try await controller.runs().first)
            #expect(run.status == "done" && run.exitCode == 0, "\(run)")
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new, name)
            // Whichever master was first: the one that leads etcd comes last.
            var calls: [[String]] = []
            for node in UpgradeDrill.nodes { calls.append(try await UpgradeDrill.calls(on: node)) }
            #expect(calls.prefix(3).count { $0 == ["kubeadm upgrade apply", "done"] } == 1, "\(name): \(calls)")
            #expect(calls.count { $0 == ["kubeadm upgrade node", "done"] } == calls.count - 1, "\(name): \(calls)")
            return try await UpgradeDrill.end(of: run.run)
        }
    }
}
