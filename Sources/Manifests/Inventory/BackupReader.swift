import ClusterModel

/// Reads the `backup:` section.
struct BackupReader {
    let log: ProblemLog
    let paths: LocalPaths

    /// The places for copies still lack what the rest of the file says of SSH.
    ///
    /// The receivers of backup notifications go into `notify`: plans store the policy, and the address of a ping is a secret.
    func read(_ top: Section, notify: inout NotifyPolicy) -> (policy: BackupPolicy, copies: [CopyDraft]) {
        var policy = BackupPolicy()
        guard let section = top.section("backup") else { return (policy, []) }
        if let etcd = section.section("etcd") {
            policy.snapshotFrom = etcd.choice("from", BackupPolicy.SnapshotSource.self)?.value ?? .all
            etcd.finish()
        }
        let encryption = section.choice("encryption", BackupPolicy.Encryption.self)
        policy.encryption = encryption?.value ?? .none
        let recipients = section.strings("recipients")
        policy.recipients = recipients.filter { isRecipient($0, section.name("recipients")) }.map(\.value)
        policy.whenDegraded = section.choice("whenDegraded", BackupPolicy.WhenDegraded.self)?.value ?? .store
        policy.interval =
            section.duration("interval", in: .seconds(300)...(.seconds(366 * 86400)))?.value ?? policy.interval
        policy.lockTimeout = section.duration("lockTimeout", in: .zero...(.minutes(180)))?.value ?? policy.lockTimeout
        policy.keepRuns = section.integer("keepRuns", in: 10...1_000_000)?.value ?? policy.keepRuns
        policy.retention = section.section("retention").map { RetentionPolicy($0) } ?? policy.retention
        policy.verification = section.section("verify").flatMap { verification($0, policy) }
        let copies = CopyReader(log: log, paths: paths).read(section)
        notify.backupMetricsFile = metricsFile(section)
        notify.backupPing = section.section("ping").flatMap(ping)
        let hasRecipientsFile = warnOfRecipientsFile(section, policy)
        checkEncryption(section, encryption, isForSomebody: !recipients.isEmpty, hasRecipientsFile: hasRecipientsFile)
        section.finish()
        return (policy, copies)
    }

    private func verification(_ section: Section, _ policy: BackupPolicy) -> BackupPolicy.Verification? {
        let level = section.integer("level", in: 2...4)
        let identity = section.string("identity")
        let every = section.duration("every", in: .minutes(15)...(.days(31)))
        section.finish()
        if let every, !section.has("level") || level?.value == 2 {
            log.error(
                "'\(section.name("every"))' is for the restore tests of levels 3 and 4; every backup gets level 2",
                at: every.mark,
                suggestion: "write 'level: 4' beside it"
            )
        }
        guard let level, level.value > 2 else { return nil }
        if policy.encryption != .none, !policy.recipients.isEmpty, identity == nil {
            log.error(
                "'\(section.name("level"))' is \(level.value), and encrypted backups cannot be restored without a key",
                at: level.mark,
                suggestion: "write 'identity: /etc/rollbook/backup-key.txt', the age key of one of the recipients"
            )
        }
        let path = identity.flatMap { paths.resolve($0, section.name("identity"), log: log) }
        return BackupPolicy.Verification(level: level.value, identity: path, every: every?.value)
    }

    private func metricsFile(_ section: Section) -> String? {
        guard let file = section.string("metricsFile") else { return nil }
        if !file.value.hasSuffix(".prom") {
            log.warning(
                "node_exporter reads only files that end with '.prom'",
                at: file.mark,
                suggestion: "name it rollbook.prom"
            )
        }
        return paths.resolve(file, section.name("metricsFile"), log: log)
    }

    private func ping(_ section: Section) -> WebAddress? {
        let url = section.string("url", required: true)
        section.finish()
        return url.flatMap { webAddress($0, section.name("url"), log: log) }
    }

    /// No release has read that file, and an error here would stop every command; returns whether the key is there.
    private func warnOfRecipientsFile(_ section: Section, _ policy: BackupPolicy) -> Bool {
        guard section.string("recipientsFile") != nil else { return false }
        let consequence =
            switch (policy.encryption, policy.recipients.isEmpty) {
            case (.none, _), (.optional, true): "backups are stored IN THE CLEAR"
            case (.required, true): "every backup is refused"
            case (_, false): "the keys in it cannot decrypt any backup"
            }
        log.warning(
            "'\(section.name("recipientsFile"))' is never read: \(consequence)",
            at: section.keyMark("recipientsFile"),
            suggestion: "put its keys under 'recipients', and write 'encryption: required'"
        )
        return true
    }

    private func checkEncryption(
        _ section: Section,
        _ encryption: Located<BackupPolicy.Encryption>?,
        isForSomebody: Bool,
        hasRecipientsFile: Bool
    ) {
        let encrypts = encryption.map { $0.value != BackupPolicy.Encryption.none } ?? false
        if section.has("copies"), !encrypts || !isForSomebody {
            log.error(
                "'backup.copies' needs encryption: a backup holds CA keys and Secrets, and leaves this machine only encrypted",
                at: section.keyMark("copies"),
                suggestion: "write 'encryption: required' and 'recipients: [age1…]'"
            )
        }
        if let encryption, encryption.value == .required, !isForSomebody, !hasRecipientsFile {
            log.error(
                "'backup.encryption' is required, but there is no recipient to encrypt to",
                at: encryption.mark,
                suggestion: "write 'recipients: [age1…]'"
            )
        }
        if !encrypts, isForSomebody {
            log.warning(
                "recipients are named, but without 'encryption' backups are stored in the clear",
                at: section.keyMark("recipients"),
                suggestion: "write 'encryption: required'"
            )
        }
    }

    private func isRecipient(_ text: Located<String>, _ name: String) -> Bool {
        switch AgeRecipient.check(text.value) {
        case .valid: return true
        case .secret:
            log.error(
                "'\(name)': this is a private key, and it is now known to whoever can read this file",
                at: text.mark,
                suggestion: "make a new key with age-keygen, and write its public key (age1…) here"
            )
        case .damaged:
            log.error(
                "'\(name)': '\(text.value.shortened)' is mistyped: its checksum does not match",
                at: text.mark,
                suggestion: "copy the public key again"
            )
        case .unknown:
            log.error(
                "'\(name)': '\(text.value.shortened)' is not a valid recipient",
                at: text.mark,
                suggestion: "write an age public key (age1…) or an SSH public key (ssh-ed25519 …)"
            )
        }
        return false
    }
}

extension RetentionPolicy {
    /// Reads a `retention:` section.
    init(_ section: Section) {
        self.init()
        let counts = 0...100_000
        last = section.integer("last", in: counts)?.value ?? last
        hourly = section.integer("hourly", in: counts)?.value
        daily = section.integer("daily", in: counts)?.value ?? daily
        weekly = section.integer("weekly", in: counts)?.value ?? weekly
        monthly = section.integer("monthly", in: counts)?.value ?? monthly
        minGood = section.integer("minGood", in: 1...100_000)?.value ?? minGood
        section.finish()
        if self.counts.allSatisfy({ $0.count == 0 }) {
            section.log.error(
                "'\(section.path)' keeps nothing: a policy of zeros is refused",
                at: section.mark,
                suggestion: "write at least 'last: 1'"
            )
        }
    }
}
