import ClusterModel

/// Merges host drafts with the inventory's `ssh:` section, `~/.ssh/config` and the built-in defaults, in this order.
struct HostResolution {
    let drafts: [HostDraft]
    let defaults: SSHDraft
    let context: InventoryContext
    let log: ProblemLog

    /// The hosts in the order of `drafts`; problems of their jump chains are logged.
    func resolve() -> [Host] {
        var settings = drafts.map(merged)
        var chains = JumpChains(drafts: drafts, settings: settings, defaults: defaults, context: context, log: log)
        for index in drafts.indices {
            settings[index].jump = chains.chain(of: index).map { $0.before(settings[index]) }
            // The inventory's own jump hosts override all others; `jump: []` means none at all.
            if !settings[index].jump.isEmpty || (drafts[index].ssh.jump ?? defaults.jump) != nil {
                settings[index].proxyCommand = nil
            }
        }
        warnOfMissingRoot(settings)
        return zip(drafts, settings).map { draft, ssh in
            let cluster = (draft.clusterAddress ?? draft.address).value.description
            return Host(
                name: draft.name.value,
                role: draft.role,
                otherRoles: draft.roles,
                otherNames: draft.otherNames,
                ssh: ssh,
                clusterAddress: cluster,
                labels: draft.labels
            )
        }
    }

    private func merged(_ draft: HostDraft) -> SSHSettings {
        let own = draft.ssh
        let entry = context.sshDefaults.entry(
            for: draft.address.value.description,
            user: own.user?.value ?? defaults.user?.value,
            port: own.port?.value ?? defaults.port?.value
        )
        let user = own.user?.value ?? defaults.user?.value ?? entry.user ?? context.user
        // An address that is a number is already what HostName would give; the inventory wins.
        let address = draft.address.value.ip?.description ?? entry.hostName ?? draft.address.value.description
        return SSHSettings(
            address: address,
            port: own.port?.value ?? defaults.port?.value ?? entry.port ?? 22,
            user: user,
            identities: defaults.identities(own, entry, context),
            identityAgent: entry.identityAgent,
            knownHosts: knownHosts(own, entry),
            hostKeyAlias: own.hostKeyAlias ?? entry.hostKeyAlias,
            proxyCommand: entry.proxyCommand,
            become: become(own, user: user),
            connectTimeout: own.connectTimeout ?? defaults.connectTimeout ?? .seconds(10),
            timeoutFactor: own.timeoutFactor ?? defaults.timeoutFactor ?? 1
        )
    }

    private func knownHosts(_ own: SSHDraft, _ entry: SSHDefaultsEntry) -> [String] {
        if let files = own.knownHosts ?? defaults.knownHosts { return files }
        if !entry.knownHosts.isEmpty { return entry.knownHosts }
        return [context.homeDirectory + "/.ssh/known_hosts", "/etc/ssh/ssh_known_hosts"]
    }

    /// Nothing written means: root needs nothing, anyone else `sudo -n`.
    private func become(_ own: SSHDraft, user: String) -> Become {
        let word = own.become?.value ?? defaults.become?.value ?? (user == "root" ? BecomeWord.none : .sudo)
        guard word == .sudo else { return .no }
        return (own.becomePasswordFile ?? defaults.becomePasswordFile).map(Become.sudoWithPassword) ?? .sudo
    }

    private func warnOfMissingRoot(_ settings: [SSHSettings]) {
        guard let index = settings.firstIndex(where: { $0.become == .no && $0.user != "root" }) else { return }
        let mark = drafts[index].ssh.become?.mark ?? defaults.become?.mark ?? drafts[index].name.mark
        log.warning(
            "'\(settings[index].user)' on host '\(drafts[index].name.value)' is not root and 'become: none' is set: most"
                + " steps need root",
            at: mark,
            suggestion: "write 'become: sudo'"
        )
    }
}

extension SSHDraft {
    /// The keys for a host, where these are the inventory's common settings.
    ///
    /// Named files come first, and those of the inventory switch the agent off unless `agent: true`; default files come after the agent, as
    /// with ssh.
    func identities(_ own: SSHDraft?, _ entry: SSHDefaultsEntry, _ context: InventoryContext) -> [SSHIdentity] {
        let source = own?.identityFiles == nil ? self : own ?? self
        let wantsAgent = own?.agent ?? (own?.identityFiles == nil ? agent : nil)
        if let files = source.identityFiles {
            return files.map { .file(path: $0, passphraseFile: source.passphraseFile) }
                + (wantsAgent == true ? [.agent] : [])
        }
        let files = (entry.identityFiles ?? context.defaultIdentityFiles).map {
            SSHIdentity.file(path: $0, passphraseFile: nil)
        }
        let held: [SSHIdentity] = wantsAgent ?? !entry.identitiesOnly ? [.agent] : []
        return (entry.identityFiles == nil ? held + files : files + held)
            + entry.certificateFiles.map(SSHIdentity.certificate)
    }
}
