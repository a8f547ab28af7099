import ClusterModel

/// What is down with cluster DNS, according to the API and to the hosts' queries.
///
/// The Service picks a pod at random for each query, so a good answer says nothing about the other pods. Hosts also query the pods.
struct DNSFindings {
    private let seen: KubernetesObservation
    private let names: NodeNames
    private let asked: [(host: HostName, probe: ServiceProbe.Value)]
    private let pods: [EssentialServices.DNSPod]

    private static let listing = "kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide"
    private static let outage = "cluster DNS does not answer"
    /// Keeps lost queries apart from an outage, so that a run that accepts the former still notices the latter.
    private static let queries = "queries"

    init(_ cluster: Cluster, _ seen: KubernetesObservation, _ names: NodeNames) {
        self.seen = seen
        self.names = names
        pods = seen.services?.dnsPods ?? []
        asked = cluster.nodes.compactMap { host in
            seen.probes[host.name].flatMap { $0.nameServer == nil ? nil : (host.name, $0) }
        }
    }

    var all: [HealthFinding] {
        if let service = seen.services?.dns, service.ready.isEmpty { return [withoutPods(service)] }
        let arePodsOpen = arePodsOpen
        // If a host reaches only some pods, these pods are the finding: its query to the Service fails or works by chance.
        let mixed = asked.filter { arePodsOpen && $0.probe.reachesOnlySomePods }
        let others = asked.filter { !arePodsOpen || !$0.probe.reachesOnlySomePods }
        return pods.compactMap { finding(of: $0, mixed) } + unanswered(others)
    }

    private func withoutPods(_ service: EssentialServices.Service) -> HealthFinding {
        let finding = HealthFinding(.down, .dns, "cluster DNS has no ready pod", next: Self.listing)
            .explained(by: [.init(.systemPods, subject: "coredns")] + service.suspects(names))
            .movingWithPods()
        // Without any endpoint, a cache on each node or another name server may still answer.
        return asked.allSatisfy { $0.probe.dnsProblem != nil } ? finding.asOutage(Self.outage) : finding
    }

    /// False if the network lets no host query the pods of other nodes, although DNS works for such a host.
    private var arePodsOpen: Bool {
        let places = Dictionary(pods.map { ($0.address.host, names[$0.node]) }) { first, _ in first }
        let crossesNodes = asked.contains { host, probe in
            probe.workingPods.contains { places[$0] != .some(host) }
        }
        let worksWithout = asked.contains { $0.probe.dnsProblem == nil && $0.probe.workingPods.isEmpty }
        return crossesNodes || !worksWithout
    }

    private func finding(
        of pod: EssentialServices.DNSPod,
        _ askers: [(host: HostName, probe: ServiceProbe.Value)]
    ) -> HealthFinding? {
        let failures = askers.compactMap { host, probe in
            probe.podAnswers?.first { $0.address == pod.address.host && $0.code != 0 }.map {
                (host: host, code: $0.code)
            }
        }
        guard let first = failures.first else { return nil }
        let more = failures.count > 3 ? " and \(failures.count - 3) more" : ""
        let hosts = failures.prefix(3).map(\.host.text).listed + more
        let behaviour = first.code.map { "answers \(ServiceProbe.name(ofCode: $0)) to" } ?? "does not answer"
        let what = "DNS pod \(pod.name) at \(pod.address.host) is Ready, but \(behaviour) \(hosts)"
        let network = "check the firewall and the CNI plugin between these nodes: \(Self.pods(on: pod.node))"
        let next = first.code == nil ? network : "kubectl -n kube-system logs \(pod.name)"
        return HealthFinding(.down, .dns, on: names[pod.node], what, next: next).about(Self.queries + "/pod")
            .explained(by: .host, .runtime, .kubelet, .node)
            .movingWithPods()
    }

    private static func pods(on node: String) -> String {
        "kubectl get pods -A -o wide --field-selector spec.nodeName=\(node)"
    }

    private func unanswered(_ hosts: [(host: HostName, probe: ServiceProbe.Value)]) -> [HealthFinding] {
        let places = seen.services?.dns?.ready.compactMap { names[$0] } ?? []
        // Pods may get answers although no host does: some networks lose UDP between a host and a Service.
        let isRefused = asked.allSatisfy { $0.probe.answerCode ?? 0 != 0 }
        // An access list may refuse only hosts, but a server that fails does so for pods too.
        let isFailing = asked.allSatisfy { $0.probe.answerCode == ServiceProbe.serverFailure }
        // As long as one host gets answers, the fault is that of the others, and excuses no further host.
        let isAnsweredNowhere = asked.allSatisfy { $0.probe.dnsProblem != nil }
        return hosts.compactMap { host, probe in
            guard let problem = probe.dnsProblem else { return nil }
            let finding = HealthFinding(.down, .dns, on: host, problem, next: Self.listing)
                .explained(by: .service, .node)
                .explained(by: places.map { .init(.host, on: $0) })
                .movingWithPods(isAnsweredNowhere)
            if isFailing { return finding.asOutage(Self.outage) }
            let weak = finding.about(Self.queries)
            return isRefused ? weak.asOutage(Self.outage).certain(false) : weak
        }
    }
}

extension ServiceProbe.Value {
    /// The addresses of the DNS pods that gave a good answer.
    fileprivate var workingPods: [String] { (podAnswers ?? []).filter { $0.code == 0 }.map(\.address) }

    fileprivate var reachesOnlySomePods: Bool { !workingPods.isEmpty && workingPods.count != podAnswers?.count }
}
