import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("The command line of a scheduled run")
final class ScheduledJobTests {
    private let folder = FileManager.default.temporaryDirectory.path + "/rollbook R&D 100% '$(x)' \(UUID().uuidString)"

    init() throws {
        try FileManager.default.createDirectory(atPath: folder + "/Runbooks", withIntermediateDirectories: true)
        try write("i.yaml", "format: 1\ncluster: { id: prod }\nmasters: [{ name: m1, address: 10.0.0.1 }]\n")
        let head = "format: 1\nsummary: s\n"
        let question = "{ uses: confirm, with: { name: go, question: Go } }"
        try write(
            "Runbooks/asks.yaml",
            head + "runbook: asks\nstages: [{ name: A, on: controller, steps: [\(question)] }]"
        )
        try write("outer.yaml", head + "runbook: outer\nstages: [{ name: A, include: asks }]")
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func write(_ name: String, _ text: String) throws {
        try text.write(toFile: "\(folder)/\(name)", atomically: false, encoding: .utf8)
    }

    private func job(
        _ runbook: String,
        every interval: Duration = .days(1),
        inputs: [String: String] = [:],
        answers: [String: Bool] = [:],
        inventory: String = "i.yaml",
        program: String = "echo",
        environment: [String: String] = [:]
    ) throws -> ScheduledJob {
        let places = ScheduledJob.Places(program: program, inventory: inventory)
        return try ScheduledJob(
            runbook: runbook,
            every: interval,
            inputs: GivenInputs(values: inputs),
            answers: answers,
            places: places,
            surroundings(environment)
        )
    }

    private func surroundings(_ environment: [String: String] = [:]) -> Surroundings {
        Surroundings(
            environment: ["ROLLBOOK_STATE_DIR": "state", "PATH": "/none:/bin"].merging(environment) { $1 },
            home: folder,
            user: "root",
            userID: 0,
            workingDirectory: folder,
            hostname: "controller",
            boot: "boot",
            pid: 1,
            time: TestTime(),
            answersToTerminal: false,
            tellsOnTerminal: false,
            asksOnTerminal: false
        )
    }

    @Test("a job has its cluster's name only if there is another cluster, and an installed job keeps its name")
    func names() throws {
        try FileManager.default.createDirectory(atPath: folder + "/systemd/system", withIntermediateDirectories: true)
        func name(_ inventory: String) throws -> String {
            let job = try JobConditions(ScheduledJob.Places(program: "echo", inventory: inventory), surroundings())
            return JobName(job: job, surroundings: surroundings(), settings: folder).of("backup")
        }
        #expect(try name("i.yaml") == "backup")
        try write("s.yaml", "format: 1\ncluster: { id: staging }\nmasters: [{ name: m1, address: 10.0.0.2 }]\n")
        #expect(try name("i.yaml") == "backup-prod" && name("s.yaml") == "backup-staging")
        try write("systemd/system/rollbook-backup.service", units(job("nightly-backup").words).service)
        #expect(try name("i.yaml") == "backup")
        try FileManager.default.removeItem(atPath: folder + "/i.yaml")
        #expect(try name("s.yaml") == "backup-staging")
    }

    @Test("a job whose inventory was copied or moved is named in a warning, and that of another cluster is not")
    func movedInventory() throws {
        try FileManager.default.createDirectory(atPath: folder + "/systemd/system", withIntermediateDirectories: true)
        try write("systemd/system/rollbook-backup.service", units(job("nightly-backup").words).service)
        func warnings(_ inventory: String) throws -> String {
            let job = try JobConditions(ScheduledJob.Places(program: "echo", inventory: inventory), surroundings())
            return JobName(job: job, surroundings: surroundings(), settings: folder).warnings(of: "backup").joined()
        }
        try write("s.yaml", "format: 1\ncluster: { id: staging }\nmasters: [{ name: m1, address: 10.0.0.2 }]\n")
        #expect(try warnings("i.yaml").isEmpty && warnings("s.yaml").isEmpty)
        try FileManager.default.copyItem(atPath: folder + "/i.yaml", toPath: folder + "/new.yaml")
        #expect(try warnings("new.yaml").contains("i.yaml has the same cluster id"))
        try write("systemd/system/rollbook-backup-prod.service", units(job("nightly-backup").words).service)
        #expect(try warnings("new.yaml").contains("this job replaces rollbook-backup-prod"))
        try FileManager.default.removeItem(atPath: folder + "/i.yaml")
        #expect(try warnings("new.yaml").contains("i.yaml cannot be read"))
    }

    private func units(_ words: [String]) -> ScheduledUnits {
        ScheduledUnits(name: "rollbook-x", runbook: "x", command: words, rhythm: .daily(hour: "02", minute: "05"))
    }

    @Test("nothing in it depends on this folder or this environment")
    func absolute() throws {
        #expect(
            try job("asks", answers: ["go": true]).words == [
                "/bin/echo", "run", folder + "/Runbooks/asks.yaml", "--yes", "--quiet", "--inventory",
                folder + "/i.yaml",
                "--state-dir", folder + "/state", "--answer", "go=yes",
            ]
        )
        let settings = try job("control-plane-settings", inputs: ["file": "i.yaml"]).words
        #expect(settings[2] == "control-plane-settings" && settings.last == "file=\(folder)/i.yaml")
        try write("kube-flannel.yml", "")
        let creation = try job("cluster-create", inputs: ["version": "1.33.4"]).words
        #expect(creation.contains { $0.hasSuffix("=\(folder)/kube-flannel.yml") })
    }

