import ClusterModel
import RunEngine

/// The three static pods of a master besides etcd: where their manifests are, and whether they run.
struct ControlPlanePods: Fact {
    static let name = "controlplane.pods"
    /// The step kind that gives a master a working kubelet again.
    static let repairKind = "node.revert"
    let kubernetes: String

    init(paths: ClusterPaths) { kubernetes = paths.kubernetes }

    struct Value: Codable, Sendable, Hashable {
        /// Manifests in the kubelet's folder.
        let placed: [String]
        /// Manifests that Rollbook keeps aside.
        let parked: [String]
        /// Pods with a process.
        let running: [String]
        let kubeletRuns: Bool
        /// Files that the kubelet would run once the manifests are moved away; nil if there are none.
        var copies: [ManifestCopy]?

        var all: [String] { Array(Set(placed + parked)).sorted() }

        /// Why changing or moving a manifest would have no effect; nil if the kubelet follows the manifests.
        func obstacle(in paths: ClusterPaths) -> OperatorMessage? {
            guard kubeletRuns else {
                return .refusal(
                    "its kubelet does not run, so changing a manifest would not stop the pod",
                    next: "systemctl start kubelet"
                )
            }
            return ManifestCopy.finding(copies).map {
                .refusal($0, next: ManifestCopy.remedy(copies, in: paths.kubernetes))
            }
        }
    }

    var command: RemoteCommand { RemoteCommand(Script.controlPlanePods, [kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        return Value(
            placed: try output.lines("placed"),
            parked: try output.lines("parked"),
            running: try output.lines("running"),
            kubeletRuns: try !output.lines("kubelet").isEmpty,
            copies: ManifestCopy.copies(in: output)
        )
    }

    /// A plan relies only on which pods exist, because the run's own steps move the manifests.
    func bound(_ value: Value) throws -> JSONValue? { .array(value.all.map { .string($0) }) }
}

extension FactReader {
    /// Refuses a master that is known to be unable to restart a static pod, because its kubelet is down or a manifest has a copy.
    func requireRestartablePods(on master: HostName) async throws {
        let look = await UnboundFacts(self).look(at: ControlPlanePods(paths: cluster.paths), on: master)
        if case .seen(let pods) = look, let obstacle = pods.obstacle(in: cluster.paths) { throw obstacle }
    }
}
