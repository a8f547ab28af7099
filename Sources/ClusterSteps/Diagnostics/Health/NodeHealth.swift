import ClusterModel
import RunEngine

/// What runs on a node, as the host itself shows it: this needs no API.
struct NodeHealth: ChangingFact {
    static let name = "node.health"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.nodeHealth, [paths.kubernetes]) }

    struct Value: Codable, Sendable, Hashable {
        /// Those of the kubelet and the container runtimes that exist, by name.
        var units: [String: UnitState] = [:]
        /// The programs of the control plane that have a process.
        var running: [String] = []
        /// Whether scheduler and controller manager elect a leader; one without a manifest is missing here.
        var elects: [String: Bool] = [:]
        /// By the API server's manifest.
        var apiVersion: KubernetesVersion?
        /// `HOST:PORT` of the kubelet's kubeconfig; empty without one.
        var server = ""
        /// What that host resolves to here, if it is a name.
        var resolved: [String] = []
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
        return value
    }
}
