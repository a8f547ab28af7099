import ClusterModel
import RunEngine

/// `etcd.join`: starts a member that was just added, with nothing in its data directory, and waits until it has caught up.
///
/// The member must start with all members in `--initial-cluster` and the state `existing`. kubeadm's manifest lists only the members
/// from when it was written, and with an empty directory would create a separate, empty cluster that answers (kubespray
/// 13261). So this step writes what kubeadm writes during a join: the list that `member add` returned.
struct JoinEtcd: Step {
    static let kind = "etcd.join"
    static let summary = "Start an added member without data, and wait until it has caught up"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    typealias Output = StartEtcd.Output

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdInstallation(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: target.name)
        guard found.form != .none else {
            return .blocked(OperatorMessage(.refused, "there is neither a manifest nor a unit of etcd"))
        }
        // Refuse in the plan: once the member is removed from the list, the run must be able to add it again.
        guard found.fixedCluster.isEmpty else {
            return .blocked(OperatorMessage(.refused, found.fixedCluster, state: "Nothing was changed"))
        }
        return .change([
            PlannedChange(
                "start etcd as the added member, and wait until it has caught up (up to \(StartEtcd.timeout.brief))",
                diff: [
                    "  \(found.source)", "+ initial-cluster: all members, as member add gives them",
                    "+ initial-cluster-state: existing",
                ],
                commands: found.form == .staticPod
                    ? ["mv etcd.yaml back", StaticPodRestart.endOfBlockingAPIServer] : ["systemctl start etcd"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        guard let added = try added(context) else {
            throw OperatorMessage(.stepFailed, "no step of this run has added this host as a member")
        }
        _ = try await EtcdScript.run(
            Script.joinEtcd,
            with: [context.run.text, added.initialCluster],
            in: context,
            deadline: .seconds(180)
        )
        let newest = try await newestRevision(context)
        let status = try await StartEtcd.waitForLeader(context) { status in
            if String(status.memberID, radix: 16) != added.id {
                return "it came up as member \(String(status.memberID, radix: 16)), not \(added.id)"
            }
            return status.revision < newest ? "revision \(status.revision) of \(newest)" : nil
        }
        return Output(status)
    }

    private func added(_ context: StepContext) throws -> AddEtcdMember.Output? {
        try context.resultsOfAllStages(of: AddEtcdMember.kind)
            .compactMap { try? $0.output.decode(AddEtcdMember.Output.self) }.last
    }

    /// The newest revision of the other members; the new member has caught up when it reaches that revision.
    private func newestRevision(_ context: StepContext) async throws -> Int64 {
        await EtcdHealth.read(context.freshFacts(), except: [context.target.name]).highestRevision
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let status = try await context.freshFacts().read(fact, on: context.target.name)
        guard status.answers, status.leader != 0, let added = try added(context),
            String(status.memberID, radix: 16) == added.id
        else { return .notDone(detail: "the added member does not answer yet; starting it again changes nothing") }
        return .done(output: Output(status), detail: "it answers as member \(added.id)")
    }

    /// Stops a learner, or a voter that never started; a member that has voted is part of the cluster, and stays.
    ///
    /// The other members' list decides. A member is not stopped only because its own etcd does not answer at the moment.
    func undo(_ output: Output, _ context: StepContext) async throws {
        let view = try await EtcdSurvivors(context.freshFacts(), of: try context.target.requiredHost)
        guard !view.health.members.isEmpty else {
            throw OperatorMessage(
                .stepFailed,
                "no other etcd member reports whether \(view.name) votes, so it is left running",
                next: "rollbook facts --only etcd.status"
            )
        }
        if let entry = view.entry, !entry.isLearner, !entry.name.isEmpty { return }
        _ = try await EtcdScript.run(Script.parkEtcd, in: context, part: "park", deadline: .seconds(180))
    }
}
