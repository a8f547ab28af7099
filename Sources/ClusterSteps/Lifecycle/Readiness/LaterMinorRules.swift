import ClusterModel
import RunEngine

/// Checks what the gates of a later minor version's upgrade would refuse, as far as that can be known now.
enum LaterMinorRules {
    /// `others` are the nodes that none of the runs upgrades.
    static func check(
        leaving others: [NodeEntry],
        _ api: KubernetesAPI,
        _ facts: any FactReader,
        _ readiness: inout Readiness
    ) async throws {
        let destination = readiness.destination
        for node in others {
            guard let kubelet = node.version, !SkewRules.kubelet(kubelet, mayWaitFor: destination) else { continue }
            readiness.refuse(
                node.name,
                "\(node.name) is not in the plan, and its kubelet \(kubelet) is too old for \(destination.release)",
                next: "add it to the plan, or remove it from the cluster"
            )
        }
        let pinned = try await facts.read(ClusterConfiguration(api), on: api.master.name).pinnedEtcd
        if let pinned, let required = EtcdRelease.required(by: destination), pinned.minor < required.minor {
            readiness.refuse(
                "etcd",
                "kubeadm \(destination.release) needs etcd \(required), and kubeadm-config pins \(pinned.release)",
                next: "rollbook run etcd-upgrade --version \(required).PATCH --pin remove"
            )
        }
    }
}
