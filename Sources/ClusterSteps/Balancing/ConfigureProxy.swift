import ClusterModel
import RunEngine

/// `loadBalancer.configure-proxy`: makes HAProxy or nginx pass the API on to the masters of the inventory.
struct ConfigureProxy: BalancerStep {
    static let kind = "loadBalancer.configure-proxy"
    static let summary = "Configure the API's part of HAProxy or nginx, with automatic rollback"

    @Parameter("a file of the controller with the block to use instead of Rollbook's") var template = ""
    @Parameter("true: replace what was written or changed by hand") var overwrite = false
    @Parameter("true: change only the list of servers") var serversOnly = false
    @Parameter("a master that has left the cluster, but is still in the inventory") var leaving = ""
    @Parameter("true: remove servers that are not masters of the inventory") var prune = false
    /// Filled in when the plan is made.
    var templateText: String?

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        try views.embedding(["template"], in: parameters, at: location)
    }

    func program(in state: LoadBalancerState.Value) -> LoadBalancerState.Program { state.proxy }

    func edit(
        _ files: BalancerFiles,
        _ facts: any FactReader,
        on target: StepTarget
    ) async throws -> (BalancerFiles, otherwise: Decision) {
        let cluster = facts.cluster
        let masters = cluster.hosts(in: .master).filter { !$0.isCalled(leaving) }
        var proxy = ProxyConfiguration(
            files: files,
            isNginx: try await facts.balancer(on: target.name).proxy == .nginx,
            cluster: cluster
        )
        let isHandWritten = files.managed == nil && !overwrite
        if serversOnly || isHandWritten && !proxy.frontends.isEmpty {
            guard templateText == nil else {
                throw OperatorMessage.refusal(
                    "the template would replace a configuration written by hand",
                    next: "--set overwrite=true"
                )
            }
            proxy.list(masters, removing: cluster.hosts.filter { $0.isCalled(leaving) }, pruning: prune)
            let faults =
                proxy.faults(masters: masters)
                + (HAProxyBackends(files.lines).slowness(behind: cluster.loadBalancerPort).map { [$0] } ?? [])
            return (
                proxy.files,
                faults.isEmpty
                    ? .noop("its configuration is sound, and stays")
                    : .warning(faults.joined(separator: "; "), next: FailoverReview.remedy)
            )
        }
        if proxy.frontends.isEmpty, try target.requiredHost.has(.master), cluster.loadBalancerPort == cluster.apiPort {
            throw OperatorMessage.refusal(
                "its API server has port \(cluster.apiPort) already",
                next: "set cluster.loadBalancerPort in the inventory"
            )
        }
        try proxy.write(templateText, masters: masters)
        if !overwrite { try files.requireUnchanged(toward: proxy.files) }
        if let fault = proxy.faults(masters: masters).first {
            throw OperatorMessage.refusal("in the new configuration \(fault)", next: "fix the template")
        }
        return (proxy.files, .noop("its configuration is up to date"))
    }
}
