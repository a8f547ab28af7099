package import ClusterModel

/// What the client configuration sets for one host; nil is "not set", and the inventory wins over all of it.
package struct SSHConfigurationEntry: Sendable, Hashable {
    /// The name the entry was asked for.
    package let alias: String
    /// The name or address to connect to: `HostName` with its tokens replaced, else the alias.
    ///
    /// Names are in lower case, addresses as written: the zone of a link-local one is an interface's name.
    package private(set) var hostName: String
    package private(set) var user: String?
    package private(set) var port: Int?
    /// As written, tokens and all; a `none` among them suppresses the default files and stands for no file.
    package private(set) var identityFiles: [String] = []
    package private(set) var identitiesOnly: Bool?
    /// As written; `none` is no agent, and `SSH_AUTH_SOCK` the usual one.
    package private(set) var identityAgent: String?
    /// As written.
    package private(set) var certificateFiles: [String] = []
    /// From the admin machine outwards; empty is `none`, a direct connection.
    package private(set) var proxyJump: [SSHConfigurationHop]?
    /// As written; never `none`.
    package private(set) var proxyCommand: String?
    /// As written, tokens and all; `["none"]` is no file.
    package private(set) var userKnownHostsFiles: [String]?
    /// As written; `["none"]` is no file.
    package private(set) var globalKnownHostsFiles: [String]?
    /// In lower case, as ssh looks it up.
    package private(set) var hostKeyAlias: String?
    /// A warning for each directive that ssh would go by for this host and Rollbook does not.
    package var warnings: [Diagnostic] {
        SSHConfigurationIgnored.allCases.compactMap { directive in
            ignored[directive]?.map { directive.warning(at: $0) }
        } + skipped
    }

    /// For `Match tagged`.
    private(set) var tag: String?
    private var skipped: [Diagnostic] = []

    private var isHostNameSet = false
    /// Whether a ProxyCommand, `none` included, or a ProxyJump decided on the way.
    private var isProxySet = false
    /// Where each directive that is not supported stands first; nil when its value there asks for nothing.
    private var ignored: [SSHConfigurationIgnored: SourceLocation?] = [:]

    /// What `ssh -l USER -p PORT ALIAS` knows before it reads a file.
    init(alias: String, user: String?, port: Int?) {
        self.alias = alias
        self.user = user
        self.port = port
        hostName = Self.canonical(alias)
    }

    private static func canonical(_ host: String) -> String {
        host.contains(":") || host.contains("%") ? host : String(decoding: host.utf8.asciiLowercased, as: UTF8.self)
    }

    /// Ends the first of two readings: a HostName that the second one finds comes too late.
    mutating func settleHostName() { isHostNameSet = true }

    /// Warns of a setting whose `Match` cannot be evaluated, unless the setting would change nothing.
    mutating func skip(_ setting: SSHConfiguration.Setting, at location: SourceLocation, dependingOn name: String) {
        var changed = self
        changed.take(setting, at: location)
        let text = "Match \(name) is not supported, so this line is not followed: if it is needed, put it under Host"
        let warning = Diagnostic(.warning, at: location, text)
        if changed != self, !skipped.contains(warning) { skipped.append(warning) }
    }

    /// Takes a setting unless an earlier one decided; identity and certificate files add up.
    mutating func take(_ setting: SSHConfiguration.Setting, at location: SourceLocation) {
        switch setting {
        case .hostName(let template):
            guard !isHostNameSet else { return }
            isHostNameSet = true
            hostName = Self.canonical(SSHConfigurationTokens.hostName(template, alias: alias))
        case .user(let name): user = user ?? name
        case .tag(let name): tag = tag ?? name
        case .port(let number): port = port ?? number
        case .identityFile(let path): if !identityFiles.contains(path) { identityFiles.append(path) }
        case .certificateFile(let path): if !certificateFiles.contains(path) { certificateFiles.append(path) }
        case .identitiesOnly(let only): identitiesOnly = identitiesOnly ?? only
        case .identityAgent(let place): identityAgent = identityAgent ?? place
        case .userKnownHostsFiles(let paths): userKnownHostsFiles = userKnownHostsFiles ?? paths
        case .globalKnownHostsFiles(let paths): globalKnownHostsFiles = globalKnownHostsFiles ?? paths
        case .hostKeyAlias(let name):
            hostKeyAlias = hostKeyAlias ?? String(decoding: name.utf8.asciiLowercased, as: UTF8.self)
        case .proxyJump(let hops):
            guard !isProxySet, proxyJump == nil else { return }
            proxyJump = hops
            // Jump hosts switch a later ProxyCommand off; `none` only switches later jump hosts off.
            isProxySet = !hops.isEmpty
        case .proxyCommand(let command):
            guard !isProxySet else { return }
            isProxySet = true
            if command.lowercased() != "none" { proxyCommand = command }
        case .ignored(let directive, let value):
            guard !ignored.keys.contains(directive) else { return }
            ignored.updateValue(directive.isHarmless(value) ? nil : location, forKey: directive)
        }
    }
}
