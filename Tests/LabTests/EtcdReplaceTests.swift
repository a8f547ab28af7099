import Foundation
import Testing

extension LabSuite {
    /// Members of a real etcd cluster replaced while a client writes through the others.
    @Suite("replacing an etcd member")
    struct EtcdReplaceTests {
        /// What happens to a member, by shell as root on its host; and what is said of it.
        struct Loss: Sendable, CustomTestStringConvertible {
            let what: String
            let reason: String
            let script: String
            var testDescription: String { what }
        }

        static let losses = [
            Loss(
                what: "its data was destroyed, and it does not come up",
                reason: "dead",
                script: EtcdDrill.destroy
            ),
            Loss(
                what: "its database is corrupted",
                reason: "bad-disk",
                script: """
                    \(Lab.stopEtcd)
                    dd if=/dev/urandom of=@DATA@/member/snap/db bs=4096 seek=2 count=8 conv=notrunc status=none
                    \(Lab.stopEtcd)
                    \(Lab.startEtcd)
                    """
            ),
        ]

        @Test("a member is replaced, and no acknowledged write is lost", arguments: losses)
        func replaced(loss: Loss) async throws { try await replace(loss) }

        @Test("so is one that was killed and stays away, as a unit does")
        func stopped() async throws {
            try #require(Lab.topology == .external, "a kubelet would start it again: lab up --external-etcd")
            let script = "systemctl kill -s KILL etcd; systemctl stop etcd"
            try await replace(Loss(what: "it was killed and stays away", reason: "dead", script: script))
        }

        @Test("a new voter of an external etcd that never starts is removed again when the run is abandoned")
        func neverStarts() async throws {
            try #require(Lab.topology == .external, "lab up --external-etcd")
            let drill = try await EtcdDrill()
            let replacement = ["etcd-member-replace", "member=etcd3", "reason=dead"]
            try await Lab.here.shell("etcd3", "systemctl stop etcd")
            try await drill.writing(through: ["etcd1", "etcd2"]) {
                _ = try await drill.controller.process(["run", "--yes"] + Controller.arguments(replacement)).run {
                    running in
                    try await running.line(with: "etcd.member-add begins", within: .seconds(200))
                    try running.terminate()
                }
                let added = try await drill.memberIDs()
                #expect(added.count == 3 && added["?"]?.hasSuffix("learner") == false, "\(added)")
                try await drill.controller.abandonLast()
                #expect(try await drill.memberIDs().keys.sorted() == ["etcd1", "etcd2"])
                try await drill.controller.run(replacement)
            }
            try await drill.expectWhole()
            try await drill.tidy()
        }

        private func replace(_ loss: Loss) async throws {
            let drill = try await EtcdDrill()
            let topology = drill.topology
            let member = drill.members[1]
            let before = try await drill.memberIDs()
            let began = ContinuousClock.now
            // Requests that fail before the others notice the loss are the cost of the loss, not of the repair.
            try await Lab.here.shell(member, loss.script.replacing("@DATA@", with: topology.data))
            try await UpgradeDrill.waitForMasters(outOfService: topology == .stacked ? [member] : [])
            let written = try await drill.writing(through: [drill.members[0], drill.members[2]]) {
                let answer = try await drill.process(
                    "etcd-member-replace",
                    "member=\(member)",
                    "reason=\(loss.reason)"
                ).run()
                #expect(answer.code == 0, "\(answer)")
            }
            print(
                "\(topology), \(loss.what): \((ContinuousClock.now - began)), \(written) acknowledged writes, none lost"
            )
            try await expectReplaced(member, drill, before: before, written: written)
        }

