import ClusterModel

/// What is down or wrong with the system's pods, and with pods that get no node or no sandbox.
struct PodFindings {
    let pods: TroubledPods.Value
    let names: NodeNames

    /// A pod may take this long to start or to find a node, as in every rollout.
    private static let gracePeriod: Int64 = 60
    /// The reasons for which a container waits during a normal start.
    private static let starting = ["", "ContainerCreating", "PodInitializing"]
    private static let staticPods: [String: HealthPart] = [
        "etcd": .etcd, "kube-apiserver": .apiServer, "kube-scheduler": .scheduler,
        "kube-controller-manager": .controllerManager,
    ]

    var all: [HealthFinding] {
        let unready = pods.unready.filter { !Self.isStarting($0) }.map(finding)
        let stuck = findings(of: pods.sandboxless.filter { $0.seconds >= Self.gracePeriod })
        return pods.endings.compactMap(finding) + stuck + unready + pending
    }

    /// The pods that are within their grace period; the control plane's are left out, because their hosts report on them directly.
    var starting: [HealthFinding] {
        pods.unready.filter { Self.isStarting($0) && Self.staticPods[$0.pod.workload] == nil }.map(finding)
            + findings(of: pods.sandboxless.filter { $0.seconds < Self.gracePeriod })
    }

    private static func isStarting(_ unready: TroubledPods.Unready) -> Bool {
        // A kubelet whose API server was down needs up to a minute more to report a static pod.
        let allowed = staticPods[unready.pod.workload] == nil ? gracePeriod : 2 * gracePeriod
        return unready.seconds < allowed && starting.contains(unready.reason)
    }

    /// A single restart is not a finding: runbooks restart components, and a leader exits when it loses its lease.
    private func finding(_ ending: TroubledPods.Ending) -> HealthFinding? {
        let pod = ending.pod
        let host = names[pod.node]
        if ending.wasOutOfMemory, ending.secondsAgo < 3600 {
            let what = "\(pod.workload) was killed for lack of memory within the last hour"
            return HealthFinding(.wrong, .restarts, on: host, what, next: Self.describe(pod)).about(pod.workload)
        }
        // Each drain and each new certificate ends it in this way. One that stays down is reported as not ready.
        if pod.workload == "kube-vip", ending.exitCode == 0 { return nil }
        // The kubelet waits at most five minutes between two restarts.
        let isRecent = ending.secondsRun < 300 && ending.secondsAgo < 330
        let isInLoop = isRecent && ending.restarts >= (ending.exitCode == 0 ? 5 : 3)
        guard isInLoop else { return nil }
        let what = "\(pod.workload) keeps ending with code \(ending.exitCode)"
        let next = "kubectl -n \(pod.namespace) logs --previous \(pod.name)"
        return HealthFinding(.wrong, .restarts, on: host, what, next: next).about(pod.workload).explained(by: own(pod))
    }

    private func finding(_ unready: TroubledPods.Unready) -> HealthFinding {
        let pod = unready.pod
        let host = names[pod.node]
        let what = "pod \(pod.workload) is not ready" + (unready.reason.isEmpty ? "" : " (\(unready.reason))")
        return HealthFinding(.down, .systemPods, on: host, what, next: Self.describe(pod)).about(pod.workload)
            .explained(by: own(pod) + [.init(.restarts, on: host, subject: pod.workload)])
            .explained(by: .host, .runtime, .kubelet, .node, .nodeCondition)
            .explained(by: lacksSandbox(pod) ? [.init(.podNetwork, on: host)] : [])
            .movingWithPods(pod.canMove)
    }

    private func lacksSandbox(_ pod: TroubledPods.Pod) -> Bool { pods.sandboxless.contains { $0.pod == pod } }

    /// One finding for each workload on each node.
    private func findings(of stuck: [TroubledPods.Sandboxless]) -> [HealthFinding] {
        let agents = Dictionary(grouping: pods.unready.map(\.pod).filter { !$0.canMove }, by: \.node)
        return Dictionary(grouping: stuck, by: \.pod.node).sorted { $0.key < $1.key }.flatMap { node, stuck in
            let host = names[node]
            // The network plugin's agent needs no pod network itself.
            let suspects = (agents[node] ?? []).filter { Self.staticPods[$0.workload] == nil && !lacksSandbox($0) }
                .map { HealthFinding.Suspect(.systemPods, on: host, subject: $0.workload) }
            // A mistake in one application can break its own sandboxes, but not those of another namespace.
            let isFaultOfNode = Set(stuck.map(\.pod.namespace)).count > 1
            var subjects: Set<String> = []
            return stuck.compactMap { one -> HealthFinding? in
                let subject = "\(one.pod.namespace)/\(one.pod.workload)"
                guard subjects.insert(subject).inserted else { return nil }
                let what = "pods get no sandbox: \(one.why)"
                return HealthFinding(.down, .podNetwork, on: host, what, next: Self.describe(one.pod)).about(subject)
                    .explained(by: .host, .runtime, .kubelet, .node)
                    .explained(by: suspects)
                    .certain(isFaultOfNode)
            }
        }
    }

    /// The host's own finding about a static pod of the control plane, as a possible cause.
    private func own(_ pod: TroubledPods.Pod) -> [HealthFinding.Suspect] {
        Self.staticPods[pod.workload].map { [HealthFinding.Suspect($0, on: names[pod.node])] } ?? []
    }

    private static func describe(_ pod: TroubledPods.Pod) -> String {
        "kubectl -n \(pod.namespace) describe pod \(pod.name)"
    }

    /// One finding for the pods that no scheduler has processed, and one for the pods that the scheduler cannot place.
    private var pending: [HealthFinding] {
        let waiting = pods.pending.filter { $0.seconds >= Self.gracePeriod }.sorted { $0.seconds > $1.seconds }
        return [waiting.filter(\.why.isEmpty), waiting.filter { !$0.why.isEmpty }].compactMap { group in
            guard let oldest = group.first else { return nil }
            let which =
                "\(oldest.namespace)/\(oldest.name)" + (group.count > 1 ? " and \(group.count - 1) more pods" : "")
            let next = "kubectl -n \(oldest.namespace) describe pod \(oldest.name)"
            if oldest.why.isEmpty {
                return HealthFinding(.wrong, .pendingPods, "no scheduler has looked at \(which)", next: next)
                    .explained(by: [.init(.scheduler)])
            }
            let why =
                oldest.why.firstRange(of: " preemption:").map { String(oldest.why[..<$0.lowerBound]) } ?? oldest.why
            return HealthFinding(.wrong, .pendingPods, "\(which) cannot be scheduled: \(why)", next: next)
                .explained(by: [.init(.capacity)])
        }
    }
}
