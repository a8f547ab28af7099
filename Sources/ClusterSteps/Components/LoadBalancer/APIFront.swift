import ClusterModel
import RunEngine

/// What sends clients to the API servers, and how a master leaves it and returns.
///
/// For every kind, `DrainBackend` records what the other masters serve, and `EnableBackend` proves the master's API server by that record
/// before `readmit`.
protocol APIFront: Sendable {
    /// What the plan says of the master's leaving; it refuses if the clients would have nowhere to go.
    func decideLeaving(_ terms: DrainTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision
    /// Sends the master's clients elsewhere, and ends when that is proven.
    func leave(_ terms: DrainTerms, _ context: StepContext) async throws -> DrainRecord
    func hasLeft(_ terms: DrainTerms, _ context: StepContext) async throws -> Probe<DrainRecord>
    /// Reverses `leave` for a run that is abandoned.
    func undoLeaving(_ record: DrainRecord, _ context: StepContext) async throws

    func decideReturn(_ terms: ReturnTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision
    /// Lets the master have clients again, and ends when that is proven; `record` is nil if this run has not drained it.
    func readmit(after record: DrainRecord?, _ terms: ReturnTerms, _ context: StepContext) async throws -> ReturnRecord
    func hasReturned(_ terms: ReturnTerms, _ context: StepContext) async throws -> Probe<ReturnRecord>
}

/// The defaults are for a front that keeps no state in which a run could leave a master drained.
extension APIFront {
    func undoLeaving(_ record: DrainRecord, _ context: StepContext) async throws {}

    func decideReturn(_ terms: ReturnTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        terms.decisionWithoutDrainedServers
    }

    func hasReturned(_ terms: ReturnTerms, _ context: StepContext) async throws -> Probe<ReturnRecord> {
        .notDone(detail: "it is safe to repeat")
    }
}

extension StepTarget {
    /// What the steps of a drain read first.
    var factsOfFront: [FactRequest] {
        guard cluster.hosts(in: .loadBalancer).isEmpty else { return Balancers.facts(on: self) }
        return reasonForNoFront == nil ? KubeVIPMasters.facts(on: self) + KubernetesAPI.facts(in: cluster) : []
    }

    /// Why a drain has nothing to do for this host, whatever stands before the masters.
    var reasonForNoFront: Decision? {
        if let host, host.has(.etcd), host.role != .master {
            return .noop("etcd runs there without an API server: the API servers keep serving while it is down")
        }
        guard let host, host.role == .master else {
            return .blocked(OperatorMessage(.invalidInput, "this step is for masters: stage 'on: masters'"))
        }
        guard cluster.hosts(in: .master).count == 1 else { return nil }
        return .noop("\(host.name) is the only master: its clients have nowhere else to go")
    }

    /// What stands before this master.
    func front(_ facts: any FactReader) async throws -> any APIFront {
        guard cluster.hosts(in: .loadBalancer).isEmpty else { return BalancerFront() }
        let master = try requiredHost
        let kubeVIP = await KubeVIPMasters(facts, on: self).pods.first?.pod
        if kubeVIP?.hasLease == true { return KubeVIPFront() }
        if let hook = cluster.hooks?.first(where: { $0.drainsAPI(of: master) }) {
            return UndrainedFront.hook(hook.name)
        }
        return kubeVIP == nil ? UndrainedFront.nothing : UndrainedFront.kubeVIPWithoutLease
    }
}

extension HostHook {
    /// A hook for every duty is about something else, such as storage or monitoring.
    fileprivate func drainsAPI(of master: Host) -> Bool {
        before != nil && hosts.contains(master.name) && duties.contains(.api) && !duties.contains(.pods)
    }
}
