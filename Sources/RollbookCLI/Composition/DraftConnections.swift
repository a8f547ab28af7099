import ClusterModel
import ClusterSteps
import FoundationEssentials
import Manifests
import RemoteShell
import RunEngine
import SSHTransport
import Synchronization

/// Connections to the hosts of drafts, made exactly as they will be made from the written inventory.
final class DraftConnections: DraftHosts {
    private static let parallel = 32

    private let surroundings: Surroundings
    private let defaults: InventoryContext
    /// The context of the newest draft; the names of hosts change between drafts, so connections are not shared.
    private let current = Mutex<ClusterContext?>(nil)

    init(_ surroundings: Surroundings) throws {
        self.surroundings = surroundings
        let (context, diagnostics) = try ClusterContext.inventoryContext(surroundings)
        for diagnostic in diagnostics { Terminal.error(diagnostic.rendered) }
        defaults = context
    }

    /// - Throws: `invalidInput` with the first problem that the loader finds.
    func inventory(of draft: InventoryDraft) throws(OperatorMessage) -> Inventory {
        let text = InventoryText(draft, comment: "").text
        do { return try InventoryLoader.load(Array(text.utf8), path: "inventory.yaml", context: defaults) } catch {
            let first = error.diagnostics.first { $0.severity == .error }?.message ?? "it is not valid"
            throw OperatorMessage(.invalidInput, "the inventory cannot be made: \(first)", state: "Nothing was written")
        }
    }

    func open(_ draft: InventoryDraft) async throws -> (cluster: Cluster, facts: FactCache) {
        await close()
        let context = try ClusterContext(
            inventory: try inventory(of: draft),
            surroundings: surroundings,
            parallel: Self.parallel,
            state: nil
        )
        current.withLock { $0 = context }
        let cluster = context.cluster
        return (cluster, FactCache(cluster: cluster, connections: context.connections, parallel: Self.parallel))
    }

    /// Why the first host of a draft does not let the user in; nil if it does.
    func loginFailure(_ draft: InventoryDraft) async throws -> TransportError? {
        let host = try await open(draft).cluster.hosts[0]
        guard let connections = current.withLock({ $0?.connections }) else { return nil }
        do { _ = try await connections.connection(to: host) } catch { return error }
        return nil
    }

    func hasKey(for host: Host) -> Bool {
        let (name, port) = host.ssh.hostKeyAlias.map { ($0, 22) } ?? (host.ssh.address, host.ssh.port)
        return current.withLock { $0?.hostKeys.knownKeyTypes(forHost: name, port: port).isEmpty == false }
    }

    /// An address with settings of its own keeps them; those that every host gets, as from `Host *`, do not count as such.
    ///
    /// The port is left out, because an alias often names a port that a gateway forwards to one host.
    func login(_ given: InventoryDraft.Login, for address: String, like first: String) -> InventoryDraft.Login {
        let (worked, own, common) = (configured(first), configured(address), configured("rollbook.invalid"))
        func inherited<Value: Equatable>(_ setting: KeyPath<InventoryDraft.Login, Value?>) -> Value? {
            let isMissing = own[keyPath: setting] == common[keyPath: setting]
            return isMissing && worked[keyPath: setting] != own[keyPath: setting] ? worked[keyPath: setting] : nil
        }
        var login = given
        login.user = given.user ?? inherited(\.user)
        login.key = given.key ?? inherited(\.key)
        let hasOwnRoute = defaults.sshDefaults.entry(for: address).proxyCommand != nil
        login.jump = given.jump ?? (hasOwnRoute ? nil : inherited(\.jump))
        login.knownHosts = given.knownHosts ?? inherited(\.knownHosts)
        return login
    }

    /// What ssh's configuration has for a host, as an inventory would say it.
    private func configured(_ address: String) -> InventoryDraft.Login {
        let entry = defaults.sshDefaults.entry(for: address)
        let hops = entry.proxyJump.map { hop in
            let user = defaults.sshDefaults.entry(for: String(hop.prefix { $0 != ":" })).user ?? surroundings.user
            return hop.contains("@") ? hop : "\(user)@\(hop)"
        }
        var login = InventoryDraft.Login(user: entry.user)
        login.key = entry.identityFiles?.first { FileManager.default.fileExists(atPath: $0) }
        login.jump = hops.isEmpty ? nil : hops
        login.knownHosts = entry.knownHosts.first
        return login
    }

    func close() async { await current.withLock { $0.take() }?.connections.close() }
}
