import ClusterModel

/// What is down or wrong with cluster DNS, Services, webhooks and aggregated APIs.
struct ServiceFindings {
    let cluster: Cluster
    let seen: KubernetesObservation
    let names: NodeNames
    /// What the ready API servers report about the aggregated APIs.
    let servers: [APIServerReadiness.Value]

    private static let proxies = ["kube-proxy", "cilium", "kube-router"]
    private static let dnsPods = "kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide"

    var all: [HealthFinding] {
        let probes = cluster.nodes.compactMap { host in seen.probes[host.name].map { (host: host.name, probe: $0) } }
        return probes.compactMap { unreached(from: $0.host, $0.probe) } + dns(probes) + webhooks + aggregated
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

    private func dns(_ probes: [(host: HostName, probe: ServiceProbe.Value)]) -> [HealthFinding] {
        let asked = probes.filter { $0.probe.nameServer != nil }
        let isSilent = asked.allSatisfy { $0.probe.dnsProblem != nil }
        // Without any endpoint, a cache on each node may still answer for a while.
        if let service = seen.services?.dns, service.ready.isEmpty {
            let finding = HealthFinding(.down, .dns, "cluster DNS has no ready pod", next: Self.dnsPods)
                .explained(by: [.init(.systemPods, subject: "coredns")] + suspects(of: service))
            return [isSilent ? finding.asOutage("cluster DNS does not answer") : finding]
        }
        return asked.compactMap { host, probe in
            guard let problem = probe.dnsProblem else { return nil }
            let places = seen.services?.dns?.ready.compactMap { names[$0] } ?? []
            let finding = HealthFinding(.down, .dns, on: host, problem, next: Self.dnsPods)
                .explained(by: .service, .node)
                .explained(by: places.map { .init(.host, on: $0) })
                .movingWithPods()
            // Pods may get answers although no host does: some networks lose UDP between a host and a Service.
            let isRefused = asked.allSatisfy { $0.probe.answerCode ?? 0 != 0 }
            return isRefused ? finding.asOutage("cluster DNS does not answer") : finding
        }
    }

    private var webhooks: [HealthFinding] {
        (seen.services?.webhooks ?? []).filter(\.ready.isEmpty).map { service in
            let what = "webhook \(service.user) rejects every request it matches: \(Self.emptiness(of: service))"
            return HealthFinding(.down, .webhook, what, next: Self.pods(of: service)).about(service.user)
                .explained(by: suspects(of: service))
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
                .explained(by: service.ready.isEmpty ? suspects(of: service) : [])
        }
    }

    /// The possible causes: the nodes of the Service's pods, or the lack of any node for them.
    private func suspects(of service: EssentialServices.Service) -> [HealthFinding.Suspect] {
        service.unready.compactMap { names[$0] }.map { .init(.node, on: $0) } + [.init(.capacity)]
    }

    private static func emptiness(of service: EssentialServices.Service) -> String {
        "Service \(service.namespace)/\(service.name) has no ready endpoint"
    }

    private static func pods(of service: EssentialServices.Service) -> String {
        "kubectl -n \(service.namespace) get deployments,pods -o wide"
    }
}
