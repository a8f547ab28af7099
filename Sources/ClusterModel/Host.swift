/// What a host does in the cluster.
///
/// A machine may have several: load balancers run on masters, and members of etcd on workers.
package enum Role: String, Sendable, Hashable, Codable, CaseIterable {
    case master
    case worker
    case loadBalancer
    /// A member of an etcd that does not simply run on the masters.
    case etcd

    /// The roles by priority: a machine's main role is the first of these that it has.
    package static let byWeight: [Role] = [.master, .worker, .etcd, .loadBalancer]
}

/// How to become root on a host.
package enum Become: Sendable, Hashable {
    /// The login user is root already.
    case no
    /// `sudo -n`: never asks.
    case sudo
    /// `sudo -S` with the password from this file on the admin machine, on standard input only.
    case sudoWithPassword(file: String)
}

/// Where an SSH private key comes from.
package enum SSHIdentity: Sendable, Hashable {
    /// A private key, or the public half of one that the agent holds.
    case file(path: String, passphraseFile: String?)
    /// A certificate, offered with whichever of the keys it is made for.
    case certificate(path: String)
    /// Whatever the agent holds.
    case agent
}

/// One jump host on the way to a host: a host of the inventory, or `user@address:port` written out.
package struct JumpHop: Sendable, Hashable, Codable {
    package let name: String
    package let address: String
    package let port: Int
    package let user: String
    /// What `~/.ssh/config` says of this machine alone; nil is "as for the host behind it".
    package let identities: [SSHIdentity]?
    package let identityAgent: String?
    package let hostKeyAlias: String?
    package let proxyCommand: String?

    package init(
        name: String,
        address: String,
        port: Int,
        user: String,
        identities: [SSHIdentity]? = nil,
        identityAgent: String? = nil,
        hostKeyAlias: String? = nil,
        proxyCommand: String? = nil
    ) {
        self.name = name
        self.address = address
        self.port = port
        self.user = user
        self.identities = identities
        self.identityAgent = identityAgent
        self.hostKeyAlias = hostKeyAlias
        self.proxyCommand = proxyCommand
    }

    /// This jump host on the way to a host with these settings, whose keys are tried here as well.
    ///
    /// Key files that are named for the jump host come first; if the agent is first in its list, no file is named for it.
    package func before(_ host: SSHSettings) -> JumpHop {
        let own = identities ?? []
        let (first, rest) = own.first == .agent ? (host.identities, own) : (own, host.identities)
        let all = first + rest.filter { !first.contains($0) }
        return JumpHop(
            name: name,
            address: address,
            port: port,
            user: user,
            identities: Set(all) == Set(host.identities) ? nil : all,
            identityAgent: identityAgent == host.identityAgent ? nil : identityAgent ?? "SSH_AUTH_SOCK",
            hostKeyAlias: hostKeyAlias,
            proxyCommand: proxyCommand
        )
    }
}

/// Everything needed to log in to a host, after defaults, overrides and `~/.ssh/config` were merged.
package struct SSHSettings: Sendable, Hashable {
    package var address: String
    package var port: Int
    package var user: String
    package var identities: [SSHIdentity]
    /// The agent's socket, `$NAME` for a variable that holds its path, or `none`; nil is `$SSH_AUTH_SOCK`.
    package var identityAgent: String?
    /// Known-hosts files in the order they are read.
    package var knownHosts: [String]
    /// The name looked up in known hosts instead of the address, as OpenSSH's `HostKeyAlias`.
    package var hostKeyAlias: String?
    /// Jump hosts from the admin machine outwards; empty means a direct connection.
    package var jump: [JumpHop]
    /// A command whose standard input and output are the connection, if there are no jump hosts.
    package var proxyCommand: String?
    package var become: Become
    /// Limit for TCP connect, and again for handshake and login.
    package var connectTimeout: Duration
    /// Multiplies the timeouts of what Rollbook reads on this host.
    package var timeoutFactor: Int

    package init(
        address: String,
        port: Int = 22,
        user: String = "root",
        identities: [SSHIdentity] = [],
        identityAgent: String? = nil,
        knownHosts: [String] = [],
        hostKeyAlias: String? = nil,
        jump: [JumpHop] = [],
        proxyCommand: String? = nil,
        become: Become = .no,
        connectTimeout: Duration = .seconds(10),
        timeoutFactor: Int = 1
    ) {
        self.address = address
        self.port = port
        self.user = user
        self.identities = identities
        self.identityAgent = identityAgent
        self.knownHosts = knownHosts
        self.hostKeyAlias = hostKeyAlias
        self.jump = jump
        self.proxyCommand = proxyCommand
        self.become = become
        self.connectTimeout = connectTimeout
        self.timeoutFactor = timeoutFactor
    }
}

/// One machine of the cluster, in however many groups and under however many names the inventory lists it.
package struct Host: Sendable, Hashable {
    package let name: HostName
    /// Its main role: a node is a master or a worker, whatever else runs there.
    package let role: Role
    /// What else it does, in the order of ``Role/byWeight``.
    package let otherRoles: [Role]
    /// What else the inventory calls it.
    package let otherNames: [HostName]
    package let ssh: SSHSettings
    /// The address by which the other hosts of the cluster know it; differs from `ssh.address` behind NAT.
    package let clusterAddress: String
    package let labels: [String: String]

    package init(
        name: HostName,
        role: Role,
        otherRoles: some Sequence<Role> = [],
        otherNames: [HostName] = [],
        ssh: SSHSettings,
        clusterAddress: String? = nil,
        labels: [String: String] = [:]
    ) {
        self.name = name
        self.role = role
        self.otherRoles = Role.byWeight.filter { $0 != role && otherRoles.contains($0) }
        self.otherNames = otherNames
        self.ssh = ssh
        self.clusterAddress = clusterAddress ?? ssh.address
        self.labels = labels
    }

    /// All its roles, the main one first.
    package var roles: [Role] { [role] + otherRoles }

    package func has(_ role: Role) -> Bool { self.role == role || otherRoles.contains(role) }

    package var isNode: Bool { has(.master) || has(.worker) }

    /// All that the inventory calls it, the main name first.
    package var names: [HostName] { [name] + otherNames }

    /// Whether an operator means this host by a name; capitals make no difference, as in DNS.
    package func isCalled(_ text: String) -> Bool {
        let name = text.lowercased()
        return self.name.text == name || otherNames.contains { $0.text == name }
    }

    /// Whether it is reached, or known to the others, by this address; IP addresses are compared by value.
    package func hasAddress(_ text: String) -> Bool {
        IPAddress.areSame(text, clusterAddress) || IPAddress.areSame(text, ssh.address)
    }
}
