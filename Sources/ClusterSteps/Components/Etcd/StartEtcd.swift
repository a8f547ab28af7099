import ClusterModel
import RunEngine

/// `etcd.start`: starts an etcd that was parked, and waits until it answers and knows a leader.
struct StartEtcd: Step {
    static let kind = "etcd.start"
    static let summary = "Start a parked etcd, and wait until it knows a leader"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    static let timeout = Duration.seconds(300)

    struct Output: Codable, Sendable {
        /// In hex.
        let id: String
        let cluster: String
        let revision: Int64
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdInstallation(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: target.name)
        switch found.form {
        case .none: return .blocked(OperatorMessage(.refused, "there is neither a manifest nor a unit of etcd"))
        case .staticPod:
            return .change([
                PlannedChange(
                    "start etcd, and wait until it knows a leader (up to \(Self.timeout.brief))",
                    commands: [
                        "mv /var/lib/rollbook-host/parked/etcd.yaml \(facts.cluster.paths.kubernetes)/manifests/etcd.yaml",
                        StaticPodRestart.endOfBackOff, StaticPodRestart.startByNewKubelet,
                        StaticPodRestart.endOfBlockingAPIServer,
                    ]
                )
            ])
        case .unit:
            return .change([
                PlannedChange(
                    "start etcd, and wait until it knows a leader (up to \(Self.timeout.brief))",
                    commands: ["systemctl enable etcd", "systemctl start --no-block etcd"]
                )
            ])
        }
    }

    func perform(_ context: StepContext) async throws -> Output {
        _ = try await EtcdScript.run(
            Script.startEtcdInOrder,
            with: await startedBefore(context),
            in: context,
            deadline: .seconds(180)
        )
        return Output(try await Self.waitForLeader(context))
    }

    /// Peer URLs of the members before this one in the inventory, that may be about to start as well.
    private func startedBefore(_ context: StepContext) async -> [String] {
        var peers: [String] = []
        let hosts = context.target.present(context.target.cluster.etcdHosts)
        for host in hosts.prefix(while: { $0.name != context.target.name }) {
            let fact = EtcdInstallation(paths: context.target.cluster.paths)
            if case .seen(let found) = await context.facts.look(at: fact, on: host.name) { peers.append(found.peerURL) }
        }
        return peers
    }

    /// Polls the host's member until it knows a leader, has no errors, and `isReady` reports no problem.
    static func waitForLeader(
        _ context: StepContext,
        until isReady: (EtcdStatus.Value) -> String? = { _ in nil }
    ) async throws -> EtcdStatus.Value {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        return try await context.wait(within: timeout, every: .milliseconds(500), failure: "etcd was started, but") {
            let status = try await context.freshFacts().read(fact, on: context.target.name)
            let lacks =
                status.problem ?? (status.leader == 0 ? "it knows no leader" : nil) ?? status.errors.first
                ?? isReady(status)
            guard let lacks else { return .done(status) }
            return .notYet(lacks, next: "\(Diagnosis.log(of: "etcd", on: context.target.name)), or journalctl -u etcd")
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let status = try await context.freshFacts().read(fact, on: context.target.name)
        guard status.answers, status.leader != 0 else {
            return .notDone(detail: status.problem ?? "etcd knows no leader yet; starting it again changes nothing")
        }
        return .done(output: Output(status), detail: "etcd answers and knows a leader")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        _ = try await EtcdScript.run(Script.parkEtcd, in: context, part: "park", deadline: .seconds(180))
    }
}

extension StartEtcd.Output {
    init(_ status: EtcdStatus.Value) {
        self.init(
            id: String(status.memberID, radix: 16),
            cluster: String(status.clusterID, radix: 16),
            revision: status.revision
        )
    }
}
