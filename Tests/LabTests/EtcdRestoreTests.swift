import Foundation
import Synchronization
import TestSupport
import Testing

extension LabSuite {
    /// All of a real etcd cluster put back from a backup.
    @Suite("restoring etcd")
    struct EtcdRestoreTests {
        private func destroy(_ drill: EtcdDrill) async throws {
            for host in drill.members {
                _ = try await Lab.here.shell(host, EtcdDrill.destroy.replacing("@DATA@", with: drill.topology.data))
            }
        }

        /// Waits until the kubelet holds etcd back for minutes, since nobody restores at once.
        private func waitForLongBackOff() async throws {
            let script = """
                timeout 60 journalctl -q -u kubelet -f --since -1min | grep -m1 -E 'back-off [2-5]m.* container=etcd pod=etcd-' || :
                """
            for _ in 0..<6 where try await !Lab.here.shell("master1", script).isEmpty { return }
            Issue.record("the kubelet does not hold etcd back")
        }

        /// What a cluster that works changes by itself all the time.
        private static let moving = [
            "masterleases", "events", "leases", "pods", "endpointslices", "services/endpoints", "csinodes", "minions",
        ]

        /// An API server first writes it five minutes after its start, which may be just after a test's backup.
        private static let compactionMark = "compact_rev_key"

        /// What etcd holds, without what is another thing a moment later.
        private func keys(_ drill: EtcdDrill) async throws -> [String] {
            try await drill.etcdctl("get", "", "--prefix", "--keys-only").split(separator: "\n").map(String.init)
                .filter { $0 != Self.compactionMark }
                .filter { key in !Self.moving.contains { key.hasPrefix("/registry/\($0)/") } }
        }

        private func expectRestored(_ drill: EtcdDrill, to keys: [String]) async throws {
            try await drill.expectWhole()
            let found = try await self.keys(drill)
            #expect(found == keys, "lost: \(Set(keys).subtracting(found)); new: \(Set(found).subtracting(keys))")
            for host in drill.topology.hosts {
                let left = try await Lab.here.shell(
                    host,
                    """
                    ls -d /var/lib/rollbook-host/parked/*.yaml /etc/kubernetes/manifests/.rollbook* 2>/dev/null || :
                    ls -d \(drill.topology.data).restore-* \(drill.topology.data)/.restore-* 2>/dev/null || :
                    """
                )
                #expect(left.isEmpty, "\(host): \(left)")
            }
            for host in UpgradeDrill.masters {
                let api = try await Lab.here.shell(host, "curl -sk --max-time 5 https://127.0.0.1:6443/readyz")
                #expect(api == "ok", "\(host)")
            }
        }

        /// Runs a restore, and reports how long it took and how long clients waited.
        private func restore(_ title: String, _ process: Process) async throws {
            let stopped = Mutex(Date.now)
            let reported = Mutex(0.0)
            let started = Date.now
            let clients = try await Clients.during {
                let answer = try await process.run { running in
                    try await running.line(with: "controlplane.park begins", within: process.deadline)
                    stopped.withLock { $0 = .now }
                }
                try #require(answer.code == 0, "\(answer)")
                print("\(title): \(answer.errors)\(answer.output)")
                try reported.withLock { $0 = try answer.reportedOutage() }
            }
            let served = try #require(clients.firstWrite, "no write succeeded")
            let outage = served.timeIntervalSince(stopped.withLock { $0 })
            Figure.note("outage of a restore, \(title)", seconds: outage)
            Figure.note("error of a reported outage, \(title)", seconds: abs(reported.withLock { $0 } - outage))
            Figure.note("run of a restore, \(title)", seconds: -started.timeIntervalSinceNow)
        }

        private static let megabytes = ProcessInfo.processInfo.environment["ROLLBOOK_ETCD_MEGABYTES"] ?? "2000"

        @Test(
            "a large database is backed up unnoticed, and restored"
        )
        func large() async throws {
            let (drill, size) = (try await EtcdDrill(), Self.megabytes)
            let filled = try await Lab.here.helper("large-cluster", ["ballast", "megabytes=\(size)"]).run()
            try #require(filled.code == 0, "\(filled)")
            try await Clients.undisturbed(by: "a backup of \(size) MB") {
                try await drill.controller.run(["nightly-backup"])
            }
            let backup = try #require(try await drill.controller.backups().backups.first).id
            func ballast() async throws -> Substring {
                let fields = try await drill.etcdctl(
                    "get",
                    "/ballast/",
                    "--prefix",
                    "--keys-only",
                    "--limit=1",
                    "-w",
                    "fields"
                )
                return try #require(fields.firstMatch(of: /"Count" : ([1-9][0-9]*)/)).1
            }
            let before = try await ballast()
            try await destroy(drill)
            try await restore(
                "\(size) MB",
                drill.process("etcd-restore", "backup=\(backup)", "confirm=lab")
            )
            #expect(try await ballast() == before)
            try await drill.expectWhole()
        }

