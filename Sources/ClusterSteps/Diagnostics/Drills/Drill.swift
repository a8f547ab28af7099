import ClusterModel
import RunEngine

/// The two ends of a running drill: the host with the fault, and the master whose clients measure.
struct Drill {
    private let fault: Fault
    private let duration: Duration
    private let context: StepContext
    private let observer: Host

    init(_ fault: Fault, _ duration: Duration, _ context: StepContext) throws {
        guard let observer = Self.observer(of: context.target) else {
            throw OperatorMessage.refusal("there is no master to measure from")
        }
        self.fault = fault
        self.duration = duration
        self.context = context
        self.observer = observer
    }

    /// Prefers a master that is not a load balancer, because a host that takes over the VIP reaches it whatever the network does.
    static func observer(of target: StepTarget) -> Host? {
        target.otherMasters.first { !$0.has(.loadBalancer) } ?? target.otherMasters.first
    }

    /// What the measurement cannot show; nil if it sees what a real client sees.
    static func blindSpot(of fault: Fault, on target: StepTarget) -> String? {
        guard fault.movesVIP(on: target.host), let observer = observer(of: target) else { return nil }
        if target.cluster.hosts(in: .loadBalancer).isEmpty {
            return
                "measured on \(observer.name); if it takes the VIP itself, that does not show that other hosts reach it"
        }
        guard observer.has(.loadBalancer) else { return nil }
        return
            "measured on the load balancer \(observer.name), which does not show that other hosts reach the moved VIP"
    }

    /// The time since the fault started; nil if it has not.
    func age() async throws -> Duration? {
        try await context.output(of: RemoteCommand(Script.drillAge, [context.changeName])).words.first.flatMap {
            Int($0)
        }.map { .seconds($0) }
    }

    func start() async throws {
        for host in context.cluster.hosts where host.roles != [.worker] {
            try await context.output(of: RemoteCommand(Script.drillAbsent), on: host)
        }
        try await sendToClients(
            "start",
            [
                context.cluster.vip ?? "", "\(context.cluster.loadBalancerPort)",
                "\(duration.components.seconds + 300)", Script.drillClients.description,
            ]
        )
        try await sendToClients("note", ["before: \(await holders())"])
        do { try await startFault() } catch let refusal as OperatorMessage {
            try await sendToClients("stop")
            throw refusal
        }
    }

    /// Waits until the host has ended the fault, and ends it sooner if new connections get no answer for `limit` milliseconds.
    func watch(limit: Int64) async throws {
        var hasLooked = false
        try await context.wait(
            within: duration + .minutes(2),
            failure: "the fault has not healed",
            next: Diagnosis.journal(of: "rollbook-drill", on: context.target.name)
        ) {
            guard try await isArmed() else { return nil }
            let gap = DrillResult.Client.all(in: try await sendToClients("look")).gap("new")
            if gap > limit {
                try await context.output(of: RemoteCommand(Script.drillHeal))
            } else if !hasLooked, try await age() ?? .zero >= duration * 0.6 {
                hasLooked = true
                try await sendToClients(
                    "note",
                    ["meanwhile: \(await holders(besides: fault == .master ? [context.target.name] : []))"]
                )
            }
            return "\(fault) is away; longest gap \(Duration.milliseconds(gap).brief)"
        }
    }

    /// Keeps the API server, which has lost its etcd, from delaying that etcd's start by minutes.
    func hastenRecovery() async throws {
        guard fault == .etcd else { return }
        try await context.restartAPIServerAfterEtcd(on: context.target.requiredHost)
    }

    /// Reports which hosts held the VIP and led etcd, and when the cluster was healthy again.
    func course() async throws -> String {
        let seconds = try await age()?.components.seconds ?? 0
        // The VIP may move back, which clients also notice. The next drill must find the VIP on its final host.
        if context.target.host?.has(.loadBalancer) == true { try await context.time.sleep(for: .seconds(6)) }
        let notes = try await sendToClients("note", ["whole again within \(seconds) s: \(await holders())"]).lines
        return (notes + [Self.blindSpot(of: fault, on: context.target)].compactMap(\.self)).joined(separator: "; ")
    }

    func finish() async throws -> [DrillResult.Client] { DrillResult.Client.all(in: try await sendToClients("stop")) }

    private func holders(besides silent: [HostName] = []) async -> String {
        let facts = context.freshFacts()
        let vip = "VIP on \(await VIPHolders(facts).text)"
        return fault.isOfVIP ? vip : "\(vip), etcd led by \(await EtcdHealth.read(facts, except: silent).leaderName)"
    }

    private func startFault() async throws {
        let sshPorts = Set(context.cluster.hosts.map(\.ssh.port) + [22]).sorted().map(String.init).listed
        let arguments = [
            context.changeName, context.cluster.paths.kubernetes, fault.rawValue, "\(duration.components.seconds)",
            sshPorts,
        ]
        try await context.output(of: RemoteCommand(Script.drillFault, arguments))
    }

    /// Whether the timer that ends the fault is still pending.
    private func isArmed() async throws -> Bool {
        try await context.output(of: RemoteCommand(Script.drillLook)).words == ["armed"]
    }

    @discardableResult
    private func sendToClients(_ action: String, _ arguments: [String] = []) async throws -> String {
        try await context.output(
            of: RemoteCommand(
                Script.drillObserver,
                [action, context.changeName, context.cluster.paths.kubernetes] + arguments
            ),
            on: observer
        )
    }
}
