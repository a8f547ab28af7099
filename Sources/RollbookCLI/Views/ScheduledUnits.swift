import ClusterModel
import RemoteShell

/// The systemd service and timer of a job: what `schedule` prints for one runbook, and the templates that packages install for all.
struct ScheduledUnits {
    enum Rhythm {
        case daily(hour: String, minute: String)
        /// For `health`, whose verdicts are not failures of the job.
        case everyMinutes(Int)
        /// For backups; the minutes divide an hour, or are hours that divide a day.
        ///
        /// `status` is the command that fails if the newest backup is overdue.
        case backups(minutes: Int, status: [String])
    }

    /// Without suffix: `rollbook-NAME`, or `rollbook@` for templates.
    let name: String
    /// The name in the units' descriptions; `%i` is the instance of a template.
    let runbook: String
    let command: [String]
    let rhythm: Rhythm
    /// The user who tried the command by hand, and so has the keys and the backups.
    var user = "root"
    /// A disk or share that the job needs.
    var mount: String?
    /// Whether a start that was missed while the machine was off is made up for when it boots.
    var catchesUp = false
    /// What the job uses besides the words of its command, such as the commands of notifications.
    var otherPaths: [String] = []
    /// An optional file of environment variables.
    var environmentFile: String?
    /// Whether systemd must replace `%i` in the command.
    private(set) var isTemplate = false

    /// For `systemctl enable --now rollbook@RUNBOOK.timer`; the job uses the inventory that Rollbook finds by default.
    static let template = ScheduledUnits(
        name: "rollbook@",
        runbook: "%i",
        command: ["/usr/bin/rollbook", "run", "%i", "--yes", "--quiet"],
        rhythm: .daily(hour: "02", minute: "15"),
        environmentFile: "/etc/default/rollbook",
        isTemplate: true
    )

    /// The drop-in that lets one instance of the template catch up.
    static let catchUp = "[Timer]\nPersistent=true"

    /// Whether a word means nothing to a shell, to cron and to systemd.
    private static func isPlain(_ word: String) -> Bool { word.wholeMatch(of: #/[A-Za-z0-9_/.,:=+@-]+/#) != nil }

    /// systemd.service(5), "Command lines": systemd replaces `%` and `$` even inside quotes, but no `$` in the binary's path.
    private func commandLine(_ words: [String]) -> String {
        words.enumerated().map { index, word in
            guard !isTemplate, !Self.isPlain(word) else { return word }
            let escapes: [Unicode.Scalar: String] = [
                "\\": "\\\\", "\"": "\\\"", "%": "%%", "$": index == 0 ? "$" : "$$",
            ]
            return "\"\(word.unicodeScalars.map { escapes[$0] ?? String($0) }.joined())\""
        }.joined(separator: " ")
    }

    /// A service with a private `/tmp` does not see the files in the machine's `/tmp`.
    private var needsSharedTmp: Bool { (command + otherPaths).contains { $0.contains(#/(^|[= >])(/var)?/tmp(/|$)/#) } }

    /// The same job as a file of `/etc/cron.d`.
    ///
    /// crontab(5): cron ends the command at a `%` without a backslash, whatever the shell's quotes say.
    func crontab() throws(OperatorMessage) -> String {
        if let word = command.first(where: { $0.contains("\\") }) {
            throw OperatorMessage(
                .usage,
                at: word,
                "versions of cron differ on backslashes",
                next: "use --format systemd"
            )
        }
        let line = command.map { Self.isPlain($0) ? $0 : quotedForShell($0) }.joined(separator: " ").replacing(
            "%",
            with: "\\%"
        )
        let times =
            switch rhythm {
            case .daily(let hour, let minute): "\(Int(minute) ?? 0) \(Int(hour) ?? 0)"
            case .everyMinutes(let count): "\(count == 1 ? "*" : "*/\(count)") *"
            case .backups(let minutes, _) where minutes < 60: "*/\(minutes) *"
            case .backups(let minutes, _): "0 \(minutes == 60 ? "*" : "*/\(minutes / 60)")"
            }
        // Debian's cron ignores a file with a dot in its name.
        return """
            # /etc/cron.d/\(name.replacing(".", with: "-")) — cron mails what the program prints; the exit code says the rest
            \(times) * * * \(user) \(line)
            """
    }

    /// The service is a oneshot: a timer that fires while it still runs starts nothing, and the lock prevents a second run too.
    ///
    /// It must not have `NoNewPrivileges`: the commands of notifications need sudo, or the setuid and setgid programs of mail servers.
    var service: String {
        """
        [Unit]
        Description=Rollbook \(runbook)
        Wants=\(awaited)
        After=\(awaited)

        [Service]
        Type=oneshot
        \(user == "root" ? "" : "User=\(user)\n")\(environmentFile.map { "EnvironmentFile=-\($0)\n" } ?? "")ExecStart=\(commandLine(command))
        \(endings)
        TimeoutStopSec=2min
        UMask=0077
        Nice=10
        IOSchedulingClass=idle
        PrivateTmp=\(needsSharedTmp ? "no" : "yes")
        """
    }

    /// Not `RequiresMountsFor`: with that, systemd would not start the job when the share is away, and no notification would go out.
    private var awaited: String {
        guard let mount else { return "network-online.target" }
        // systemd.unit(5), "String escaping for inclusion in unit names".
        let name = mount.utf8.dropFirst().map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || "_.:".contains(character))
            return character == "/" ? "-" : isPlain ? String(character) : "\\x" + String(byte, radix: 16)
        }
        return "network-online.target remote-fs.target \(name.joined()).mount"
    }

    private var endings: String {
        switch rhythm {
        case .daily: "TimeoutStartSec=4h"
        case .everyMinutes: "SuccessExitStatus=4 10 11 13\nTimeoutStartSec=4min"
        case .backups(let minutes, let status):
            // While a backup hangs, its timer starts no other, so the timeout follows the interval.
            """
            # A backup that meets another run ends with 7. That fails the unit only once the newest backup is overdue.
            SuccessExitStatus=7
            ExecStartPost=\(commandLine(status))
            TimeoutStartSec=\(min(4, max(1, minutes / 30)))h
            """
        }
    }

    var timer: String {
        let (title, settings) =
            switch rhythm {
            case .daily(let hour, let minute):
                (
                    "every day at \(hour):\(minute)",
                    "OnCalendar=*-*-* \(hour):\(minute):00\nRandomizedDelaySec=5min"
                )
            case .everyMinutes(let count): ("every \(count) min", "OnCalendar=*:0/\(count)\nAccuracySec=5s")
            case .backups(let minutes, _):
                // In local time, the end of summer time would leave an hour without backups.
                (
                    "every \(Duration.minutes(minutes).asWritten)",
                    "OnCalendar=*-*-* \(minutes < 60 ? "*:00/\(minutes)" : "00/\(minutes / 60):00"):00 UTC\nAccuracySec=5s"
                )
            }
        return """
            [Unit]
            Description=Rollbook \(runbook) \(title)

            [Timer]
            \(settings)\(catchesUp ? "\nPersistent=true" : "")

            [Install]
            WantedBy=timers.target
            """
    }

    /// Both units, each with its file name, and the command that enables the timer.
    var printed: String {
        """
        # /etc/systemd/system/\(name).service
        \(service)

        # /etc/systemd/system/\(name).timer
        \(timer)

        # systemctl daemon-reload && systemctl enable --now \(name).timer
        """
    }
}
