package import ClusterModel
package import RunEngine

/// `etcd.defragment`: rewrites a member's database file so that free pages go back to the file system.
///
/// The member answers no requests meanwhile, so followers come first (`role: followers`), one at a time, and the leader last
/// (`role: leader`). Any member that leads at its turn hands leadership over first, whatever the plan saw, because a blocked
/// leader stops all writes. Sources: etcd "Maintenance"; gardener etcd-backup-restore 1052. The step uses the member's own
/// endpoint, never `--cluster`, and a longer timeout, because the server continues after etcdctl's default 5 s.
package struct DefragmentEtcd: Step {
    package static let kind = "etcd.defragment"
    package static let summary = "Defragment a member's database, if that frees enough space"
    package static let stepClass = StepClass.guarded
    package var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true) }

    package init() {}

    package enum Role: String, ParameterValue, CaseIterable { case followers, leader }

    @Parameter("which members to defragment") package var role: Role
    @Parameter("minimum gain in MiB") package var gain = 100
    @Parameter("minimum gain in percent of the file") package var share = 20

    package struct Output: Codable, Sendable {
        package let bytesBefore: UInt64
        package let bytesAfter: UInt64
        package let inUseAfter: UInt64
        /// Whether the member led, and handed leadership over first.
        package let handedOver: Bool
    }

    /// How long etcd may take; 1 GiB takes some 10 to 30 s.
    private static let timeout = Duration.seconds(300)
    /// On a slow disk this much takes a minute, in which etcd answers no probe (etcd PR 16858).
    private static let slowBytes: UInt64 = 2 << 30

    package func facts(on target: StepTarget) -> [FactRequest] {
        target.cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name) }
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let health = await EtcdHealth.read(facts)
        let own = try await facts.read(EtcdStatus(pki: facts.cluster.paths.pki), on: target.name)
        if let problem = own.problem ?? own.errors.first {
            return .blocked(OperatorMessage(.refused, "its etcd is not healthy: \(problem)"))
        }
        guard own.leader != 0 else { return .blocked(OperatorMessage(.refused, "its etcd knows no leader")) }
        let space = EtcdSpace(own, isExhausted: health.isOutOfSpace)
        let history = try? facts.view((any DatabaseHistory).self)
        let grown = history?.trend(of: target.name).map { "; \(DatabaseGrowth($0, now: space).text)" } ?? ""
        guard !own.isLearner else { return .noop("skipped while the learner catches up: \(space.text)\(grown)") }
        guard own.isLeader == (role == .leader) else {
            return .noop(
                own.isLeader ? "the leader comes last: \(space.text)" : "a follower, handled before the leader"
            )
        }
        let who = own.isLeader ? "the leader" : "a follower"
        guard pays(space) else { return .noop("\(who), and it would not pay: \(space.text)\(grown)") }
        if case .seen(let disk) = await UnboundFacts(facts).look(
            at: EtcdInstallation(paths: facts.cluster.paths),
            on: target.name
        ),
            disk.hasData, disk.freeBytes < space.bytes
        {
            let lack =
                "\(disk.dataDirectory) has \(byteCount(disk.freeBytes)) free, and the database is written a second time"
            return .blocked(OperatorMessage(.storage, lack, state: "Nothing was changed", next: "free disk space"))
        }
        let next = own.isLeader ? Self.successors(of: own).first : nil
        let name = next.flatMap { id in health.statuses.first { $0.status.memberID == id }?.host.text }
        return .change([
            PlannedChange(
                (name.map { "hand leadership to \($0), then defragment" } ?? "defragment \(who)")
                    + ": \(space.text); this etcd member is unavailable while it runs"
                    + (space.inUse < Self.slowBytes
                        ? ""
                        : ". At this size it may outlast a static pod's livenessProbe (80 s): raise its failureThreshold first"),
                diff: grown.isEmpty ? [] : ["  its database \(grown.dropFirst(2))"],
                commands: (next.map { ["etcdctl move-leader \(String($0, radix: 16))"] } ?? [])
                    + ["etcdctl defrag --command-timeout=\(Self.timeout.components.seconds)s"]
            )
        ])
    }

    private func pays(_ space: EtcdSpace) -> Bool {
        space.pays(minimumGain: UInt64(max(0, gain)) << 20, minimumPercent: max(0, share))
    }

    /// The members that could take over as leader, in member list order; a transfer to a member that is down fails.
    private static func successors(of own: EtcdStatus.Value) -> [UInt64] {
        own.members.filter { !$0.isLearner && !$0.name.isEmpty && $0.id != own.memberID }.map(\.id)
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let own = try await context.facts.read(fact, on: context.target.name)
        let others = Self.successors(of: own).map { String($0, radix: 16) }.joined(separator: " ")
        let command = RemoteCommand(
            Script.defragmentEtcd,
            [context.target.cluster.paths.pki, "\(Self.timeout.components.seconds)s", others]
        )
        let outcome = try await context.guarded(command, deadline: Self.timeout + .seconds(900))
        var lines: [Substring: Substring] = [:]
        for line in outcome.text.split(separator: "\n") {
            let parts = line.split(separator: " ", maxSplits: 1)
            guard let name = parts.first else { continue }
            lines[name] = parts.count > 1 ? parts[1] : ""
        }
        guard let before = try lines["before"].flatMap({ try EndpointStatusJSON.list($0).first?.Status }),
            let after = try lines["after"].flatMap({ try EndpointStatusJSON.list($0).first?.Status })
        else { throw OperatorMessage(.stepFailed, "its etcd does not report its size: \(outcome.text.prefix(200))") }
        return Output(
            bytesBefore: before.dbSize ?? 0,
            bytesAfter: after.dbSize ?? 0,
            inUseAfter: after.dbSizeInUse ?? 0,
            handedOver: lines["handed"] != nil
        )
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        let fact = EtcdStatus(pki: context.target.cluster.paths.pki)
        let own = try await context.freshFacts().read(fact, on: context.target.name)
        guard own.answers else { return .cannotTell(detail: "its etcd does not answer: \(own.problem ?? "")") }
        let space = EtcdSpace(own)
        guard !pays(space) else { return .notDone(detail: "there is still space to gain: \(space.text)") }
        let output = Output(
            bytesBefore: space.bytes,
            bytesAfter: space.bytes,
            inUseAfter: space.inUse,
            handedOver: false
        )
        return .done(output: output, detail: "there is nothing more to gain: \(space.text)")
    }
}
