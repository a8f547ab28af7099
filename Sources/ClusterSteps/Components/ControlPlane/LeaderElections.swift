import ClusterModel
import RunEngine

/// How a master's controller manager and scheduler take part in their elections.
struct LeaderElections: ChangingFact {
    static let name = "controlplane.elections"
    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.leaderElections, [paths.kubernetes]) }

    struct Value: Codable, Sendable, Hashable {
        /// The longer of the two leases, which a paused leader keeps to its end; 0 for Kubernetes' default.
        let leaseSeconds: Int64
        /// As kubeadm sets them up; older clusters may go through the VIP.
        let useOwnAPIServer: Bool
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let leases = try output.lines("leases").map { line in
            line.matches(of: /\d{1,4}[hms](?!s)/).compactMap { parseDuration(String($0.output)) }.reduce(
                Duration.zero,
                +
            )
        }
        let own = try output.lines("address") + ["127.0.0.1", "::1", "localhost"]
        return Value(
            leaseSeconds: leases.max()?.components.seconds ?? 0,
            useOwnAPIServer: try output.lines("servers").allSatisfy { server in
                own.contains { server.contains("//\($0):") || server.contains("//[\($0)]:") }
            }
        )
    }
}