        @Test(
            "the leader is replaced while it works: it hands its part over first"
        )
        func leader() async throws {
            let drill = try await EtcdDrill()
            let topology = drill.topology
            let leader = try await drill.leader
            let before = try await drill.memberIDs()
            let others = drill.members.filter { $0 != leader }
            let began = ContinuousClock.now
            let written = try await drill.writing(through: others) {
                let answer = try await drill.process("etcd-member-replace", "member=\(leader)", "reason=bad-disk").run()
                #expect(answer.code == 0, "\(answer)")
                #expect(answer.errors.contains("hand leadership to \(others[0])"), "\(answer)")
            }
            print(
                "\(topology), the leader: \((ContinuousClock.now - began)), \(written) acknowledged writes, none lost"
            )
            try await expectReplaced(leader, drill, before: before, written: written)
            if topology == .stacked { try await expectPromotionJudged(leader, drill.controller) }
        }

        /// etcd before 3.5.20 forgets a promotion in its database (etcd 19557), and no later one is held against.
        private func expectPromotionJudged(_ member: String, _ controller: Controller) async throws {
            try controller.write(
                """
                { format: 1, runbook: gate, summary: s, stages: [{ name: b, include: nightly-backup },
                  { name: g, on: controller, require: [{ uses: etcd.stored-members, with: { version: 1.34.0 } }], steps: [{ uses: backup.prove }] }] }
                """,
                to: "gate.yaml"
            )
            let forgets = Lab.etcdTag.compare("3.5.20", options: .numeric) == .orderedAscending
            let said = forgets ? "\(member) is stored as a learner, and votes" : "gate done"
            try await controller.run(["./gate.yaml"], code: forgets ? 4 : 0, saying: said)
            let inspected = try await controller.rollbook("backups", "inspect")
            #expect(
                inspected.code == 0 && inspected.output.contains("voter, stored as a learner") == forgets,
                "\(inspected)"
            )
        }

