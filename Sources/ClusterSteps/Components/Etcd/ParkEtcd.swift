import ClusterModel
import RunEngine

/// `etcd.park`: stops etcd on a host cleanly, and keeps it from being started again.
///
/// A static pod's manifest is moved out of the kubelet's folder, to `/var/lib/rollbook-host/parked/` (never beside the others: the
/// kubelet runs every file there whatever it is called, kubeadm 2823); a unit is stopped and disabled. Done when no process of
/// this etcd is left.
struct ParkEtcd: Step {
    static let kind = "etcd.park"
    static let summary = "Stop etcd on its host, and keep it from being started"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: true) }

    @Parameter("renew the Lease of a master's Node while its API server is down for lack of this etcd")
    var keepNodeReady = false

    struct Output: Codable, Sendable {
        let wasRunning: Bool
    }

    /// The line with which park-etcd.sh reports that it found a process; operation records keep it.
    private static let foundRunning = "was running"

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdInstallation(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: target.name)
        switch found.form {
        case .none:
            return .blocked(
                OperatorMessage(
                    .refused,
                    "there is neither a manifest nor a unit of etcd",
                    state: "Nothing was changed",
                    next:
                        "name a host that has an etcd member; rollbook health shows the members, and the repair of a reinstalled host"
                )
            )
        case .staticPod:
            guard found.canStart else {
                return .blockedUntil(
                    kind: ControlPlanePods.repairKind,
                    OperatorMessage(
                        .refused,
                        "its kubelet does not run, so changing a manifest would not stop the pod",
                        state: "Nothing was changed",
                        next: "systemctl start kubelet"
                    )
                )
            }
            if found.isParked, !found.isRunning { return .noop("its manifest is parked, and no etcd runs") }
            if case .seen(let pods) = await UnboundFacts(facts).look(
                at: ControlPlanePods(paths: facts.cluster.paths),
                on: target.name
            ) {
                let copies = pods.copies?.filter { $0.original == "etcd.yaml" }
                if let finding = ManifestCopy.finding(copies) {
                    return .blocked(
                        .refusal(finding, next: ManifestCopy.remedy(copies, in: facts.cluster.paths.kubernetes))
                    )
                }
            }
            return .change([
                PlannedChange(
                    "stop etcd: move its manifest away and wait until its process is gone",
                    commands: (keepNodeReady && target.host?.has(.master) == true ? [NodeLease.renewal] : []) + [
                        StaticPodRestart.drain, StaticPodRestart.drainOfEtcd,
                        "mv \(found.source) /var/lib/rollbook-host/parked/etcd.yaml",
                        StaticPodRestart.stopBySignal,
                    ]
                )
            ])
        case .unit:
            if found.isParked, !found.isRunning { return .noop("its unit is stopped and disabled") }
            return .change([
                PlannedChange(
                    "stop etcd and keep it stopped",
                    commands: ["systemctl disable etcd", StaticPodRestart.drainOfEtcd, "systemctl stop etcd"]
                )
            ])
        }
    }

    func perform(_ context: StepContext) async throws -> Output {
        if keepNodeReady { try await NodeLease.startRenewal(context) }
        let output = try await EtcdScript.run(Script.parkEtcd, in: context, deadline: StaticPodRestart.timeout)
        return Output(wasRunning: output.lines.contains(Self.foundRunning))
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = EtcdInstallation(paths: context.target.cluster.paths)
        let found = try await context.freshFacts().read(fact, on: context.target.name)
        guard found.isParked, !found.isRunning else { return .notDone(detail: "etcd is not parked") }
        return .done(
            output: Output(wasRunning: true),
            detail: "etcd is parked and does not run"
        )
    }

    /// Starts etcd again, unless its member was removed: the old data must not come back.
    func undo(_ output: Output, _ context: StepContext) async throws {
        guard output.wasRunning, try await !Self.isRemoved(context) else {
            if keepNodeReady { await NodeLease.stopRenewal(context) }
            return
        }
        _ = try await EtcdScript.run(Script.startEtcd, in: context, part: "start", deadline: .seconds(180))
    }

    /// Whether this run has removed the member, or the other members no longer list it.
    private static func isRemoved(_ context: StepContext) async throws -> Bool {
        if try EtcdSurvivors.isOff(context) { return true }
        guard let host = context.target.host, let view = try? await EtcdSurvivors(context.facts, of: host) else {
            return false
        }
        return view.chosen != nil && view.entry == nil
    }
}

/// Scripts that act on the etcd installation of the step's host.
enum EtcdScript {
    /// Runs a script that takes kubeadm's folder, and then these values.
    static func run(
        _ script: StaticString,
        with arguments: [String] = [],
        in context: StepContext,
        part: String = "main",
        deadline: Duration
    ) async throws -> String {
        let command = RemoteCommand(
            script,
            [context.target.cluster.paths.kubernetes] + arguments
        )
        let outcome = try await context.guarded(command, part: part, deadline: deadline)
        return outcome.text
    }
}
