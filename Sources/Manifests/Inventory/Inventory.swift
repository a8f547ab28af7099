package import ClusterModel

/// A valid inventory file: the cluster it names, what is doubtful about it, and which bytes it was.
package struct Inventory: Sendable, Hashable {
    /// A hook's command, with its key and its place in the file.
    package struct Script: Sendable, Hashable {
        package let name: String
        package let text: String
        package let location: SourceLocation
    }

    /// The file's path as it was given, for messages.
    package let path: String
    package let cluster: Cluster
    /// Who is notified of runs.
    package let notify: NotifyPolicy
    package let silences: Silences
    package let scripts: [Script]
    /// What an operator should look at; none of it keeps the inventory from being used.
    package let warnings: [Diagnostic]
    /// `sha256:…` of the file's bytes; plans bind it.
    package let digest: String

    package init(
        path: String,
        cluster: Cluster,
        notify: NotifyPolicy = NotifyPolicy(),
        silences: Silences = Silences(),
        scripts: [Script] = [],
        warnings: [Diagnostic],
        digest: String
    ) {
        self.path = path
        self.cluster = cluster
        self.notify = notify
        self.silences = silences
        self.scripts = scripts
        self.warnings = warnings
        self.digest = digest
    }
}

/// What an inventory takes from its surroundings; given by the caller, so that loading is a pure function.
package struct InventoryContext: Sendable {
    /// The names of the checks that `preflight:` may name; nil accepts any.
    let checks: [String]?
    /// What `~` stands for, absolute.
    package var homeDirectory: String
    /// The login name used when neither the inventory nor `~/.ssh/config` names one, as OpenSSH does.
    package var user: String
    /// What a relative path of the inventory file itself is relative to, absolute.
    package var workingDirectory: String
    /// Private keys offered when nothing names one: those of OpenSSH's defaults that exist.
    package var defaultIdentityFiles: [String]
    package var sshDefaults: any SSHDefaults

    package init(
        checks: [String]? = nil,
        homeDirectory: String,
        user: String,
        workingDirectory: String,
        defaultIdentityFiles: [String] = [],
        sshDefaults: any SSHDefaults = NoSSHDefaults()
    ) {
        self.checks = checks
        self.homeDirectory = homeDirectory
        self.user = user
        self.workingDirectory = workingDirectory
        self.defaultIdentityFiles = defaultIdentityFiles
        self.sshDefaults = sshDefaults
    }
}

/// What `~/.ssh/config` says; the inventory wins over it.
package protocol SSHDefaults: Sendable {
    /// The settings for a host as an operator would name it to `ssh`; empty when nothing matches.
    func entry(for alias: String) -> SSHDefaultsEntry
    /// The same where the login name or the port is known already, as `ssh -l USER -p PORT` has it.
    func entry(for alias: String, user: String?, port: Int?) -> SSHDefaultsEntry
}

extension SSHDefaults {
    package func entry(for alias: String, user: String?, port: Int?) -> SSHDefaultsEntry { entry(for: alias) }
}

/// The settings of `~/.ssh/config` for one host, with `~` and tokens resolved.
package struct SSHDefaultsEntry: Sendable, Hashable {
    package var hostName: String?
    package var port: Int?
    package var user: String?
    /// Nil when none is named; empty when the default ones are not wanted either.
    package var identityFiles: [String]?
    package var certificateFiles: [String] = []
    package var identitiesOnly = false
    /// The agent's socket, as `SSHSettings` has it.
    package var identityAgent: String?
    package var knownHosts: [String] = []
    package var hostKeyAlias: String?
    /// Jump hosts as written, `[user@]host[:port]`; empty for none.
    package var proxyJump: [String] = []
    package var proxyCommand: String?

    package init() {}
}

/// No `~/.ssh/config`.
package struct NoSSHDefaults: SSHDefaults {
    package init() {}

    package func entry(for alias: String) -> SSHDefaultsEntry { SSHDefaultsEntry() }
}
