import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// The rolling upgrade of a cluster under load.
    @Suite("upgrading Kubernetes")
    struct UpgradeTests {
        private static let arguments = ["rolling-upgrade"] + UpgradeDrill.inputs
        private static var clients: Regex<(Substring, Substring, Substring, Substring, Substring)> {
            /([0-9]+) of [0-9]+ reads failed, longest gap ([0-9.]+) s; ([0-9]+) of [0-9]+ writes failed, longest gap ([0-9.]+) s/
        }

        @Test(
            "a version that cannot be reached is refused before anything is changed",
            arguments: [
                (Lab.minor(2) + ".1", "upgrade.compatible: there is no repository"),
                (Lab.minor(-1) + ".9", "upgrade.ready: \(Lab.minor(-1)).9 would be a downgrade"),
            ]
        )
        func refused(version: String, reason: String) async throws {
            try await UpgradeDrill.makeOld()
            let controller = try Controller()
            let answer = try await controller.rollbook("run", "rolling-upgrade", "--set", "version=\(version)", "--yes")
            #expect(answer.code == 4, "\(answer)")
            #expect(answer.errors.contains(reason), "\(answer)")
            #expect(
                try await UpgradeDrill.nodes().values.allSatisfy {
                    $0.version == "v\(UpgradeDrill.old)" && !$0.isCordoned
                }
            )
        }

        @Test(
            "a budget holds a drain: it ends at its limit, names pods and budget, and abandoned the node is as before"
        )
        func blockedDrain() async throws {
            try await UpgradeDrill.makeOld()
            let controller = try Controller()
            let file = controller.folder.path + "/drain-one.yaml"
            try Data(
                """
                format: 1
                runbook: drain-one
                summary: Empty one worker
                stages:
                  - name: Drain
                    on: worker1
                    steps:
                      - uses: node.cordon
                      - { uses: node.drain, with: { timeout: 15s } }

                """.utf8
            ).write(to: URL(filePath: file))
            // One pod of the budget may go, and with the other worker closed nothing takes its place.
            _ = try await UpgradeDrill.kubectl("cordon", "worker2")
            let late = try await controller.rollbook("run", file, "--yes")
            #expect(late.code == 14, "\(late)")
            let words = late.output + late.errors
            #expect(words.contains("PodDisruptionBudget demo/web"), "\(late)")
            #expect(words.contains("demo/web-"), "\(late)")
            #expect(words.contains("rollbook abandon"), "\(late)")
            #expect(try await UpgradeDrill.nodes()["worker1"]?.isCordoned == true)
            let run = try #require(try await controller.runs().first)
            let given = try await controller.rollbook("abandon", run.run, "--yes")
            #expect(given.code == 0, "\(given)")
            #expect(try await UpgradeDrill.nodes()["worker1"]?.isCordoned == false)
            #expect(try await UpgradeDrill.nodes()["worker2"]?.isCordoned == true)
            _ = try await UpgradeDrill.kubectl("uncordon", "worker2")

            _ = try await UpgradeDrill.kubectl("-n", "demo", "rollout", "status", "deployment/web", "--timeout=60s")
            _ = try await UpgradeDrill.kubectl(
                "-n",
                "demo",
                "patch",
                "pdb",
                "web",
                "-p",
                #"{"spec":{"minAvailable":4}}"#
            )
            let refused = try await controller.rollbook("run", file, "--yes")
            _ = try await UpgradeDrill.kubectl(
                "-n",
                "demo",
                "patch",
                "pdb",
                "web",
                "-p",
                #"{"spec":{"minAvailable":3}}"#
            )
            #expect(refused.code == 4, "\(refused)")
            #expect((refused.output + refused.errors).contains("demo/web"), "\(refused)")
            #expect(try await UpgradeDrill.nodes().values.allSatisfy { !$0.isCordoned })
        }

        /// Upgrades while kubeadm and the controller are killed on a master, then the controller twice more, and goes on each time.
        private func upgradeWithKills(_ controller: Controller) async throws {
            var moments = [
                "master2 kubeadm.upgrade begins", "master2 kubelet.upgrade begins", "worker1 node.drain begins",
            ]
            var arguments = ["run"] + Self.arguments + ["--yes"]
            for _ in 0..<10 {
                var process = controller.process(arguments)
                process.deadline = .seconds(1800)
                let moment = moments.first
                let answer = try await process.run { running in
                    // It may end with a step to retry before.
                    guard let moment, (try? await running.line(with: moment, within: .seconds(1700))) != nil else {
                        return
                    }
                    try await Task.sleep(for: .seconds(4))
                    try? running.kill()
                }
                if answer.code == 0 { break }
                if answer.code == -9 { moments.removeFirst() }
                let run = try #require(try await controller.runs().first, "\(answer)")
                arguments = ["resume", run.run]
                // What failed is tried again only when told so, by the words of the message.
                if let step = answer.errors.firstMatch(of: /--retry ([A-Za-z0-9.-]+)/)?.1 {
                    arguments += ["--retry", String(step)]
                } else {
                    try #require(answer.code == -9, "\(answer)")
                }
            }
            #expect(moments.isEmpty)
        }

        @Test(
            "upgraded under load, killed in kubeadm, in a drain and in a kubelet's restart, and resumed: nobody notices"
        )
        func upgraded() async throws {
            try await UpgradeDrill.makeOld()
            let drill = try await EtcdDrill()
            let controller = drill.controller
            // An operator's own cordon is to stay; so the other worker's pods have nowhere to go for a while.
            _ = try await UpgradeDrill.kubectl("cordon", "worker2")
            _ = try await UpgradeDrill.kubectl(
                "-n",
                "demo",
                "patch",
                "pdb",
                "web",
                "-p",
                #"{"spec":{"minAvailable":0}}"#
            )
            try await Lab.here.kubectl(#"-n demo patch pdb store -p {"spec":{"maxUnavailable":2}}"#)
            try await Lab.here.play("kill-kubeadm.sh", on: ["master2"])
            let (watch, _) = try await OutageWatch.during(operators: ["worker2"]) {
                try await drill.writing(through: drill.members, within: .seconds(3600)) {
                    try await upgradeWithKills(controller)
                }
            }
            try await Lab.here.shell("master2", "test -e /run/kubeadm-was-killed")
            print("who was out: \(watch.summary)")
            #expect(watch.looksWithOneOut > 15 && watch.faults.isEmpty, "\(watch)")
            let found = try await UpgradeDrill.nodes()
            for name in UpgradeDrill.nodes {
                #expect(found[name]?.version == "v\(UpgradeDrill.new)", "\(name)")
                #expect(found[name]?.isCordoned == (name == "worker2"), "\(name)")
                let held = try await Lab.here.shell(name, "apt-mark showhold | tr '\\n' ' '")
                #expect(held.contains("kubeadm kubectl kubelet"), "\(name): \(held)")
            }
            _ = try await UpgradeDrill.kubectl("uncordon", "worker2")
            for balancer in ["lb1", "lb2"] {
                let left = try await Lab.here.shell(balancer, "ls /var/lib/rollbook-host/held 2>/dev/null | wc -l")
                #expect(left.trimmingCharacters(in: .whitespacesAndNewlines) == "0", "\(balancer)")
            }
            let shown = try await controller.rollbook("show")
            let clients = try #require(shown.output.firstMatch(of: Self.clients), "\(shown)")
            print(clients.output.0)
            #expect(clients.output.1 == "0" && clients.output.3 == "0", "no request fails, and none is tried again")
            let gaps = [clients.output.2, clients.output.4].compactMap { Double($0) }
            Figure.note("gap that an interrupted upgrade reports", seconds: try #require(gaps.max()))
            #expect(try await controller.runs().first?.status == "done")
            #expect(try await controller.backups().backups.count == 2, "one at each end of the upgrade")
            let again = try await controller.rollbook(
                "plan",
                "rolling-upgrade",
                "-v",
                "--set",
                "version=\(UpgradeDrill.new)"
            )
            #expect(again.code == 0, "\(again)")
            for kind in ["kubeadm upgrade", "kubectl drain", "state drain", "apt-get install"] {
                #expect(!again.output.contains(kind), "\(again)")
            }
        }

        @Test(
            "Kubernetes goes from one minor to the next and the next, under load: nobody notices but of a new leader"
        )
        func inTurn() async throws {
            let versions = Array(Lab.versions.dropFirst())
            for number in 0..<UpgradeDrill.upgrades {
                if number % versions.count == 0 { try await UpgradeDrill.makeOld() }
                try await Lab.here.withAggregatedAPI { try await upgrade(to: versions[number % versions.count]) }
            }
        }

        private func upgrade(to version: String) async throws {
            let drill = try await EtcdDrill()
            let before = try await UpgradeDrill.secondsOfCommands()
            let (watch, written) = try await OutageWatch.during {
                try await drill.writing(through: drill.members, within: .seconds(3600)) {
                    var process = drill.controller.process(
                        ["run", "rolling-upgrade"] + UpgradeDrill.inputs(to: version) + ["--yes"]
                    )
                    process.deadline = .seconds(3600)
                    let answer = try await process.run()
                    try #require(answer.code == 0, "\(answer)")
                    // With times, to explain what the clients saw.
                    print(answer.errors + answer.output)
                }
            }
            let commands = try await UpgradeDrill.secondsOfCommands() - before
            print("to \(version): kubeadm and apt took \(commands) s; \(written) writes kept; \(watch.summary)")
            #expect(watch.looksWithOneOut > 0 && watch.faults.isEmpty, "\(watch)")
            try await UpgradeDrill.expectNodes(at: version)
            for master in UpgradeDrill.masters {
                let restarts = try await Lab.here.shell(master, "cat /var/lib/rollbook-host/logs/kubeadm-restarts-*")
                print(restarts)
                #expect(restarts.contains(": drained"), "\(master)")
            }
            try await drill.expectWhole()
        }
    }
}
