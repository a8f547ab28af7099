import ClusterModel
import RunEngine

/// How far a node is in a CA rotation; each phase requires the previous phase on every node.
///
/// The order is Talos's (`pkg/rotate/pki`). As in Gardener (GEP-18), API servers keep their old certificate until the end, so that
/// clients which trust only the old CA keep working.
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
