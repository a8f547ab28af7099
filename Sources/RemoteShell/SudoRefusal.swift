import ClusterModel

/// What an operator must add to sudo's rules on a host, by what sudo said when it refused.
///
/// Everything that needs root is run by one `/bin/sh`, with text that differs each time, so rules for single other commands never
/// suffice, and a rule for `/bin/sh` is one for everything. Source: sudo(8), sudoers(5).
enum SudoRefusal {
    /// Why a command did not begin.
    static func error(exitCode: Int, errorOutput: String, host: HostName) -> TransportError {
        // sudo warns first if the host's own name is not in /etc/hosts, and that is never why it refuses.
        let lines = errorOutput.split(separator: "\n").filter { !$0.contains("unable to resolve host") }
        let said = lines.first.map(String.init) ?? ""
        let reason = said.isEmpty ? "" : ": \(said)"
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

    /// The next action for sudo's first line on standard error; `%sudo` and such are left to the person.
    static func next(after said: String) -> String {
        let lower = said.lowercased()
        if lower.contains("you must have a tty") {
            return "add 'Defaults:USER !requiretty' to /etc/sudoers.d/rollbook for the login user, then visudo -c"
        }
        let rule = "add 'USER ALL=(root) NOPASSWD: ALL' to /etc/sudoers.d/rollbook for the login user, then visudo -c"
        if lower.contains("not found") { return "install sudo on the host, or log in as root" }
        if lower.contains("try again") {
            return
                "put the login user's password into its becomePasswordFile; if the account is locked: faillock --user USER --reset"
        }
        // The last is how sudo-rs says it.
        if ["not allowed to execute", "may not run", "sudoers", "can't do that"].contains(where: lower.contains) {
            return "\(rule); rules for single commands do not suffice, /bin/sh is what is run"
        }
        return "\(rule), or set becomePasswordFile in the inventory"
    }
}
