import ClusterModel
import RunEngine

extension FactReader {
    func balancer(on host: HostName) async throws -> LoadBalancerState.Value {
        try await read(LoadBalancerState(cluster.paths), on: host)
    }

    /// Why a load balancer is not known to serve; nil when it does.
    func servingProblem(of host: Host) async -> String? {
        switch await look(at: LoadBalancerState(cluster.paths), on: host.name) {
        case .seen(let state): state.servingProblems(on: host, in: cluster).first
        case .couldNotLook(let why): why.event
        }
    }
}

extension LoadBalancerState.Value {
    /// The program that passes connections on: the one that runs, else the one that is configured.
    var proxyUnit: LoadBalancerState.Unit? {
        let both = [self[.haproxy], self[.nginx]].compactMap { $0 }
        return both.first(where: \.state.isActive) ?? both.first { $0.isInstalled && $0.isConfigured }
            ?? both.first(where: \.isInstalled)
    }

    var proxy: LoadBalancerState.Program { proxyUnit?.program ?? .haproxy }

    /// The route of the cluster's clients through HAProxy or nginx; nil if neither has a configuration that can be read.
    func route(of cluster: Cluster) -> (program: LoadBalancerState.Program, route: APIRoute)? {
        if proxyUnit?.program == .haproxy || process(.haproxy) != nil {
            return backends.sections.isEmpty ? nil : (.haproxy, APIRoute(backends.sections, of: cluster))
        }
        // An nginx in a container has files of its own, which are not read.
        guard proxyUnit?.program == .nginx, process(.nginx) == nil, let nginxSections else { return nil }
        return (.nginx, APIRoute(nginxSections, of: cluster))
    }

    /// Why it does not serve now, or would not hold the VIP; empty when it does.
    func servingProblems(on host: Host, in cluster: Cluster) -> [String] {
        var found: [String] = []
        let proxies = [LoadBalancerState.Program.haproxy, .nginx].compactMap { self[$0] }.filter(\.isConfigured)
        let others = otherBalancers(on: host)
        if proxies.isEmpty, others.isEmpty { found.append("neither haproxy nor nginx is set up") }
        // A proxy that is disabled while another one runs is only installed, not in use.
        let isServed = !others.isEmpty || proxies.contains(where: \.state.isActive)
        for proxy in proxies where !proxy.state.isActive && process(proxy.program) == nil {
            if proxy.state.isEnabled || !isServed {
                found.append("\(proxy.program.rawValue) is \(proxy.state.displayName)")
            }
        }
        if cluster.vip != nil, otherMover == nil, let keepalived = self[.keepalived],
            !keepalived.state.isActive
        {
            found.append("keepalived is \(keepalived.isConfigured ? keepalived.state.displayName : "not set up")")
        }
        return found
    }

    /// What does this program's work without being its unit, such as a container.
    func substitute(for program: LoadBalancerState.Program, on host: Host) -> BalancingProcess? {
        guard self[program]?.state.isActive != true else { return nil }
        return program == .keepalived ? otherMover : otherBalancers(on: host).first
    }
}
