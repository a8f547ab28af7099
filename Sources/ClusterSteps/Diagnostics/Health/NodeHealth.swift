import ClusterModel
import RunEngine

/// What runs on a node, read from the host itself without the API.
struct NodeHealth: ChangingFact {
    static let name = "node.health"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) {
        command = RemoteCommand(Script.nodeHealth, [paths.kubernetes]).using(.flags(in: paths.kubernetes))
    }

    struct Value: Codable, Sendable, Hashable {
        /// The existing units of the kubelet and the container runtimes, by name.
        var units: [String: UnitState] = [:]
        /// The control plane components that have a running process.
        var running: [String] = []
        /// Whether the scheduler and the controller manager use leader election; a component without a manifest has no entry.
        var elects: [String: Bool] = [:]
        /// The version in the API server's manifest.
        var apiVersion: KubernetesVersion?
        /// `HOST:PORT` of the kubelet's kubeconfig; empty without one.
        var server = ""
        /// The addresses that the server's name resolves to on this node; empty if the server is an address.
        var resolved: [String] = []
        /// The name server that the kubelet gives to pods, a blank, and the cluster's domain; nil if they were not read.
        var dns: String?

        /// A missing unit alone does not prove this, because somebody may run the kubelet under another name.
        var hasNoKubelet: Bool { units["kubelet"] == nil && server.isEmpty }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        var value = Value()
        for row in try output.rows("units") where row.count > 1 {
            value.units[row[0].replacing(".service", with: "")] = UnitState(row)
        }
        for row in try output.rows("manifests") where !row.isEmpty { value.elects[row[0]] = row.last != "false" }
        value.running = Set(try output.lines("running")).sorted()
        value.apiVersion = ProgramVersion(in: try output.line("image"))
        value.server = try output.line("server")
        value.resolved = try output.lines("resolved")
        value.dns = (try? output.lines("dns"))?.first
        return value
    }
}
