import ClusterModel
import RunEngine

/// How far a node is in a rotation of the authorities; each phase needs the one before on every node.
///
/// The order is Talos's (`pkg/rotate/pki`). As in Gardener (GEP-18), API servers keep their old certificate until the end, so that
/// clients which know only the old authority keep working.
enum RotationPhase: String, ParameterValue, CaseIterable, Comparable {
    case create, accept, issue, serve, drop, clear

    static func < (left: Self, right: Self) -> Bool { allCases.prefix { $0 != right }.contains(left) }

    /// What a host must have done before any master enters this phase.
    func prerequisite(of host: Host) -> Self? {
        switch self {
        case .create, .clear: nil
        case .accept: host.has(.master) ? .create : nil
        case .issue: .accept
        case .serve: .issue
        case .drop: host.has(.master) ? .serve : .issue
        }
    }
}

/// The last phase that a node has completed; nil outside a rotation.
struct RotationState: ChangingFact {
    static let name = "ca.rotation"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.rotationState, [paths.pki]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> RotationPhase? {
        RotationPhase(rawValue: try SectionedOutput(complete: answer).line("phase"))
    }
}

/// `ca.settled`: no rotation is under way; kubeadm would write files that know only one of the two authorities.
struct AuthoritySettledGate: Gate {
    static let kind = "ca.settled"
    static let summary = "No rotation of the authorities is under way"

    func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .master).map { FactRequest(RotationState(cluster.paths), on: $0.name) }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        let masters = await SharedReading(facts, of: facts.cluster.hosts(in: .master)) { _ in
            RotationState(facts.cluster.paths)
        }
        guard masters.known.contains(where: { $0.value != nil }) else {
            return .open(detail: "no CA rotation is under way", remarks: [])
        }
        return .refused(.refusal("a CA rotation is under way", next: "rollbook plan ca-rotate-finish"))
    }
}
