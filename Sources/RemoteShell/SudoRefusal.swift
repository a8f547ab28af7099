import ClusterModel

/// What an operator must add to sudo's rules on a host, by what sudo said when it refused.
///
/// Everything that needs root is run by one `/bin/sh`, with text that differs each time, so rules for single other commands never
/// suffice, and a rule for `/bin/sh` is one for everything. Source: sudo(8), sudoers(5).
enum SudoRefusal {
    /// Why a command did not begin.
    static func error(exitCode: Int, errorOutput: String, host: HostName) -> TransportError {
        let said = LoginRefusal.lastLines(of: errorOutput)
        let reason = said.isEmpty ? "" : ": \(said)"
        // The shell has run, and has found standard input empty.
        guard exitCode != 0 else {
            return TransportError(
                .becomeRefused,
                host: host,
                "sudo ran a shell, but did not pass its standard input on\(reason)",
                next: "sudo-rs before 0.2.7 does that after a password: update it, or \(addRule)"
            )
        }
        guard exitCode == CommandFrame.cannotReadScript else {
            return TransportError(.becomeRefused, host: host, "sudo refused\(reason)", next: next(after: said))
        }
        return TransportError(
            .becomeRefused,
            host: host,
            "the root shell cannot run /bin/dd\(reason)",
            next: "if sudo -l shows NOEXEC or noexec, remove it with visudo; else check /bin/dd on the host"
        )
    }

    private static let addRule =
        "add 'USER ALL=(root) NOPASSWD: ALL' to /etc/sudoers.d/rollbook for the login user, with mode 440, then visudo -c"

    /// The next action for what sudo said on standard error; `%sudo` and such are left to the person.
    static func next(after said: String) -> String {
        let lower = said.lowercased()
        if lower.contains("you must have a tty") {
            return
                "add 'Defaults:USER !requiretty' to /etc/sudoers.d/rollbook for the login user, with mode 440, then visudo -c"
        }
        if lower.contains("password is expired") { return LoginRefusal.renewal }
        if lower.contains("account validation failure") || lower.contains("account has expired") {
            return
                "as root on the host, chage --list USER shows why; for an expired account: chage --expiredate -1 USER"
        }
        if lower.contains("no new privileges") {
            return "remove NoNewPrivileges from sshd's unit on the host, or log in as root"
        }
        if lower.contains(/sudo: (command )?not found|not found: sudo|unknown command:? .?sudo/) {
            return "install sudo on the host, or log in as root"
        }
        if lower.contains("try again") {
            return
                "put the login user's password into its becomePasswordFile; if the account is locked: faillock --user USER --reset"
        }
        // The last is how sudo-rs says it.
        if ["not allowed to execute", "may not run", "sudoers", "can't do that"].contains(where: lower.contains) {
            return "\(addRule); rules for single commands do not suffice, /bin/sh is what is run"
        }
        return
            "\(addRule), or name a file with its password: ssh.becomePasswordFile, or --become-password-file for init"
    }
}
