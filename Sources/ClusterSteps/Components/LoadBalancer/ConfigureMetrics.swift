import ClusterModel
import RunEngine

/// `loadBalancer.configure-metrics`: adds or removes HAProxy's own exporter for Prometheus, and a read-only statistics page.
///
/// The section is outside any cluster's block: it shows the whole HAProxy, and works beside a configuration written by hand.
/// Source: HAProxy's configuration manual, `stats enable` and `http-request use-service`.
struct ConfigureMetrics: BalancerStep {
    static let kind = "loadBalancer.configure-metrics"
    static let summary = "Add or remove HAProxy's exporter and its read-only statistics page, with automatic rollback"
    static let followsChangeOfProxy = true

    enum Wish: String, ParameterValue, CaseIterable { case add, remove }

    @Parameter("what to do with the section") var metrics: Wish
    @Parameter("the port of /metrics and /stats, on the host's address in the cluster") var port = 8405

    private static let name = "rollbook-metrics"

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        guard (1...65535).contains(try Self(parameters: parameters).port) else {
            throw OperatorMessage(.usage, at: "port", "a port is a number from 1 to 65535")
        }
        return parameters
    }

    func program(in state: LoadBalancerState.Value) -> LoadBalancerState.Program { state.proxy }

    func edit(_ files: BalancerFiles, _ facts: any FactReader, on target: StepTarget) async throws -> BalancerEdit {
        guard try await facts.balancer(on: target.name).proxy == .haproxy else {
            return try BalancerEdit(
                files,
                otherwise: .warning("nginx has no exporter of its own; rollbook health watches it")
            )
        }
        return try edit(files, on: try target.requiredHost, in: facts.cluster)
    }

    func edit(_ old: BalancerFiles, on host: Host, in cluster: Cluster) throws -> BalancerEdit {
        var files = old
        files.hasBangComments = false
        let own = files.sections.first { $0.words == ["frontend", Self.name] }
        if let own, Self.shape(of: files[own]) != Self.shape(of: section(on: host)) {
            throw OperatorMessage.refusal(
                "frontend \(Self.name) in \(own.path) was changed by hand",
                next: "change or remove it by hand"
            )
        }
        guard metrics == .add else {
            if let own { files[own] = [] }
            return try BalancerEdit(files, otherwise: .noop("HAProxy has no metrics section"))
        }
        let others = HAProxyBackends(files.lines).sections.filter { $0.name != Self.name }
        if let rival = others.first(where: { $0.binds.contains { $0.covers(port) } }) {
            throw OperatorMessage.refusal(
                "\(rival.kind) \(rival.name) has port \(port)",
                next: "--metrics-port ANOTHER"
            )
        }
        files[own ?? files.end(of: cluster.paths.haproxy)] = section(on: host)
        let place = "http://\(host.clusterAddress.withPort(port))"
        return try BalancerEdit(
            files,
            saying: ["\(place)/metrics and /stats can be read without a login, and change nothing"],
            otherwise: .noop("HAProxy is set up for \(place)/metrics and /stats")
        )
    }

    func prove(_ context: StepContext) async throws {
        guard metrics == .add else { return }
        let address = try context.target.requiredHost.clusterAddress.withPort(port)
        try await context.output(of: RemoteCommand(Script.exporterAnswers, [address]))
    }

    /// The section's own connection limit keeps readers from using up the connections that the API's clients need.
    private func section(on host: Host) -> [String] {
        [
            "frontend \(Self.name)", "    bind \(host.clusterAddress.withPort(port))", "    mode http",
            // Not `no log`, about which HAProxy warns when the defaults have a log format.
            "    option dontlog-normal",
            "    maxconn 16", "    timeout client 30s", "    timeout http-request 5s",
            "    http-request use-service prometheus-exporter if { path /metrics }",
            "    stats enable", "    stats uri /stats", "    stats refresh 10s",
        ]
    }

    /// A section without its address, which Rollbook may change.
    private static func shape(of lines: [String]) -> [[String]] {
        lines.map(\.words).map { $0.first == "bind" && $0.count == 2 ? ["bind"] : $0 }
    }
}
