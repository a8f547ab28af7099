// How settings that plans keep are written: plain words, and durations as whole milliseconds. The forms are permanent;
// RunEngine's Format.md lists them.

extension Become: Codable {
    private enum Field: String, CodingKey { case kind, file }
    private enum Kind: String, Codable { case none, sudo, sudoWithPassword }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        switch try fields.decode(Kind.self, forKey: .kind) {
        case .none: self = .no
        case .sudo: self = .sudo
        case .sudoWithPassword: self = .sudoWithPassword(file: try fields.decode(String.self, forKey: .file))
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        switch self {
        case .no: try fields.encode(Kind.none, forKey: .kind)
        case .sudo: try fields.encode(Kind.sudo, forKey: .kind)
        case .sudoWithPassword(let file):
            try fields.encode(Kind.sudoWithPassword, forKey: .kind)
            try fields.encode(file, forKey: .file)
        }
    }
}

extension SSHIdentity: Codable {
    private enum Field: String, CodingKey { case kind, path, passphraseFile }
    private enum Kind: String, Codable { case file, certificate, agent }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        switch try fields.decode(Kind.self, forKey: .kind) {
        case .agent: self = .agent
        case .certificate: self = .certificate(path: try fields.decode(String.self, forKey: .path))
        case .file:
            self = .file(
                path: try fields.decode(String.self, forKey: .path),
                passphraseFile: try fields.decodeIfPresent(String.self, forKey: .passphraseFile)
            )
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        switch self {
        case .agent: try fields.encode(Kind.agent, forKey: .kind)
        case .certificate(let path):
            try fields.encode(Kind.certificate, forKey: .kind)
            try fields.encode(path, forKey: .path)
        case .file(let path, let passphraseFile):
            try fields.encode(Kind.file, forKey: .kind)
            try fields.encode(path, forKey: .path)
            try fields.encodeIfPresent(passphraseFile, forKey: .passphraseFile)
        }
    }
}

extension SSHSettings: Codable {
    private enum Field: String, CodingKey {
        case address, port, user, identities, identityAgent, knownHosts, hostKeyAlias, jump, proxyCommand, become
        case connectTimeoutMs, timeoutFactor
    }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        self.init(
            address: try fields.decode(String.self, forKey: .address),
            port: try fields.decode(Int.self, forKey: .port),
            user: try fields.decode(String.self, forKey: .user),
            identities: try fields.decode([SSHIdentity].self, forKey: .identities),
            identityAgent: try fields.decodeIfPresent(String.self, forKey: .identityAgent),
            knownHosts: try fields.decode([String].self, forKey: .knownHosts),
            hostKeyAlias: try fields.decodeIfPresent(String.self, forKey: .hostKeyAlias),
            jump: try fields.decode([JumpHop].self, forKey: .jump),
            proxyCommand: try fields.decodeIfPresent(String.self, forKey: .proxyCommand),
            become: try fields.decode(Become.self, forKey: .become),
            connectTimeout: .milliseconds(try fields.decode(Int64.self, forKey: .connectTimeoutMs)),
            timeoutFactor: try fields.decodeIfPresent(Int.self, forKey: .timeoutFactor) ?? 1
        )
        guard TimeoutFactor.range.contains(timeoutFactor) else {
            throw DecodingError.dataCorruptedError(forKey: .timeoutFactor, in: fields, debugDescription: "out of range")
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        try fields.encode(address, forKey: .address)
        try fields.encode(port, forKey: .port)
        try fields.encode(user, forKey: .user)
        try fields.encode(identities, forKey: .identities)
        try fields.encodeIfPresent(identityAgent, forKey: .identityAgent)
        try fields.encode(knownHosts, forKey: .knownHosts)
        try fields.encodeIfPresent(hostKeyAlias, forKey: .hostKeyAlias)
        try fields.encode(jump, forKey: .jump)
        try fields.encodeIfPresent(proxyCommand, forKey: .proxyCommand)
        try fields.encode(become, forKey: .become)
        try fields.encode(connectTimeout.milliseconds, forKey: .connectTimeoutMs)
        if timeoutFactor != 1 { try fields.encode(timeoutFactor, forKey: .timeoutFactor) }
    }
}

