/// The parts of the manual page that the argument parser does not provide.
enum ManualText {
    /// The same codes as in Docs/ExitCodes.md, which a test compares.
    static let exitCodes: [(String, String)] = [
        ("0", "everything is done and recorded"),
        ("1", "a bug in Rollbook"),
        ("2", "wrong use of the command line"),
        ("3", "an input file is not valid; no host was contacted"),
        ("4", "refused before any change; for monitoring commands: a problem was found, such as no recent backup"),
        ("5", "a step failed; its outcome is known"),
        ("6", "the outcome of a step is unknown: 'rollbook resume' finds out, or asks you"),
        ("7", "another run holds the cluster, here or from another admin machine"),
        ("8", "the plan is out of date, or was already applied"),
        ("9", "a journal, plan, backup or manifest is damaged or was altered"),
        ("10", "could not connect or log in; nothing was sent"),
        ("11", "host key, wrong machine, file owner or mode, symbolic link"),
        ("12", "the local disk is full, read-only or failing"),
        ("13", "some hosts or parts are done, others failed"),
        ("14", "timed out while waiting for a condition or an answer; nothing was forced"),
        ("15", "plan --check: there is something to do, and nothing is in its way"),
        ("129, 130, 143", "stopped cleanly after HUP, INT, TERM"),
    ]

    static let environment: [(String, String)] = [
        ("ROLLBOOK_INVENTORY", "The inventory file, if --inventory is not given."),
        ("ROLLBOOK_STATE_DIR", "The folder of runs, locks and backups, if --state-dir is not given."),
        ("ROLLBOOK_TIMEOUT_FACTOR", "Allows all hosts this many times the usual time, in place of ssh.timeoutFactor."),
        ("NO_COLOR", "If not empty: no colours, and plain progress unless --progress live is given."),
        ("TERM", "If dumb or not set: plain progress."),
        ("SSH_AUTH_SOCK", "The ssh-agent whose keys are offered to hosts."),
    ]

    static let files: [(String, String)] = [
        ("/etc/rollbook/inventory/", "The inventory, if it is the only file there."),
        ("/etc/rollbook/runbooks/", "Your own runbooks; ./Runbooks is searched first."),
        ("/etc/default/rollbook", "Environment variables for the systemd units rollbook@.service."),
        ("/var/lib/rollbook/", "Runs, locks and backups of root. Other users: ~/.local/state/rollbook."),
        ("~/.ssh/config, ~/.ssh/known_hosts", "Used for SSH settings that the inventory does not have."),
    ]
}
