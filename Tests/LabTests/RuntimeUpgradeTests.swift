import Foundation
import Testing

extension LabSuite {
    /// From Debian 12's containerd over that of Debian 13 to that of unstable.
    @Suite("upgrading containerd")
    struct RuntimeUpgradeTests {
        private let lab = Lab.here

        /// The runbook and its inputs, and the version that it leads to.
        private func offered() async throws -> (words: [String], newest: String) {
            try await lab.heal()
            let newest = String(try #require(try await lab.run("containerd").split(separator: "\n").last))
            return (["runtime-upgrade", "version=\(newest)", "skipReleases=true"], newest)
        }

        /// The package and its hold, the configuration, and the limit that containers inherit.
        private func state(of host: String) async throws -> [Substring] {
            let questions = """
                dpkg-query -W -f '${Version}\\n${db:Status-Want}\\n' containerd
                md5sum /etc/containerd/config.toml
                grep 'open files' "/proc/$(pgrep -xo kube-proxy)/limits"
                """
            return try await lab.shell(host, questions).split(separator: "\n")
        }

        @Test("a step that containerd does not support, and settings that would be lost, are refused before any drain")
        func refused() async throws {
            let (controller, words) = (try Controller(), try await offered().words)
            try await controller.run([words[0], "version=9.9"], code: 4, saying: "no containerd 9.9, only 1.7, 2.")
            try await controller.run([words[0], words[1]], code: 4, saying: "does not support the step from 1.7")

            try await lab.play("runtime-faults.sh", on: ["master2"], "lost-setting")
            let answer = try await controller.run(words, code: 4, saying: "cri.containerd.no_pivot (true) is dropped")
            #expect(
                answer.errors.contains("io.containerd.runc.v1, which is gone")
                    && !answer.errors.contains("node.cordon begins")
            )
            try await controller.abandonLast()
            try await lab.play("runtime-faults.sh", on: ["master2"], "undo")
        }

        @Test(
            "a node goes back to a containerd that no repository has, and later nodes are not touched",
            arguments: [
                ("no-start", "does not serve the kubelet"), ("no-pod", "a test pod does not run"),
                ("crashing", "do not stay up: kube-system/kube-proxy"),
            ]
        )
        func takenBack(fault: String, reason: String) async throws {
            let (controller, words) = (try Controller(), try await offered().words)
            try await lab.shell("worker1", "apt-mark hold containerd")
            let before = try await state(of: "worker1")
            try await lab.play("runtime-faults.sh", on: ["worker1"], fault)
            let answer = try await controller.run(words + ["timeout=45s"], code: 5, saying: reason)
            #expect(answer.errors.contains("rolled back to \(before[0]). It has its old containerd"), "\(answer)")
            let advice = try #require(
                answer.errors.firstMatch(of: /rollbook resume (\S+) --retry (\S+)\.\s/),
                "\(answer)"
            )
            if fault == "no-start" {
                let again = try await controller.resume(String(advice.1), "--retry", String(advice.2))
                #expect(again.code == 5 && again.errors.contains("runtime.upgrade begins (attempt 2)"), "\(again)")
            }
            #expect(try await state(of: "worker1") == before)
            #expect(try await state(of: "worker2")[0] == before[0])
            try await controller.abandonLast()
            try await lab.play("runtime-faults.sh", on: ["worker1"], "undo")
            try await UpgradeDrill.expectNodes(at: Lab.version)
        }

        @Test("a node that reboots between two releases is taken to the end")
        func rebooted() async throws {
            let (controller, (words, newest)) = (try Controller(), try await offered())
            try await lab.play("runtime-faults.sh", on: ["worker2"], "reboot")
            var process = controller.process(["run"] + Controller.arguments(words) + ["--on", "worker2", "--yes"])
            process.deadline = .seconds(600)
            var answer = try await process.run()
            if answer.code != 0 {
                try await lab.heal()
                answer = try await controller.resume()
            }
            #expect(answer.code == 0 && answer.errors.contains("runtime.upgrade begins (attempt 2)"), "\(answer)")
            #expect(try await state(of: "worker2")[0].hasPrefix(newest))
        }

        @Test("every node arrives under load, with its settings, although the controller is killed")
        func upgraded() async throws {
            let (controller, (words, newest)) = (try Controller(), try await offered())
            var before: [String: [Substring]] = [:]
            for node in UpgradeDrill.nodes { before[node] = try await state(of: node) }
            let (watch, _) = try await OutageWatch.during {
                try await Clients.undisturbed(by: "an upgrade of containerd") {
                    try await controller.run(words, killedIn: .eachKind)
                }
            }
            #expect(watch.looksWithOneOut > 0 && watch.faults.isEmpty, "\(watch)")
            for node in UpgradeDrill.nodes {
                #expect(try await state(of: node).dropFirst() == before[node]?.dropFirst(), "\(node)")
                let shims = try await lab.shell(
                    node,
                    "for id in $(pgrep containerd-shim); do readlink /proc/$id/exe; done"
                )
                #expect(Set(shims.split(separator: "\n")) == ["/usr/bin/containerd-shim-runc-v2"], "\(node)")
            }
            let reported = try await lab.kubectl("get nodes -o jsonpath={..containerRuntimeVersion}").split(
                separator: " "
            )
            #expect(
                reported.count { $0.hasPrefix("containerd://\(newest)") } == UpgradeDrill.nodes.count,
                "\(reported)"
            )
            try await UpgradeDrill.expectNodes(at: Lab.version)
            try await controller.expectIdle(words[0], words[1])
            try await lab.run("status")
        }
    }
}