        private func expectReplaced(
            _ member: String,
            _ drill: EtcdDrill,
            before: [String: String],
            written: Int
        ) async throws {
            try await drill.expectWhole()
            let after = try await drill.memberIDs()
            #expect(after[member] != before[member], "it is another member now")
            for other in drill.members where other != member { #expect(after[other] == before[other]) }
            #expect(written > 50)
            let aside = try await Lab.here.shell(member, "ls -d \(drill.topology.aside)/member")
            #expect(!aside.isEmpty, "its old data is kept")
            let configuration = try await Lab.here.shell(
                member,
                "grep -i initial.cluster \(drill.topology.configuration)"
            )
            #expect(configuration.contains("=existing"), "\(configuration)")
            for other in drill.members { #expect(configuration.contains("\(other)=https://"), "\(configuration)") }
            #expect(try await drill.controller.runs().map(\.status) == ["done"])
            let parked = try await Lab.here.shell(member, "ls /var/lib/rollbook-host/parked/*.yaml 2>/dev/null || :")
            #expect(parked.isEmpty, "nothing is left parked")
            try await drill.tidy()
        }

        @Test("killed in each kind of step, it is resumed to the end, and no acknowledged write is lost")
        func killed() async throws {
            let drill = try await EtcdDrill()
            let before = try await drill.memberIDs()
            let written = try await drill.writing(through: ["master1", "master3"]) {
                let hit = try await drill.controller.run(
                    ["etcd-member-replace", "member=master2", "reason=bad-disk"],
                    killedIn: .eachKind
                )
                #expect(hit.isSuperset(of: ["etcd.park", "etcd.join", "loadBalancer.enable-backend"]))
            }
            try await expectReplaced("master2", drill, before: before, written: written)
            print("replaced master2: \(written) acknowledged writes, none lost")
        }

        @Test("a Node stays Ready although its member is away for longer than the grace period of 50 s")
        func slow() async throws {
            let (drill, lab) = (try await EtcdDrill(), Lab.here)
            let before = try await drill.memberIDs()
            let readySince =
                #"get node master2 -o jsonpath={.status.conditions[?(@.type=="Ready")].lastTransitionTime}"#
            let since = try await lab.kubectl(readySince)
            let replacement = Controller.arguments(["etcd-member-replace", "member=master2", "reason=bad-disk"])
            let written = try await drill.writing(through: ["master1", "master3"]) {
                _ = try await drill.controller.process(["run", "--yes"] + replacement).run { running in
                    try await running.line(with: "etcd.set-aside begins", within: .seconds(300))
                    try running.terminate()
                }
                try await Task.sleep(for: .seconds(60))
                let heard = try await lab.kubectl("-n kube-node-lease get lease master2 -o jsonpath={.spec.renewTime}")
                let silence = -(try Date.ISO8601FormatStyle(includingFractionalSeconds: true).parse(heard))
                    .timeIntervalSinceNow
                #expect(silence > 60, "the Lease must not hide that the kubelet is cut off: \(heard)")
                let health = try await drill.controller.health(options: "--format", "json").decode(HealthAnswer.self)
                #expect(health.description.contains("its kubelet has not renewed its lease"), "\(health)")
                #expect(!health.causes.contains { $0.part == "clock" }, "\(health)")
                let resumed = try await drill.controller.resume()
                #expect(resumed.code == 0, "\(resumed)")
            }
            #expect(try await lab.kubectl(readySince) == since)
            try await lab.shell(
                "master2",
                "timeout 30 sh -c 'while systemctl is-active -q rollbook-node-lease; do sleep 1; done'"
            )
            try await expectReplaced("master2", drill, before: before, written: written)
        }

        @Test("a run that is abandoned without its member no longer keeps the Node Ready, and the next run repairs it")
        func abandoned() async throws {
            let (drill, lab) = (try await EtcdDrill(), Lab.here)
            let replacement = ["etcd-member-replace", "member=master2", "reason=bad-disk"]
            let renewal = "systemctl is-active rollbook-node-lease || :"
            _ = try await drill.controller.process(["run", "--yes"] + Controller.arguments(replacement)).run {
                running in
                try await running.line(with: "etcd.set-aside begins", within: .seconds(300))
                try running.terminate()
            }
            try #require(try await lab.shell("master2", renewal).hasPrefix("active"))
            try await drill.controller.abandonLast()
            #expect(try await lab.shell("master2", renewal).hasPrefix("inactive"))
            try await drill.controller.run(replacement)
            try await drill.expectWhole()
            try await drill.tidy()
        }

        @Test("what would endanger the others, or is not what was said, is refused before anything is changed")
        func refused() async throws {
            let drill = try await EtcdDrill()
            func expect(_ code: Int32, _ words: String, _ inputs: String...) async throws {
                let answer = try await drill.controller.refusal(
                    of: ["etcd-member-replace"] + Controller.arguments(inputs)
                )
                #expect(answer.code == code && answer.errors.contains(words), "\(answer)")
            }
            try await expect(4, "it is not dead", "member=master2", "reason=dead")
            try await expect(4, "this is not a new host", "member=master2", "reason=new-host")
            try await expect(2, "did you mean 'master2'?", "member=mastr2", "reason=dead")
            try await expect(2, "is not one of dead, bad-disk, new-host", "member=master2", "reason=tired")
            try await drill.controller.lab.with("service stop master3 etcd") {
                try await expect(4, "1 of 2 voters would be healthy, 2 are needed", "member=master2", "reason=bad-disk")
            }
            try await drill.controller.lab.with("power off master2") {
                try await expect(10, "its host cannot be reached", "member=master2", "reason=dead")
                let removed = try await drill.controller.rollbook(
                    "plan",
                    "etcd-member-remove",
                    "--set",
                    "member=master2"
                )
                #expect(removed.output.contains("remove member"), "\(removed)")
            }
            // After a start etcd refuses changes for some seconds.
            for attempt in 1...20 {
                do {
                    _ = try await drill.etcdctl(
                        "member",
                        "add",
                        "ghost",
                        "--learner",
                        "--peer-urls=https://10.77.0.99:2380"
                    )
                    break
                } catch  where attempt < 20 { try await Task.sleep(for: .seconds(1)) }
            }
            try await expect(4, "is still a learner", "member=master2", "reason=bad-disk")
            let ghost = try #require(try await drill.memberIDs()["?"]?.split(separator: " ").first)
            _ = try await drill.etcdctl("member", "remove", String(ghost))
            try await drill.expectWhole()
            #expect(try await drill.controller.runs().isEmpty, "none of them became a run")
        }
    }
}
