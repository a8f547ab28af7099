import RunEngine
import Testing

@testable import RollbookCLI

@Suite("Units for systemd")
struct ScheduledUnitsTests {
    private let printed = ScheduledUnits(
        name: "rollbook-nightly-backup",
        runbook: "nightly-backup",
        command: ["/opt/rollbook", "run", "nightly-backup", "--yes", "--quiet", "--inventory", "/etc/a.yaml"],
        rhythm: .daily(hour: "03", minute: "40")
    )

    @Test("as printed name both files, the command and the time of day")
    func names() {
        let lines = printed.printed.split(separator: "\n")
        #expect(lines.first == "# /etc/systemd/system/rollbook-nightly-backup.service")
        #expect(lines.contains("# /etc/systemd/system/rollbook-nightly-backup.timer"))
        #expect(lines.contains("ExecStart=/opt/rollbook run nightly-backup --yes --quiet --inventory /etc/a.yaml"))
        #expect(lines.contains("OnCalendar=*-*-* 03:40:00"))
        #expect(!lines.contains { $0.hasPrefix("EnvironmentFile=") })
    }

    @Test("of packages run the instance, and differ from printed ones in nothing else")
    func template() {
        let template = ScheduledUnits.template
        let added = Set(template.service.split(separator: "\n")).subtracting(printed.service.split(separator: "\n"))
        #expect(
            added == [
                "Description=Rollbook %i", "EnvironmentFile=-/etc/default/rollbook",
                "ExecStart=/usr/bin/rollbook run %i --yes --quiet",
            ]
        )
        let timed = Set(template.timer.split(separator: "\n")).subtracting(printed.timer.split(separator: "\n"))
        #expect(timed == ["Description=Rollbook %i every day at 02:15", "OnCalendar=*-*-* 02:15:00"])
    }

    @Test(
        "for frequent backups have even intervals, and fail only if the newest backup is overdue",
        arguments: [(15, "*:00/15:00", "*/15 *"), (60, "00/1:00:00", "0 *"), (360, "00/6:00:00", "0 */6")]
    )
    func backups(minutes: Int, calendar: String, cron: String) throws {
        let status = ["/opt/rollbook", "backups", "status", "--inventory", "/etc/a b.yaml"]
        let units = ScheduledUnits(
            name: "b",
            runbook: "b",
            command: ["b"],
            rhythm: .backups(minutes: minutes, status: status)
        )
        #expect(units.timer.contains("\nOnCalendar=*-*-* \(calendar) UTC\n"))
        #expect(try units.crontab().hasSuffix("\n\(cron) * * * root b"))
        #expect(
            units.service.contains(
                "SuccessExitStatus=7\nExecStartPost=/opt/rollbook backups status --inventory \"/etc/a b.yaml\"\n"
            )
        )
    }

    @Test("let the commands of notifications do what they do by hand")
    func notifications() {
        var units = printed
        #expect(!units.service.contains("NoNewPrivileges") && units.service.hasSuffix("PrivateTmp=yes"))
        units.otherPaths = ["/bin/sh", "-c", "cat >/tmp/heard"]
        #expect(units.service.hasSuffix("PrivateTmp=no"))
    }

    @Test("catch up only for runbooks that leave the hosts alone")
    func catchingUp() throws {
        let free = try RunbookSource.shippedWhole().filter { $1.mayStartAtAnyHour(as: $0.report) }.map(\.runbook.name)
        #expect(free.sorted() == ["certificates-request", "etcd-save-member", "nightly-backup", "restore-rehearsal"])
        #expect(!ScheduledUnits.template.timer.contains("Persistent"))
        var units = printed
        units.catchesUp = true
        #expect(units.timer.contains("\nPersistent=true\n"))
    }
}