    @Test("a job that could not run is refused")
    func refused() {
        func event(_ make: () throws -> ScheduledJob) -> String? {
            #expect(throws: OperatorMessage.self) { try make() }?.event
        }
        #expect(event { try job("rolling-upgrade") } == "the runbook needs this input")
        #expect(event { try job("host-maintenance", inputs: ["between": "night"]) }?.contains("valid window") == true)
        #expect(event { try job("nightly-backup", program: "lost") } == "there is no such binary")
        #expect(event { try job("nightly-backup", program: "/bin") } == "there is no such binary")
        #expect(event { try job("nightly-backup", answers: ["go": true]) } == "the runbook has no such question")
        #expect(event { try job("asks", answers: ["go": false]) }?.contains("has no terminal") == true)
        #expect(event { try job("asks") }?.contains("has no terminal") == true)
        #expect(event { try job(folder + "/outer.yaml") }?.contains("would not find") == true)
        #expect(event { try job("certificates-request", inputs: ["folder": "a\nb"]) }?.contains("line break") == true)
    }

    @Test("what only this machine or this shell has, or lacks, is a warning")
    func warnings() throws {
        #expect(try job("nightly-backup").warnings == [])
        let elsewhere = try job("nightly-backup", inventory: "/etc/none.yaml", program: "/opt/none/rollbook")
        #expect(
            elsewhere.words[0] == "/opt/none/rollbook" && elsewhere.words.contains("/etc/none.yaml")
                && elsewhere.warnings.count == 2
        )
        #expect(
            try job("nightly-backup", environment: ["SSH_AUTH_SOCK": "/a"]).warnings.first?.contains("SSH agent")
                == true
        )
    }

    @Test("an inventory that does not fit the job's interval gets warnings, which end once their advice is followed")
    func interval() throws {
        let advice = try job("nightly-backup", every: .minutes(60)).warnings.compactMap {
            $0.firstMatch(of: /write '(.+?)'/)?.1
        }
        try #require(advice == ["interval: 1h", "hourly: 24"])
        let inventory = try String(contentsOfFile: folder + "/i.yaml", encoding: .utf8)
        try write("i.yaml", inventory + "backup:\n  \(advice[0])\n  retention:\n    \(advice[1])\n")
        #expect(try job("nightly-backup", every: .minutes(60)).warnings == [])
        #expect(try job("nightly-backup").warnings.first?.contains("write 'interval: 24h'") == true)
        #expect(try job("restore-rehearsal").warnings == [] && job("restore-rehearsal").backupStatus == nil)
    }

    @Test("a proxy that only this shell has is a warning, if a notification could need it")
    func proxy() throws {
        let proxy = ["https_proxy": "http://proxy.example:3128"]
        #expect(try job("nightly-backup", environment: proxy).warnings == [])
        let inventory = try String(contentsOfFile: folder + "/i.yaml", encoding: .utf8)
        try write("i.yaml", inventory + "notify: { pings: [{ url: 'https://ping.example/a' }] }\n")
        #expect(try job("nightly-backup", environment: proxy).warnings.first?.contains("get https_proxy from") == true)
    }

    @Test(
        "an own runbook catches up only if it changes no host",
        arguments: [("reboot", false), ("preflight.os", true)]
    )
    func catchUp(kind: String, isAllowed: Bool) throws {
        try write(
            "own.yaml",
            "{ format: 1, runbook: own, summary: s, stages: [{ name: A, on: masters, steps: [{ uses: \(kind) }] }] }"
        )
        #expect(try job(folder + "/own.yaml").catchesUp == isAllowed)
    }

    @Test("the job runs as the user who asked for it, after the share of its state folder")
    func conditions() throws {
        let mounts = MountPoints(
            """
            1 0 8:1 / / rw - ext4 /dev/sda1 rw
            2 1 0:9 / /mnt/nas-1\\040a rw - nfs4 nas:/a rw
            3 1 0:8 / /mnt/away rw - autofs systemd-1 rw
            """
        )
        #expect(["/mnt/nas-1 ab", "/mnt/away/state", "/srv"].allSatisfy { mounts.separateMount(of: $0) == nil })
        var units = units(["rollbook"])
        (units.user, units.mount) = ("ops", mounts.separateMount(of: "/mnt/nas-1 a/state"))
        #expect(try units.crontab().hasSuffix("* * * ops rollbook") && units.service.contains("\nUser=ops\n"))
        #expect(units.service.contains(#"After=network-online.target remote-fs.target mnt-nas\x2d1\x20a.mount"#))
        try MountPoints.require("/proc")
        #expect(#expect(throws: OperatorMessage.self) { try MountPoints.require(folder) }?.code == .storage)
    }

    @Test("a disk that never answers is a failure, and cron gets a file name that it reads")
    func silent() throws {
        let never = DispatchSemaphore(value: 0)
        defer { never.signal() }
        let failure = #expect(throws: OperatorMessage.self) {
            try DiskTimeout.run(within: .milliseconds(10)) { never.wait() }
        }
        #expect(failure?.code == .storage)
        let units = ScheduledUnits(
            name: "rollbook-health-prod.eu",
            runbook: "x",
            command: ["x"],
            rhythm: .everyMinutes(1)
        )
        #expect(try units.crontab().hasPrefix("# /etc/cron.d/rollbook-health-prod-eu "))
    }

    @Test("cron's shell gets every word as it is")
    func cron() async throws {
        let words = [folder, "a|b", "(c)", ">d", "é", ""]
        let line = try #require(try units(["printf", "[%s]"] + words).crontab().split(separator: "\n").last)
        try #require(line.hasPrefix("5 2 * * * root ") && !line.replacing("\\%", with: "").contains("%"))
        let command = String(line.trimmingPrefix("5 2 * * * root ").replacing("\\%", with: "%"))
        let said = try await FinishedProgram.run(["/bin/sh", "-c", command]).text
        #expect(said == words.map { "[\($0)]" }.joined())
    }

    @Test("systemd replaces nothing in a word, and hides no file that is named")
    func systemd() {
        let service = units(["/opt/$/rollbook", #"/srv/a "b" 5% $HOME \n"#]).service
        #expect(service.contains(#"ExecStart="/opt/$/rollbook" "/srv/a \"b\" 5%% $$HOME \\n""#))
        #expect(service.hasSuffix("PrivateTmp=yes"))
        #expect(units(["/opt/rollbook", "file=/tmp/a"]).service.hasSuffix("PrivateTmp=no"))
    }
}
