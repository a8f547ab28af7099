import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// Upgrades on a lab that was started with `--old-etcd`.
    ///
    /// With a folder of programs that has etcd 3.6, the way leads through the newest 3.5 to that.
    @Suite("upgrading etcd")
    struct EtcdUpgradeTests {
        private let lab = Lab.here
        private let old = Lab.etcdVersions.first ?? ""
        private static let newest = Lab.etcdVersions.last ?? ""
        private static let has36 = newest.hasPrefix("3.6.")

        private func configuration() async throws -> String {
            try await lab.kubectl(
                "-n kube-system get configmap kubeadm-config -o jsonpath={.data.ClusterConfiguration}"
            )
        }

        private func expectNoStoredLearner(_ drill: EtcdDrill) async throws {
            try await drill.controller.backup()
            for member in drill.members {
                let inspected = try await drill.controller.rollbook("backups", "inspect", "--member", member)
                #expect(inspected.code == 0 && !inspected.output.contains("learner"), "\(inspected)")
            }
        }

        /// Without an etcd 3.6 at hand, only a runbook of its own reaches a step that prepares for it.
        private func runAlone(stage: String, killedIn kind: String, _ drill: EtcdDrill) async throws {
            let runbook = "{ format: 1, runbook: own, summary: A test, stages: [{ name: Own, \(stage) }] }"
            try drill.controller.write(runbook, to: "own.yaml")
            try await drill.writing(through: drill.members) {
                let hit = try await drill.controller.run(["./own.yaml"], killedIn: .eachKind)
                #expect(hit.contains(kind))
            }
        }

        /// The other members are left to `etcd-upgrade`.
        private func patchLastMember(_ drill: EtcdDrill) async throws {
            let step = "{ uses: etcd.patch, with: { etcd: '3.6.5', patch: '\(Self.newest)' } }"
            let stage = "on: master3, takeOut: [api, etcd], steps: [\(step)]"
            try await runAlone(stage: stage, killedIn: "etcd.patch", drill)
            let versions = try await drill.versions()
            #expect(versions.sorted() == [old, old, Self.newest].sorted())
        }

        private func repairStoredMembers(_ drill: EtcdDrill) async throws {
            let stage = "on: etcd, serial: 1, steps: [{ uses: etcd.repair-members, with: { etcd: '3.6.5' } }]"
            try await runAlone(stage: stage, killedIn: "etcd.repair-members", drill)
        }

        @Test("what cannot work is refused by the plan")
        func refused() async throws {
            let drill = try await EtcdDrill()
            let lacking = drill.topology == .stacked ? "the registry does not have" : "--binaries "
            let cases = [
                ("3.5.9", 4, "downgrade"), ("3.7.1", 4, "one minor at a time"), ("3.5.98", 4, lacking),
                ("3.6", 2, "all three numbers"),
            ]
            for (version, code, words) in cases {
                let answer = try await drill.controller.rollbook("plan", "etcd-upgrade", "--set", "version=\(version)")
                #expect(answer.code == code && (answer.output + answer.errors).contains(words), "\(answer)")
            }
        }

        @Test("a member that does not come up goes back, and the others are not touched")
        func takenBack() async throws {
            let drill = try await EtcdDrill()
            let breaking =
                drill.topology == .stacked
                ? "ctr -n k8s.io images tag --force lab.local/workload:1.0 registry.k8s.io/etcd:3.5.99-0"
                : """
                mkdir -p /opt/broken; cd /opt/broken
                for name in etcd etcdctl etcdutl; do
                    printf '#!/bin/sh\\ncase $1 in *version) echo 3.5.99 ;; *) exit 1 ;; esac\\n' >$name; chmod +x $name
                done
                """
            for host in drill.members { try await lab.shell(host, breaking) }
            let before = try await drill.memberIDs()
            try await drill.writing(through: [try await drill.leader]) { [old] in
                let inputs = ["etcd-upgrade", "version=3.5.99", "programs=/opt/broken"]
                try await drill.controller.run(inputs, code: 5, saying: "It runs \(old) again")
                try await drill.controller.abandonLast()
            }
            #expect(try await drill.versions() == [old, old, old])
            #expect(try await drill.memberIDs() == before)
            try await UpgradeDrill.waitForMasters(outOfService: [])
        }

        @Test("to the newest version at hand, under load, with the controller killed on the way: nobody notices")
        func upgraded() async throws {
            let drill = try await EtcdDrill()
            let before = try await drill.memberIDs()
            let stopsBefore36 = drill.topology == .stacked && !Self.has36
            if stopsBefore36 { try await patchLastMember(drill) }
            let kinds = drill.topology == .stacked ? ["etcd.upgrade", "etcd.record"] : ["etcd.upgrade"]
            for version in drill.upgradeRoute {
                let words = ["etcd-upgrade"] + (try await drill.offer(version))
                try await drill.writing(through: drill.members) {
                    let hit = try await drill.controller.run(words, killedIn: .eachKind)
                    #expect(hit.isSuperset(of: kinds))
                }
                #expect(try await drill.versions() == [version, version, version])
            }
            #expect(try await drill.memberIDs() == before)
            #expect(try await configuration().contains("imageTag: \(Self.newest)-0") == (drill.topology == .stacked))
            try await drill.controller.expectIdle("etcd-upgrade", "version=\(Self.newest)")
            if stopsBefore36 { try await repairStoredMembers(drill) }
            if stopsBefore36 || Self.has36 { try await expectNoStoredLearner(drill) }
        }

        @Test("rolling-upgrade alone leads from an etcd that stores voters as learners to 3.6", .enabled(if: has36))
        func withKubernetes() async throws {
            let drill = try await EtcdDrill()
            try await UpgradeDrill.unpinEtcd()
            try await drill.writing(through: drill.members, within: .seconds(3600)) {
                var process = drill.controller.process(["run", "rolling-upgrade"] + UpgradeDrill.inputs + ["--yes"])
                process.deadline = .seconds(3600)
                let answer = try await process.run()
                try #require(answer.code == 0, "\(answer)")
                print(answer.errors + answer.output)
            }
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
            #expect(try await drill.versions().allSatisfy { $0.hasPrefix("3.6.") })
            #expect(try await !configuration().contains("imageTag: 3"))
            try await expectNoStoredLearner(drill)
        }
    }
}
