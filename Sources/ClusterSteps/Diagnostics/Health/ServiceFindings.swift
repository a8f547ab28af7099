import ClusterModel

/// What is down or wrong with cluster DNS, Services, webhooks and aggregated APIs.
struct ServiceFindings {
    let cluster: Cluster
    let seen: KubernetesObservation
    let names: NodeNames
    /// What the ready API servers report about the aggregated APIs.
    let servers: [APIServerReadiness.Value]

    private static let proxies = ["kube-proxy", "cilium", "kube-router"]

    var all: [HealthFinding] {
        let probes = cluster.nodes.compactMap { host in seen.probes[host.name].map { (host: host.name, probe: $0) } }
        let dns = DNSFindings(cluster, seen, names).all
        return probes.compactMap { unreached(from: $0.host, $0.probe) } + dns + webhooks + aggregated
    }

    private func unreached(from host: HostName, _ probe: ServiceProbe.Value) -> HealthFinding? {
        guard probe.reachesService == false, let api = seen.services?.api else { return nil }
        let what = "it cannot reach the Service kubernetes at \(api.host.withPort(api.port))"
        let node = cluster.host(named: host).flatMap { seen.nodes?.node(of: $0) }?.name ?? host.text
        let next = "kubectl -n kube-system get pods -o wide --field-selector spec.nodeName=\(node)"
        return HealthFinding(.down, .service, on: host, what, next: next)
            .explained(by: Self.proxies.map { .init(.systemPods, on: host, subject: $0) })
            .explained(by: .node)
    }

    private var webhooks: [HealthFinding] {
        (seen.services?.webhooks ?? []).filter(\.ready.isEmpty).map { service in
            let what = "webhook \(service.user) rejects every request it matches: \(Self.emptiness(of: service))"
            return HealthFinding(.down, .webhook, what, next: Self.pods(of: service)).about(service.user)
                .explained(by: service.suspects(names))
        }
    }

    /// If an aggregated API answers through only some API servers, the finding belongs to the other API servers.
    private var aggregated: [HealthFinding] {
        (seen.services?.aggregated ?? []).compactMap { service in
            let reasons = servers.compactMap { $0.silent[service.user] }
            guard let reason = reasons.first, reasons.count == servers.count else { return nil }
            let why = service.ready.isEmpty ? Self.emptiness(of: service) : reason
            let what = "aggregated API \(service.user) does not answer: \(why)"
            return HealthFinding(.down, .aggregatedAPI, what, next: Self.pods(of: service)).about(service.user)
                .explained(by: service.ready.isEmpty ? service.suspects(names) : [])
        }
    }

    private static func emptiness(of service: EssentialServices.Service) -> String {
        "Service \(service.namespace)/\(service.name) has no ready endpoint"
    }

    private static func pods(of service: EssentialServices.Service) -> String {
        "kubectl -n \(service.namespace) get deployments,pods -o wide"
    }
}

extension EssentialServices.Service {
    /// The possible causes of having no ready endpoint: the nodes of the Service's pods, or the lack of any node for them.
    func suspects(_ names: NodeNames) -> [HealthFinding.Suspect] {
        let ofNodes = unready.compactMap { names[$0] }.map { HealthFinding.Suspect(.node, on: $0) }
        return ofNodes + [.init(.capacity)]
    }
}
