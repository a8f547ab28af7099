package import ClusterModel

/// A client configuration as OpenSSH reads it (ssh_config(5)), restricted to what decides how a host is reached.
///
/// Honoured are Host, Match, Tag, Include, HostName, User, Port, IdentityFile, CertificateFile, IdentitiesOnly, IdentityAgent,
/// ProxyJump, ProxyCommand, UserKnownHostsFile, GlobalKnownHostsFile and HostKeyAlias. What else ssh would take another
/// way for is in `SSHConfigurationIgnored`; every other keyword is passed over. A pure value: `SSHConfigurationLoader`
/// reads the files.
package struct SSHConfiguration: Sendable {
    /// One file as it was read.
    package typealias File = KnownHosts.File

    /// A statement that is kept.
    enum Item: Sendable {
        case host([HostPattern])
        /// A Match, or nil for one that is wrong: what follows belongs to no host.
        case match(SSHConfigurationMatch?)
        case setting(Setting, SourceLocation)
        /// The files that an Include stands for, in order.
        case include([[Item]])
    }

    /// What one keyword sets.
    enum Setting: Sendable, Hashable {
        case hostName(String)
        case user(String)
        case port(Int)
        case identityFile(String)
        case certificateFile(String)
        case identitiesOnly(Bool)
        case identityAgent(String)
        case proxyJump([SSHConfigurationHop])
        case proxyCommand(String)
        case userKnownHostsFiles([String])
        case globalKnownHostsFiles([String])
        case hostKeyAlias(String)
        case tag(String)
        case ignored(SSHConfigurationIgnored, value: String)
    }

    /// The files in the order in which they count, each with its statements.
    let files: [[Item]]
    /// Errors are lines for which OpenSSH refuses the whole file; warnings are lines that are not honoured.
    package let diagnostics: [Diagnostic]

    /// An empty configuration: nothing is set for any host.
    package static let empty = SSHConfiguration(files: [], diagnostics: [])

    init(files: [[Item]], diagnostics: [Diagnostic]) {
        self.files = files
        self.diagnostics = diagnostics
    }

    /// Reads files in the order in which they count, the user's first.
    ///
    /// `include` gives the files that the argument of an Include stands for, as it is written in the file at `from`.
    package init(
        files: [File],
        include: (_ pattern: String, _ from: String) throws(OperatorMessage) -> [File]
    ) throws(OperatorMessage) {
        var parser = SSHConfigurationParser()
        var parsed: [[Item]] = []
        for file in files { parsed.append(try parser.parse(file, include: include)) }
        self.init(files: parsed, diagnostics: parser.diagnostics)
    }

    /// What is set for `alias`, the name as it would be given to `ssh -l USER -p PORT`; the first value found wins.
    ///
    /// Patterns are compared with regard to case, as OpenSSH compares them. A `Match final` anywhere has the files read
    /// a second time, with the name that the first reading found.
    package func entry(
        for alias: String,
        user: String? = nil,
        port: Int? = nil,
        client: SSHConfigurationClient
    ) -> SSHConfigurationEntry {
        var reading = Reading(entry: SSHConfigurationEntry(alias: alias, user: user, port: port), client: client)
        reading.host = Array(alias.utf8)
        for file in files { reading.apply(file, enclosing: .holds, mayMatch: true) }
        guard files.contains(where: Self.wantsSecondReading) else { return reading.entry }
        reading.entry.settleHostName()
        reading.host = Array(reading.entry.hostName.utf8)
        reading.isSecond = true
        for file in files { reading.apply(file, enclosing: .holds, mayMatch: true) }
        return reading.entry
    }

    private static func wantsSecondReading(_ items: [Item]) -> Bool {
        items.contains { item in
            switch item {
            case .match(let match): match?.wantsSecondReading ?? false
            case .include(let files): files.contains(where: wantsSecondReading)
            case .host, .setting: false
            }
        }
    }

    private struct Reading {
        var entry: SSHConfigurationEntry
        let client: SSHConfigurationClient
        /// What Host compares with.
        var host: [UInt8] = []
        var isSecond = false

        /// Goes through a file that ssh may or may not include; each `Match` in it counts as one that may hold.
        mutating func skip(_ items: [Item], dependingOn condition: String) {
            var mayApply = true
            for item in items {
                switch item {
                case .host(let patterns): mayApply = HostPattern.list(patterns, admits: host)
                case .match(let match): mayApply = match != nil
                case .setting(let setting, let location):
                    if mayApply { entry.skip(setting, at: location, dependingOn: condition) }
                case .include(let files): for file in files where mayApply { skip(file, dependingOn: condition) }
                }
            }
        }

        /// Goes through one file; a block within it ends with it, and one included where nothing applies applies nowhere.
        mutating func apply(_ items: [Item], enclosing: SSHConfigurationMatch.Verdict, mayMatch: Bool) {
            var block = enclosing
            for item in items {
                switch item {
                case .host(let patterns): block = mayMatch && HostPattern.list(patterns, admits: host) ? .holds : .fails
                case .match(let match):
                    let considered = mayMatch ? match : nil
                    block = considered?.verdict(for: entry, isSecondReading: isSecond, client: client) ?? .fails
                case .setting(let setting, let location):
                    switch block {
                    case .holds: entry.take(setting, at: location)
                    case .dependsOn(let condition): entry.skip(setting, at: location, dependingOn: condition)
                    case .fails: break
                    }
                case .include(let files):
                    if case .dependsOn(let condition) = block {
                        for file in files { skip(file, dependingOn: condition) }
                        continue
                    }
                    for file in files { apply(file, enclosing: block, mayMatch: mayMatch && block == .holds) }
                }
            }
        }
    }
}
