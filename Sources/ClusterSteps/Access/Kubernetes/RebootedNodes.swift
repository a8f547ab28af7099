import ClusterModel
import RunEngine

/// The hosts that a run has rebooted.
///
/// A Node stays Ready for 50 s without its kubelet, and many reboots take less. Only its boot id shows that the kubelet is back.
struct RebootedNodes {
    static let stepKind = "reboot"

    private let hosts: Set<HostName>

    /// `reboots` are the results of the run's steps of that kind.
    init(_ reboots: [StepResult]) {
        hosts = Set(reboots.filter { $0.succeeded && !$0.wasSkipped }.map(\.host))
    }

    /// Why the Node's status may be from before the reboot; nil if it is not, or if the run did not reboot the host.
    func problem(of node: NodeEntry, on host: HostName, _ facts: any FactReader) async -> Obstacle? {
        guard hosts.contains(host), let reported = node.boot else { return nil }
        switch await facts.look(at: HostIdentity(), on: host) {
        case .seen(let identity) where identity.bootID == reported:
            return nil
        case .seen:
            return Obstacle(
                "its kubelet has not reported since the reboot",
                next: Diagnosis.journal(of: "kubelet", on: host)
            )
        case .couldNotLook(let why):
            return Obstacle("its boot id cannot be read: \(why.event)", next: why.next ?? "rollbook health")
        }
    }
}