        @Test(
            "with quorum lost and a host gone, the survivor's data is restored; the host rejoins later"
        )
        func withoutHost() async throws {
            let drill = try await EtcdDrill()
            _ = try await drill.etcdctl("put", "/lab/later", "kept")
            let before = try await keys(drill)
            try await Lab.here.run("fault", "power", "off", "master3")
            try await Lab.here.shell("master2", EtcdDrill.destroy.replacing("@DATA@", with: drill.topology.data))
            let saved = try await drill.process("etcd-save-member", "member=master1").run()
            let backup = try #require(try await drill.controller.backups().backups.first, "\(saved)").id
            let without = ["--without", "master3"]
            let unconfirmed = try await drill.process("etcd-restore", "backup=\(backup)", "confirm=lab", more: without)
                .run()
            #expect(unconfirmed.code == 4 && unconfirmed.errors.contains("--powered-off master3"), "\(unconfirmed)")
            try await restore(
                "quorum lost, master3 gone",
                drill.process("etcd-restore", "backup=\(backup)", "confirm=lab", "poweredOff=master3", more: without)
            )
            #expect(try await drill.memberIDs().keys.sorted() == ["master1", "master2"])

            try await Lab.here.run("fault", "power", "on", "master3")
            try await Lab.here.shell(
                "master3",
                "timeout 120 sh -c 'until ss -Hltn sport 2380 | grep -q .; do sleep 1; done'"
            )
            let back = try await drill.process("etcd-member-replace", "member=master3", "reason=dead").run()
            try #require(back.code == 0, "\(back)")
            try await UpgradeDrill.waitForMasters(outOfService: [])
            try await expectRestored(drill, to: before)
            _ = try await drill.etcdctl("del", "/lab/later")
            try await drill.tidy()
        }

        @Test(
            "an empty controller restores from S3 with nothing but the age key"
        )
        func fromS3() async throws {
            let (drill, key, empty) = (try await EtcdDrill(), try await AgeKey(), try TemporaryFolder())
            try await Lab.here.withS3 { place, configuration in
                let lost = try Controller(backup: [
                    "encryption: required", "recipients: [\(key.recipient)]",
                    "copies: [{ name: offsite, to: \"\(place)\", rcloneConfig: \(configuration) }]",
                ])
                let hit = try await lost.run(["nightly-backup"], killedIn: .eachKind)
                #expect(hit.contains("backup.copy"))
                let before = try await keys(drill)
                try await destroy(drill)
                func rollbook(_ arguments: [String]) -> Process {
                    let environment = [
                        "PATH": "/usr/bin:/bin", "HOME": empty.path,
                        "ROLLBOOK_STATE_DIR": empty.path + "/state",
                    ]
                    return Process(
                        program: Lab.here.program,
                        arguments: arguments,
                        environment: environment,
                        directory: empty.path,
                        deadline: .seconds(600)
                    )
                }
                let fetched = try await rollbook([
                    "backups", "fetch", "--from", place, "--rclone-config", configuration, "--identity", key.file,
                ]).run()
                let next = try #require(fetched.output.firstMatch(of: /To restore: rollbook (.*)/), "\(fetched)")
                try await restore("from S3", rollbook(next.1.split(separator: " ").map(String.init) + ["--yes"]))
                try await expectRestored(drill, to: before)
                try await drill.tidy()
            }
        }

        @Test(
            "with all data directories destroyed, everything of the backup is back, and nothing of later"
        )
        func restored() async throws { try await destroyAndRestore("all data destroyed") { _ in } }

        @Test(
            "so it is when the kubelet holds etcd back for minutes by then, and the only etcd is in the masters' image"
        )
        func afterBackOff() async throws {
            try await destroyAndRestore("all data destroyed, minutes ago") { controller in
                try FileManager.default.removeItem(atPath: controller.sets + "/.programs")
                try await waitForLongBackOff()
            }
            #expect(try await Lab.here.shell("master1", "ls /run | grep rollbook-image || :").isEmpty)
        }

