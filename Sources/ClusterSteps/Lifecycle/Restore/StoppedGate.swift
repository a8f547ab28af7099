import ClusterModel
import RunEngine

/// `etcd.stopped`: checks that no etcd and no API server runs anywhere, and that none will be started.
///
/// Restoring one member while another still runs would create two clusters.
struct StoppedGate: Gate {
    static let kind = "etcd.stopped"
    static let summary = "Every etcd and every API server is stopped, and stays stopped"

    @Parameter("hosts that are off and are not checked, separated by commas") var poweredOff: String?

    /// The hosts to check.
    private func present(_ hosts: [Host]) -> [Host] {
        let off = LostHosts.names(in: poweredOff)
        return hosts.filter { !off.contains($0.name.text) }
    }

    func facts(in cluster: Cluster) -> [FactRequest] {
        present(cluster.etcdHosts).map { FactRequest(EtcdInstallation(paths: cluster.paths), on: $0.name) }
            + present(cluster.hosts(in: .master)).map {
                FactRequest(ControlPlanePods(paths: cluster.paths), on: $0.name)
            }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let (etcd, masters) = (present(facts.cluster.etcdHosts), present(facts.cluster.hosts(in: .master)))
        var running: [String] = []
        for host in etcd {
            let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: host.name)
            if found.isRunning || !found.isParked { running.append("etcd on \(host.name)") }
        }
        for host in masters {
            let found = try await facts.read(ControlPlanePods(paths: facts.cluster.paths), on: host.name)
            if !found.running.isEmpty || !found.placed.isEmpty {
                running.append("\((found.running + found.placed).min() ?? "") on \(host.name)")
            }
        }
        guard running.isEmpty else {
            return .closed(
                OperatorMessage(
                    .refused,
                    "not stopped: \(running.listed)",
                    next: "stop what starts them again, such as configuration management; then rollbook resume"
                )
            )
        }
        return .open(
            detail: "stopped: etcd on \(counted(etcd.count, "host")), the control plane on \(masters.count)",
            remarks: []
        )
    }
}
