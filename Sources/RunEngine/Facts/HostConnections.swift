package import ClusterModel
import Journal
package import RemoteShell

/// Gives each host's one connection.
package protocol HostConnections: Sendable {
    func connection(to host: Host) async throws(TransportError) -> any HostConnection

    /// Forgets a connection whose link was lost: the next one is recreated.
    func drop(_ host: HostName) async

    /// The best executor for tasks that only pass bytes between many hosts and memory; nil for any.
    var executor: (any TaskExecutor)? { get }
}

extension HostConnections {
    package var executor: (any TaskExecutor)? { nil }
}
