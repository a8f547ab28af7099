import ClusterModel
import RunEngine

/// The three static pods of a master besides etcd: where their manifests are, and whether they run.
struct ControlPlanePods: Fact {
    static let name = "controlplane.pods"
    /// The kind of step that gives a master a kubelet that runs again.
    static let mendingKind = "node.revert"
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
        /// Files that the kubelet would run once the manifests leave; nil when there are none.
        var copies: [ManifestCopy]?

        var all: [String] { Array(Set(placed + parked)).sorted() }

        /// Why nothing would come of changing or moving a manifest; nil when its kubelet goes by them.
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

    /// Which there are; where they are changes with the run's own steps.
    func bound(_ value: Value) throws -> JSONValue? { .array(value.all.map { .string($0) }) }
}

extension FactReader {
    /// Refuses a master that is seen to be unable to restart a static pod: without a kubelet, or with a copy of a manifest.
    func requireRestartablePods(on master: HostName) async throws {
        let look = await UnboundFacts(self).look(at: ControlPlanePods(paths: cluster.paths), on: master)
        if case .seen(let pods) = look, let obstacle = pods.obstacle(in: cluster.paths) { throw obstacle }
    }
}
