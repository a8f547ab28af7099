import ClusterModel

/// The pods whose addresses a restored cluster does not know correctly.
struct PodAddressComparison {
    struct Finding: Hashable {
        let node: HostName
        let pod: String
        let problem: String
        /// The kubelet may still report the real address.
        let mayPass: Bool
    }

    private(set) var findings: [Finding] = []

    /// `backup` is when the restored backup was taken, and `forgotten` are the ages of the leases that the restore has lost.
    init(
        _ nodes: [(name: HostName, networks: PodNetworks.Value)],
        recorded: [String: RecordedPodAddresses.Pod],
        backup: UTCMoment,
        forgotten: Range<Duration>
    ) {
        // The kubelets stop the pods that the API does not know, which frees their addresses.
        let running = nodes.flatMap { node in
            node.networks.pods.filter { !$0.addresses.isEmpty }.compactMap { pod in
                recorded[pod.uid].map { (node: node, real: pod, known: $0) }
            }
        }
        let byAddress = Dictionary(grouping: running.map(\.known), by: \.address)
        for (node, real, known) in running {
            func add(_ problem: String, mayPass: Bool = false) {
                findings.append(Finding(node: node.name, pod: known.name, problem: problem, mayPass: mayPass))
            }
            let isInBackup = known.created.map { $0.seconds <= backup.seconds } ?? true
            if let ipam = node.networks.ipamInCluster, isInBackup, forgotten.contains(.seconds(real.seconds)) {
                add("got \(real.addresses.listed) after the backup, so \(ipam) can give that address to another pod")
            } else if !real.addresses.contains(where: { IPAddress.areSame($0, known.address) }) {
                // A pod that is just starting has no address in the API yet.
                guard !known.address.isEmpty else { continue }
                add("has \(real.addresses.listed), but the API says \(known.address)", mayPass: true)
            } else if let other = byAddress[known.address]?.first(where: { $0.name != known.name }) {
                add("has \(known.address), like \(other.name)", mayPass: true)
            }
        }
    }

    /// For the run's summary; nil if all addresses are right.
    var note: String? {
        guard let first = findings.first else { return nil }
        let nodes = findings.map(\.node.text).uniqued
        let more = findings.count > 1 ? " (and \(findings.count - 1) more: rollbook show)" : ""
        return "repair \(nodes.listed): the pod \(first.pod) \(first.problem)\(more). "
            + "Delete such pods, so that they get a new address, or reboot these nodes"
    }

    var details: [String] { findings.map { "\($0.node): \($0.pod) \($0.problem)" } }
}
