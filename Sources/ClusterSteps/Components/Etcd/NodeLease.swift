import ClusterModel
import RunEngine

/// Keeps a master's Node Ready while its kubelet has no API server; node-lease.sh says when and why.
enum NodeLease {
    /// After this time, the Node shows again that its kubelet is cut off, also if the run was interrupted.
    static let timeout = Duration.minutes(10)

    /// What plans say of it.
    static let renewal =
        "if the kubelet uses this master's API server, and that still works: systemd-run --unit=rollbook-node-lease, "
        + "which renews the Node's Lease until that API server is back, at most for \(timeout.brief)"

    /// A failure does not stop the step, because the repair of etcd matters more than the status of a Node.
    static func startRenewal(_ context: StepContext) async throws {
        guard let host = context.target.host, host.has(.master) else { return }
        let command = RemoteCommand(
            Script.nodeLease,
            [
                "start", context.cluster.paths.kubernetes, Script.nodeLeaseLoop.description,
                "\(timeout.components.seconds)",
            ]
        )
        do {
            try await context.output(of: command, on: host)
        } catch let failure as OperatorMessage {
            context.progress("its Node may become NotReady, because its Lease cannot be renewed: \(failure.event)")
        }
    }

    /// For a run that ends without the master's API server; if this fails, the timeout ends the renewal.
    static func stopRenewal(_ context: StepContext) async {
        _ = try? await context.output(of: RemoteCommand(Script.nodeLease, ["stop"]))
    }
}
