import ClusterModel
import Manifests
import SSHTransport
import Synchronization

/// `~/.ssh/config` as the inventory loader asks for it.
final class ClientConfiguration: SSHDefaults {
    private struct Question: Hashable {
        let alias: String
        let user: String?
        let port: Int?
    }

    private struct Memory {
        var answers: [Question: SSHDefaultsEntry] = [:]
        var notices: [String] = []
    }

    private let configuration: SSHConfiguration
    private let client: SSHConfigurationClient
    /// Cached answers, so that a `Match exec` runs only once for each host.
    private let memory = Mutex(Memory())

    init(_ configuration: SSHConfiguration, _ surroundings: Surroundings) {
        self.configuration = configuration
        let environment = surroundings.environment
        client = SSHConfigurationClient(
            home: surroundings.home,
            user: surroundings.user,
            userID: surroundings.userID,
            machine: surroundings.hostname,
            environment: environment,
            succeeds: { MatchCommand.succeeds($0, environment: environment) }
        )
    }

    /// One line for each setting that applies to a host but that Rollbook does not follow.
    var notices: [String] { memory.withLock { $0.notices } }

    func entry(for alias: String) -> SSHDefaultsEntry { entry(for: alias, user: nil, port: nil) }

    func entry(for alias: String, user: String?, port: Int?) -> SSHDefaultsEntry {
        let question = Question(alias: alias, user: user, port: port)
        if let known = memory.withLock({ $0.answers[question] }) { return known }
        let found = configuration.entry(for: alias, user: user, port: port, client: client)
        var notices = found.warnings.map(\.rendered)
        let entry = expanded(found, notices: &notices)
        memory.withLock { memory in
            memory.answers[question] = entry
            for notice in notices where !memory.notices.contains(notice) { memory.notices.append(notice) }
        }
        return entry
    }

    private func expanded(_ found: SSHConfigurationEntry, notices: inout [String]) -> SSHDefaultsEntry {
        let tokens = SSHConfigurationTokens(found, client: client)
        func expand(_ text: String, as kind: (String) throws(SSHConfigurationTokens.Problem) -> String) -> String? {
            do throws(SSHConfigurationTokens.Problem) { return try kind(text) } catch {
                notices.append("~/.ssh/config: warning: not followed for \(found.alias): \(error.text)")
                return nil
            }
        }
        func paths(_ texts: [String]) -> [String] {
            texts.filter { $0.lowercased() != "none" }.compactMap { expand($0, as: tokens.path) }
        }
        var entry = SSHDefaultsEntry()
        entry.hostName = found.hostName
        entry.port = found.port
        entry.user = found.user
        entry.hostKeyAlias = found.hostKeyAlias
        entry.identitiesOnly = found.identitiesOnly ?? false
        if !found.identityFiles.isEmpty { entry.identityFiles = paths(found.identityFiles) }
        entry.certificateFiles = paths(found.certificateFiles)
        entry.identityAgent = found.identityAgent.flatMap { agent in
            // `$NAME` is looked up when the agent is asked.
            let isName = agent == "none" || agent.hasPrefix("$") && !agent.hasPrefix("${")
            return isName ? agent : expand(agent, as: tokens.path)
        }
        entry.knownHosts = knownHosts(found, paths)
        entry.proxyJump = (found.proxyJump ?? []).compactMap { expand($0.text, as: tokens.proxy) }
        entry.proxyCommand = found.proxyCommand.flatMap { expand($0, as: tokens.proxy) }
        return entry
    }

    /// The files of host keys; empty for the usual ones.
    ///
    /// `/dev/null` stands for "check no keys". Rollbook always checks keys, so it uses the default file instead.
    private func knownHosts(_ found: SSHConfigurationEntry, _ paths: ([String]) -> [String]) -> [String] {
        guard found.userKnownHostsFiles != nil || found.globalKnownHostsFiles != nil else { return [] }
        func files(_ named: [String]?, usual: String) -> [String] {
            guard let named, named != ["/dev/null"] else { return [usual] }
            return paths(named)
        }
        return files(found.userKnownHostsFiles, usual: client.home + "/.ssh/known_hosts")
            + files(found.globalKnownHostsFiles, usual: "/etc/ssh/ssh_known_hosts")
    }
}