/// `otherRoles` and `otherNames` are absent where there are none, as in plans of earlier releases.
extension Host: Codable {
    private enum Field: String, CodingKey { case name, role, otherRoles, otherNames, ssh, clusterAddress, labels }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        self.init(
            name: try fields.decode(HostName.self, forKey: .name),
            role: try fields.decode(Role.self, forKey: .role),
            otherRoles: try fields.decodeIfPresent([Role].self, forKey: .otherRoles) ?? [],
            otherNames: try fields.decodeIfPresent([HostName].self, forKey: .otherNames) ?? [],
            ssh: try fields.decode(SSHSettings.self, forKey: .ssh),
            clusterAddress: try fields.decode(String.self, forKey: .clusterAddress),
            labels: try fields.decode([String: String].self, forKey: .labels)
        )
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        try fields.encode(name, forKey: .name)
        try fields.encode(role, forKey: .role)
        if !otherRoles.isEmpty { try fields.encode(otherRoles, forKey: .otherRoles) }
        if !otherNames.isEmpty { try fields.encode(otherNames, forKey: .otherNames) }
        try fields.encode(ssh, forKey: .ssh)
        try fields.encode(clusterAddress, forKey: .clusterAddress)
        try fields.encode(labels, forKey: .labels)
    }
}

/// New plans have no ping URL; plans of earlier releases may have one, and are written again as read.
extension BackupPolicy: Codable {
    private enum Field: String, CodingKey {
        case snapshotFrom, encryption, recipients, recipientsFile, whenDegraded, retention, metricsFile
        case pingURL, intervalMs, copies, verification, lockTimeoutMs, keepRuns
    }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        self.init()
        snapshotFrom = try fields.decode(SnapshotSource.self, forKey: .snapshotFrom)
        encryption = try fields.decode(Encryption.self, forKey: .encryption)
        recipients = try fields.decode([String].self, forKey: .recipients)
        recipientsFile = try fields.decodeIfPresent(String.self, forKey: .recipientsFile)
        whenDegraded = try fields.decode(WhenDegraded.self, forKey: .whenDegraded)
        retention = try fields.decode(RetentionPolicy.self, forKey: .retention)
        metricsFile = try fields.decodeIfPresent(String.self, forKey: .metricsFile)
        pingURL = try fields.decodeIfPresent(String.self, forKey: .pingURL)
        interval = .milliseconds(try fields.decode(Int64.self, forKey: .intervalMs))
        copies = try fields.decodeIfPresent([BackupCopy].self, forKey: .copies) ?? []
        verification = try fields.decodeIfPresent(Verification.self, forKey: .verification)
        lockTimeout =
            try fields.decodeIfPresent(Int64.self, forKey: .lockTimeoutMs).map { .milliseconds($0) } ?? lockTimeout
        keepRuns = try fields.decodeIfPresent(Int.self, forKey: .keepRuns) ?? keepRuns
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        try fields.encode(snapshotFrom, forKey: .snapshotFrom)
        try fields.encode(encryption, forKey: .encryption)
        try fields.encode(recipients, forKey: .recipients)
        try fields.encodeIfPresent(recipientsFile, forKey: .recipientsFile)
        try fields.encode(whenDegraded, forKey: .whenDegraded)
        try fields.encode(retention, forKey: .retention)
        try fields.encodeIfPresent(metricsFile, forKey: .metricsFile)
        try fields.encodeIfPresent(pingURL, forKey: .pingURL)
        try fields.encode(interval.milliseconds, forKey: .intervalMs)
        if !copies.isEmpty { try fields.encode(copies, forKey: .copies) }
        try fields.encodeIfPresent(verification, forKey: .verification)
        let usual = Self()
        if lockTimeout != usual.lockTimeout { try fields.encode(lockTimeout.milliseconds, forKey: .lockTimeoutMs) }
        if keepRuns != usual.keepRuns { try fields.encode(keepRuns, forKey: .keepRuns) }
    }
}
