import ClusterModel
import RunEngine

/// Why a gate is closed or a step still waits, and what an operator can do about that.
struct Obstacle: Hashable {
    let text: String
    let next: String

    init(_ text: String, next: String) {
        self.text = text
        self.next = next
    }

    /// A host whose state could not be read.
    init(unseen host: HostName, _ why: OperatorMessage) {
        self.init("\(host): \(why.event)", next: why.next ?? "rollbook plan preflight --only sudo --on \(host)")
    }

    static func ofAPIServer(on master: HostName, _ problem: String) -> Obstacle {
        Obstacle("API server: \(problem)", next: Diagnosis.log(of: "kube-apiserver", on: master)).on(master)
    }

    static func notANode(_ host: HostName) -> Obstacle {
        Obstacle(
            "\(host) is not a node of the cluster",
            next: "rollbook plan node-join, or remove \(host) from the inventory"
        )
    }

    func on(_ host: HostName) -> Obstacle { Obstacle("\(host): \(text)", next: next) }
}

extension [Obstacle] {
    /// One message for each.
    func refusals(state: String? = nil) -> [OperatorMessage] {
        map { OperatorMessage(.refused, $0.text, state: state, next: $0.next) }
    }

    /// One message for all of them.
    func refusal(state: String? = nil) -> OperatorMessage { OperatorMessage(refusingFor: refusals(state: state)) }
}

/// The commands that show why a part of the cluster does not work.
enum Diagnosis {
    static let etcdMembers = "rollbook facts --only etcd.status"
    static let loadBalancers = "rollbook plan preflight --only load-balancer"
    static let vip = "rollbook plan preflight --only vip"

    /// From the files, because `kubectl logs` needs the API.
    static func log(of staticPod: String, on host: HostName) -> String {
        "on \(host): tail /var/log/pods/kube-system_\(staticPod)-*/*/*.log"
    }

    static func missingManifest(of staticPod: String, on host: HostName) -> String {
        "on \(host): put \(staticPod).yaml back from /var/lib/rollbook-host/parked or from a backup"
    }

    static func journal(of unit: String, on host: HostName) -> String { "on \(host): journalctl -e -u \(unit)" }
}