        @Test("so it is when the masters were rebooted since, and no kubelet has reached an API server")
        func afterReboot() async throws {
            try await destroyAndRestore("all data destroyed, then rebooted") { _ in
                for master in UpgradeDrill.masters {
                    try await Lab.here.run("fault", "power", "off", master)
                    try await Lab.here.run("fault", "power", "on", master)
                }
                for master in UpgradeDrill.masters {
                    try await Lab.here.shell(
                        master,
                        "timeout 120 sh -c 'until pgrep -x kube-scheduler; do sleep 1; done'"
                    )
                }
            }
        }

        private func destroyAndRestore(_ title: String, meanwhile: (Controller) async throws -> Void) async throws {
            let (drill, began) = (try await EtcdDrill(), Date.now)
            let entry = try await drill.controller.backup()
            let backup = entry.id
            let before = try await keys(drill)
            _ = try await drill.etcdctl("put", "/lab/later", "lost")
            let revision = try await drill.revision
            try await destroy(drill)
            try await meanwhile(drill.controller)

            let plan = try await drill.controller.rollbook("plan", "etcd-restore", "--set", "backup=\(backup)")
            #expect(plan.code == 0, "\(plan)")
            for words in [
                "no etcd answers: everything written since the backup is lost, and cannot be counted",
                "\(try #require(entry.keys)) keys",
                "The control plane is stopped everywhere until the plan ends.",
            ] { #expect(plan.output.contains(words), "\(words): \(plan)") }
            try await restore(
                title,
                drill.process("etcd-restore", "backup=\(backup)", "confirm=lab")
            )
            try await expectRestored(drill, to: before)
            // A restore starts at the time in microseconds, so the lead over an earlier restore depends on the time between them.
            let least = max(revision + 10_000_000, Int(began.timeIntervalSince1970) * 1_000_000)
            #expect(try await drill.revision > least, "revisions begin far beyond those of before")
            let again = try await drill.controller.backup()
            #expect(again.good, "a backup of the restored cluster is a good one")
            try await drill.tidy()
        }

        @Test("a copy of the first release's runbook restores, also when it is killed with the old data set aside")
        func releasedRunbook() async throws {
            let drill = try await EtcdDrill()
            let backup = try await drill.controller.backup().id
            // That release kept no programs; this run takes them from a running etcd.
            try FileManager.default.removeItem(atPath: drill.controller.sets + "/.programs")
            let before = try await keys(drill)
            _ = try await drill.etcdctl("put", "/lab/later", "lost")
            let runbook = URL(filePath: Lab.here.tool).appending(
                path: "../../Releases/fc2b03d/runbooks/etcd-restore.yaml"
            )
            let stopped = try await drill.process(runbook.standardized.path, "backup=\(backup)", "confirm=lab").run {
                running in
                try await running.line(with: "etcd.restore-data begins", within: .seconds(300))
                try running.kill()
            }
            try #require(stopped.code == -9, "\(stopped)")
            var resume = drill.controller.process(["resume", try #require(try await drill.controller.runs().first).run])
            resume.deadline = .seconds(900)
            let answer = try await resume.run()
            try #require(answer.code == 0, "\(answer)")
            try await expectRestored(drill, to: before)
            try await drill.tidy()
        }

        @Test("API servers that refuse anonymous requests are backed up and restored")
        func notAnonymous() async throws {
            try await Lab.here.heal()
            try await Lab.here.play("no-anonymous.sh", on: UpgradeDrill.balancers + UpgradeDrill.masters)
            try await UpgradeDrill.waitForMasters(outOfService: [])
            let drill = try await EtcdDrill()
            let backup = try await drill.controller.backup().id
            let before = try await keys(drill)
            try await destroy(drill)
            try await restore("no anonymous requests", drill.process("etcd-restore", "backup=\(backup)", "confirm=lab"))
            #expect(try await keys(drill) == before)
            try await drill.expectWhole()
        }

        @Test(
            "abandoned before the API servers start, everything is as it was, with what was written after the backup"
        )
        func abandoned() async throws {
            let drill = try await EtcdDrill()
            let backup = try await drill.controller.backup().id
            _ = try await drill.etcdctl("put", "/lab/later", "kept")
            let before = try await keys(drill)
            let members = try await drill.memberIDs()
            var process = drill.process("etcd-restore", "backup=\(backup)", "confirm=lab")
            process.deadline = .seconds(300)
            let stopped = try await process.run { running in
                try await running.line(with: "stage 7", within: .seconds(200))
                try running.kill()
            }
            #expect(stopped.code == -9)
            let run = try #require(try await drill.controller.runs().first).run
            var abandon = drill.controller.process(["abandon", run, "--yes"])
            abandon.deadline = .seconds(300)
            let answer = try await abandon.run()
            #expect(answer.code == 0, "\(answer)")
            try await Lab.here.heal()
            try await expectRestored(drill, to: before)
            #expect(try await drill.memberIDs() == members, "it is the old cluster")
            _ = try await drill.etcdctl("del", "/lab/later")
            try await drill.tidy()
        }

        @Test("killed in each kind of step, it is resumed to the end")
        func killed() async throws {
            let drill = try await EtcdDrill()
            let backup = try await drill.controller.backup().id
            let before = try await keys(drill)
            try await destroy(drill)
            let hit = try await drill.controller.run(
                ["etcd-restore", "backup=\(backup)", "confirm=lab"],
                killedIn: .eachKind,
                saying: "the run kept the API stopped for at most "
            )
            let outage = [
                "loadBalancer.close", "controlplane.park", "etcd.park", "etcd.set-aside", "etcd.restore-data",
                "etcd.start", "controlplane.start", "loadBalancer.open",
            ]
            #expect(hit.isSuperset(of: outage))
            try await expectRestored(drill, to: before)
            try await drill.tidy()
        }

        @Test("what is not this cluster's own backup, or was not meant, is refused before anything is stopped")
        func refused() async throws {
            let drill = try await EtcdDrill()
            let backup = try await drill.controller.backup().id
            let before = try await drill.memberIDs()
            let unsaid = try await drill.process("etcd-restore", "backup=\(backup)").run()
            #expect(unsaid.code == 4 && unsaid.errors.contains("the cluster's name was not typed"), "\(unsaid)")
            let wrong = try await drill.process("etcd-restore", "backup=\(backup)", "confirm=prod").run()
            #expect(wrong.code == 4 && wrong.errors.contains("--confirm lab"), "\(wrong)")
            #expect(
                wrong.errors.contains("you confirmed prod, but the inventory is that of the cluster lab"),
                "\(wrong)"
            )
            let none = try await drill.process("etcd-restore", "backup=20200101T000000Z-00000000", "confirm=lab").run()
            #expect(none.code != 0 && none.errors.contains("20200101T000000Z-00000000"), "\(none)")
            let garbage = try await drill.process("etcd-restore", "backup=yesterday", "confirm=lab").run()
            #expect(garbage.errors.contains("is not a valid backup id"), "\(garbage)")

            // The plan pins `latest`, and knows beforehand whether an etcd is at hand, can be had from a host, or neither.
            let plan = drill.controller.process(["plan", "etcd-restore", "--set", "backup=latest"])
            let pinned = try await plan.run()
            #expect(pinned.code == 0 && pinned.output.contains("restore backup \(backup)"), "\(pinned)")
            #expect(!pinned.output.contains("copy etcd"), "\(pinned)")
            try FileManager.default.removeItem(atPath: drill.controller.sets + "/.programs")
            let bare = try await plan.run()
            #expect(bare.code == 0 && bare.output.contains(/copy etcd 3\.[0-9.]+ from master1/), "\(bare)")
            let withoutIsolation = try await drill.controller.bash(
                """
                exec unshare --mount sh -c 'mount --bind /dev/null /usr/bin/bwrap && exec "$ROLLBOOK" plan etcd-restore --backup latest'
                """
            )
            #expect(withoutIsolation.code == 4, "\(withoutIsolation)")
            #expect(
                (withoutIsolation.output + withoutIsolation.errors).contains("install bubblewrap"),
                "\(withoutIsolation)"
            )

            // A snapshot of which a byte was turned is found before anything is stopped.
            let file = "\(drill.controller.sets)/\(backup)/etcd/master1.db.gz"
            var bytes = try Data(contentsOf: URL(filePath: file))
            bytes[bytes.count / 2] ^= 1
            try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: file)
            try bytes.write(to: URL(filePath: file))
            let flipped = try await drill.process("etcd-restore", "backup=\(backup)", "confirm=lab").run()
            #expect(flipped.code == 9, "\(flipped)")
            #expect(try await drill.memberIDs() == before)
            for host in drill.members {
                let parked = try await Lab.here.shell(
                    host,
                    "ls /var/lib/rollbook-host/parked 2>/dev/null | grep '^[a-z-]*[.]yaml$' || :"
                )
                #expect(parked.isEmpty)
            }
        }
    }
}
