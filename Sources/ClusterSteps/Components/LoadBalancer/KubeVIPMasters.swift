import ClusterModel
import RunEngine

/// kube-vip on all masters that were not left out, as read at one moment; nothing is read if the inventory has load balancers.
struct KubeVIPMasters {
    typealias Member = (master: Host, pod: KubeVIP.Pod)

    private(set) var pods: [Member] = []
    /// The masters without its manifest.
    private(set) var lacking: [Host] = []
    private(set) var unseen: [(master: Host, why: OperatorMessage)] = []

    static let wayToInstall = "rollbook run load-balancers-configure copies it from another master"

    private static func masters(_ target: StepTarget) -> [Host] {
        target.cluster.hosts(in: .loadBalancer).isEmpty ? target.present(target.cluster.hosts(in: .master)) : []
    }

    static func facts(on target: StepTarget) -> [FactRequest] {
        masters(target).map { FactRequest(KubeVIP(on: $0, in: target.cluster), on: $0.name) }
    }

    init(_ facts: any FactReader, on target: StepTarget) async {
        await facts.readAhead(Self.facts(on: target))
        for master in Self.masters(target) {
            switch await facts.look(at: KubeVIP(on: master, in: target.cluster), on: master.name) {
            case .seen(let pod?): pods.append((master, pod))
            case .seen(nil): lacking.append(master)
            case .couldNotLook(let why): unseen.append((master, why))
            }
        }
    }

    /// Whether a kube-vip really has the VIP; a manifest may also be left from a time before another load balancer.
    var carriesVIP: Bool { pods.contains { $0.pod.isRunning && $0.pod.hasAddress } }

    /// Nil if that master has none.
    ///
    /// - Throws: why it could not be read.
    func pod(on host: HostName) throws -> KubeVIP.Pod? {
        if let why = unseen.first(where: { $0.master.name == host })?.why { throw why }
        return pods.first { $0.master.name == host }?.pod
    }

    /// The other masters that can take the VIP now, and what keeps the rest from it.
    func successors(of host: HostName, _ facts: any FactReader) async -> (able: [Member], obstacles: [Obstacle]) {
        var able: [Member] = []
        var obstacles = lacking.filter { $0.name != host }.map {
            Obstacle("\($0.name) has no manifest of kube-vip", next: Self.wayToInstall)
        }
        obstacles += unseen.filter { $0.master.name != host }.map { Obstacle(unseen: $0.master.name, $0.why) }
        let own = pods.first { $0.master.name == host }?.pod
        for candidate in pods where candidate.master.name != host {
            if let obstacle = await Self.obstacle(of: candidate, succeeding: own, facts) {
                obstacles.append(obstacle)
            } else {
                able.append(candidate)
            }
        }
        return (able, obstacles)
    }

    private static func obstacle(
        of candidate: Member,
        succeeding own: KubeVIP.Pod?,
        _ facts: any FactReader
    ) async -> Obstacle? {
        let (master, pod) = candidate
        guard pod.isRunning else {
            return Obstacle(
                "kube-vip does not run on \(master.name)",
                next: Diagnosis.log(of: "kube-vip", on: master.name)
            )
        }
        guard pod.hasLease else {
            return Obstacle(
                "kube-vip takes no lease on \(master.name)",
                next: "give \(pod.manifest) there the settings of the other masters"
            )
        }
        if let own, own.hasLease, own.endpointAndLease != pod.endpointAndLease {
            return Obstacle(
                "kube-vip on \(master.name) has \(pod.endpointAndLease), not \(own.endpointAndLease)",
                next: "give \(pod.manifest) the same settings on all masters"
            )
        }
        switch await facts.look(at: APIServerReadiness(of: master, in: facts.cluster), on: master.name) {
        case .couldNotLook(let why): return Obstacle(unseen: master.name, why)
        case .seen(let answer): return (answer.problem ?? pod.problemOfLeases).map { .ofAPIServer(on: master.name, $0) }
        }
    }

    /// Why the API is not served at the VIP; nil if it is, or if no master has kube-vip.
    func obstacleToServing(_ facts: any FactReader) async -> Obstacle? {
        let holders = pods.filter(\.pod.hasAddress)
        guard let (master, pod) = holders.first ?? pods.first else { return nil }
        let log = Diagnosis.log(of: "kube-vip", on: master.name)
        // With BGP, every master has the address.
        if pod.hasLease, holders.count > 1 {
            return Obstacle("the VIP \(pod.address) is on \(holders.map(\.master.name.text).listed) at once", next: log)
        }
        // The holder reaches the address without the network. One answer is enough, because a master may be the one under repair.
        let others = pods.filter { !$0.pod.hasAddress }.map(\.master)
        let place = holders.isEmpty ? "no master that answered" : master.name.text
        var obstacles: [Obstacle] = []
        for client in others.isEmpty ? holders.map(\.master) : others {
            let fact = VIPReadiness(from: client, in: facts.cluster, at: pod.address.withPort(pod.port))
            switch await facts.look(at: fact, on: client.name) {
            case .couldNotLook(let why): obstacles.append(Obstacle(unseen: client.name, why))
            case .seen(let answer):
                guard let problem = answer.problem else { return nil }
                obstacles.append(
                    Obstacle("the VIP \(pod.address) is on \(place), and \(client.name) gets: \(problem)", next: log)
                )
            }
        }
        return obstacles.first
    }
}
