import ClusterModel

/// How far a host has got in an upgrade of the control plane, which decides how a run resumes.
///
/// Source of the states: `kubeadm upgrade` killed at each of them on a real cluster. The same kubeadm command recovers from every
/// state; the states differ in what must be repaired first.
enum KubeadmSituation: Sendable, Hashable {
    /// The kubeadm package still has to be installed; the upgrade has not started.
    case packageIsOld
    /// kubeadm is installed and every manifest is unchanged: the upgrade has not started, or kubeadm rolled it back.
    case notBegun
    /// Interrupted: some manifests are new, or all are new and the later phases are missing.
    case cutOff(new: [String])
    /// Interrupted between kubeadm's two renames: these manifests exist only in kubeadm's backup.
    case manifestMissing([String])
    case done
    /// A state that kubeadm cannot fix.
    case hopeless(String)

    /// Determines a host's state; `hasEtcd` says whether etcd is one of its static pods.
    static func of(
        _ state: KubeadmState.Value,
        kubeadm: KubernetesVersion?,
        wanted: KubernetesVersion,
        isMaster: Bool,
        hasEtcd: Bool
    ) -> KubeadmSituation {
        if let kubeadm, kubeadm > wanted {
            return .hopeless("kubeadm is \(kubeadm) already; a downgrade to \(wanted) is not supported")
        }
        let isInstalled = kubeadm == wanted
        let isFinished = isInstalled && state.hasWrittenKubelet && !state.wasCutOff && state.begun.isEmpty
        guard isMaster else {
            if isFinished { return .done }
            return isInstalled ? (state.begun.isEmpty ? .notBegun : .cutOff(new: [])) : .packageIsOld
        }
        let pods = KubeadmState.components.filter { $0 != "etcd" }
        let needed = hasEtcd ? KubeadmState.components : pods
        let absent = needed.filter { state.images[$0] == nil }
        if let parked = absent.first(where: { state.parked.contains($0) }) {
            return .hopeless("\(parked) is parked by another run, which has to be finished or abandoned first")
        }
        if absent.count == needed.count {
            return .hopeless("it has no manifests, so kubeadm did not create this master")
        }
        if let lost = absent.first(where: { !state.restorable.contains($0) }) {
            return .hopeless("the manifest of \(lost) is missing, and kubeadm kept no copy of it")
        }
        for pod in pods {
            guard let version = state.version(of: pod) else { continue }
            if version > wanted { return .hopeless("its \(pod) is \(version) already; a downgrade is not supported") }
            if wanted.minors(ahead: version).map({ $0 > 1 }) ?? true {
                return .hopeless(
                    "its \(pod) is \(version): kubeadm goes one minor version at a time, and \(wanted) is further away"
                )
            }
        }
        if !absent.isEmpty { return .manifestMissing(absent) }
        let new = pods.filter { state.version(of: $0) == wanted }
        if new.count == pods.count, isFinished { return .done }
        if !new.isEmpty || state.wasCutOff || (isInstalled && !state.begun.isEmpty) { return .cutOff(new: new) }
        return isInstalled ? .notBegun : .packageIsOld
    }

    /// The plan's note about this state, shown before the action; nil if there is nothing to say.
    var remark: String? {
        switch self {
        case .cutOff(let new) where new.isEmpty: "an earlier upgrade was interrupted"
        case .cutOff(let new): "an earlier upgrade was interrupted; already new: \(new.joined(separator: ", "))"
        case .manifestMissing(let names):
            "an upgrade was interrupted while it replaced \(names.joined(separator: ", ")), which is put back first"
        case .packageIsOld, .notBegun, .done, .hopeless: nil
        }
    }
}
