import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// This needs `lab up --layout binaries`.
    @Suite("a cluster without packages")
    struct PlainBinariesTests {
        private let lab = Lab.here

        init() throws { try #require(Lab.layout == "binaries", "lab up --layout binaries") }

        private func sums() async throws -> [String] {
            var all: [String] = []
            for node in UpgradeDrill.nodes {
                all.append(try await lab.shell(node, "cd /usr/local/bin; sha256sum kubeadm kubelet kubectl"))
            }
            return all
        }

        private func expectOfficialBinaries(of version: String, _ controller: Controller) async throws {
            let official = try await controller.bash(
                "cd \(Lab.releases)/v\(version); sha256sum kubeadm kubelet kubectl"
            )
            #expect(try await Set(sums()) == [official.output])
        }

        /// lb1 is the proxy: its web server takes the whole URL of such a request for a path.
        @Test("a mirror that only a proxy reaches is used after the printed line is in place")
        func proxy() async throws {
            let controller = try Controller()
            let releases = try await lab.run("releases").trimmingCharacters(in: .newlines)
            let served = "\(lab.state)/hosts/lb1/root/usr/local/lib/rollbook-lab/packages/http:/mirror.invalid"
            let copied = try await controller.bash(
                "umask 022; mkdir -p \(served); cp -rL --no-preserve=mode \(releases)/v\(UpgradeDrill.new) \(served)"
            )
            try #require(copied.code == 0, "\(copied)")
            try controller.takeBinaries(from: "http://mirror.invalid")
            try controller.write(
                """
                format: 1
                runbook: own
                summary: s
                stages:
                  - { name: Mirror, on: master1, steps: [{ uses: package.repository, with: { version: \(UpgradeDrill.new) } }] }
                """,
                to: "own.yaml"
            )
            let refused = try await controller.run(["own.yaml"], code: 4)
            let advice = try #require("\(refused)".firstMatch(of: /add the line (.*) URL to (\S+) there/), "\(refused)")
            try await lab.shell("master1", "echo '\(advice.1) http://packages.lab:80' >\(advice.2)")
            try await controller.run(["own.yaml"])
            try await lab.shell("master1", "rm \(advice.2); find /var -path '*/\(UpgradeDrill.new)/kubelet' | grep .")
        }

        @Test(
            "a damaged binary stops the upgrade before any change; then it is upgraded from a folder"
        )
        func upgraded() async throws {
            let controller = try Controller.lasting("binaries")
            let releases = try await lab.run("releases").trimmingCharacters(in: .newlines)
            let before = try await sums()
            let upgrade = ["rolling-upgrade", "--version", Lab.minor(1), "ignorePreflightErrors=SystemVerification"]

            try controller.takeBinaries(from: "http://packages.lab/release")
            try await controller.run(upgrade, code: 4, saying: "the newest patch of \(Lab.minor(1)) is not known")

            try controller.takeBinaries(from: "copy/")
            let sum = "copy/v\(UpgradeDrill.new)/bin/linux/*/kubelet.sha256"
            try #require(try await controller.bash("cp -a \(releases) copy && rm \(sum)").code == 0)
            try await controller.run(upgrade, code: 4, saying: "kubelet \(UpgradeDrill.new) is not available")
            let wrong = "cd copy/v\(UpgradeDrill.new)/bin/linux/* && cp kubectl.sha256 kubelet.sha256"
            try #require(try await controller.bash(wrong).code == 0)
            try await controller.run(
                upgrade + ["--no-rehearse"],
                code: 5,
                saying: "does not have the SHA-256 in its kubelet.sha256"
            )
            #expect(try await sums() == before)
            try await controller.abandonLast()

            try controller.takeBinaries(from: releases)
            try await controller.run(upgrade, killedIn: .eachKind)
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
            try await expectOfficialBinaries(of: UpgradeDrill.new, controller)
            try await controller.expectIdle("rolling-upgrade", "version=\(UpgradeDrill.new)")
        }

        @Test("that upgrade is rolled back without a source")
        func rolledBack() async throws {
            let controller = try Controller.lasting("binaries")
            try controller.takeBinaries(from: "/nowhere")
            try await controller.run(["upgrade-rollback", "--confirm", "lab"], killedIn: .eachKind)
            try await expectOfficialBinaries(of: UpgradeDrill.old, controller)
            try await controller.waitUntilWell()
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.old)
        }
    }
}
