import ClusterModel
import ClusterSteps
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

    func close() async { await current.withLock { $0.take() }?.connections.close() }
}
