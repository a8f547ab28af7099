package import BackupStore
package import ClusterModel
package import RunEngine

/// `etcd.compare-keyspace`: asks every member for the hash of its keys at one revision, and compares.
///
/// A snapshot shows only the data of its own member. This step finds a member that has silently diverged (etcd 13766) at the next backup.
/// Source: etcd "Data corruption", `endpoint hashkv --rev`. Hashes at different compaction revisions are not comparable, so the step asks
/// again after a compaction.
///
/// A member applies no writes while it hashes (`HashByRev` holds its read transaction). So large databases are skipped, and the leader is
/// asked last.
package struct CompareKeyspace: Step {
    package static let kind = "etcd.compare-keyspace"
    package static let summary = "Compare the members' keys at one revision"
    package static let stepClass = StepClass.read
    /// etcd hashes 497 MiB in 0.2 to 0.4 s when they are in memory; gigabytes from a disk take it tens of seconds.
    static let largest: UInt64 = 512 << 20

    package init() {}

    package struct Output: Codable, Sendable {
        /// Nil when fewer than two members could be compared.
        package let hash: KeyspaceHash?
        package let remark: String?
        /// Hosts that were unreachable during the comparison; nil if there were none.
        package var unreached: [String]?
    }

    package func facts(on target: StepTarget) -> [FactRequest] {
        target.cluster.etcdHosts.map { FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0.name) }
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        // The step changes nothing, and earlier steps of the run may replace members, so the plan does not rely on them.
        let members = await EtcdHealth.read(facts, except: target.without, isReliedOn: false).healthy.map(\.status)
        guard members.count > 1 else { return .noop("there is no second healthy member to compare with") }
        if let reason = Self.obstacle(members) { return .noop(reason) }
        return .change([
            PlannedChange("compare the keyspace hash of \(members.count) members at one revision (reads only)")
        ])
    }

    /// Why these members must not hash their keys while clients write, or nil.
    static func obstacle(_ members: [EtcdStatus.Value]) -> String? {
        guard let size = members.map(\.databaseInUseBytes).max(), size > largest else { return nil }
        return "skipped: hashing \(byteCount(Int64(clamping: size))) would block the members' writes for too long"
    }

    /// The timeout for one member, allowing for a slow disk: one minute, plus one more per GiB.
    static func timeout(_ bytes: UInt64) -> Duration { .seconds(60 + Int64(clamping: bytes * 60 >> 30)) }

    package func perform(_ context: StepContext) async throws -> Output {
        var health = await EtcdHealth.now(context)
        if let reason = Self.obstacle(health.healthy.map(\.status)) { return Output(hash: nil, remark: reason) }
        let silent = health.statuses.filter { !$0.status.answers }.compactMap { context.cluster.host(named: $0.host) }
        var unreached: [String] = []
        for host in silent where (try? await context.connection(to: host)) == nil { unreached.append(host.name.text) }
        // A host that answers now may have been unreachable only briefly. Without a new reading, it would be skipped silently.
        if unreached.count < silent.count { health = await EtcdHealth.now(context) }
        var output = try await compare(health, context)
        unreached.removeAll { output.hash?.members.contains($0) == true }
        output.unreached = unreached.isEmpty ? nil : unreached
        return output
    }

    /// Compares databases of any size, for use while no client writes.
    func compare(_ health: EtcdHealth, _ context: StepContext) async throws -> Output {
        var seen: [MemberHash] = []
        for attempt in 1...3 {
            seen = try await hashes(of: attempt == 1 ? health : .now(context), context)
            guard seen.count > 1 else {
                return Output(hash: nil, remark: "only \(seen.count) member answered; nothing to compare with")
            }
            if Set(seen.map(\.compactRevision)).count == 1 { break }
            context.progress("compaction in between, asking again")
        }
        guard let first = seen.first else { return Output(hash: nil, remark: "no member answered") }
        guard Set(seen.map(\.compactRevision)).count == 1 else {
            return Output(hash: nil, remark: "the members compacted at different revisions; not comparable now")
        }
        guard Set(seen.map(\.hash)).count == 1 else {
            let list = seen.map { "\($0.host) \(String($0.hash, radix: 16))" }.joined(separator: ", ")
            throw OperatorMessage(
                .integrity,
                "the members hold different keys at revision \(first.revision): \(list)",
                state: "Snapshots of all members are kept, and the backup is marked degraded",
                next: "find out which member is wrong before you change anything in etcd"
            )
        }
        return Output(
            hash: KeyspaceHash(
                revision: first.revision,
                hash: first.hash,
                compactRevision: first.compactRevision,
                members: seen.map(\.host.text)
            ),
            remark: nil
        )
    }

    private struct MemberHash {
        let host: HostName
        let revision: Int64
        let hash: UInt32
        let compactRevision: Int64
    }

    private func hashes(of health: EtcdHealth, _ context: StepContext) async throws -> [MemberHash] {
        let cluster = context.cluster
        let members = health.statuses.filter { $0.status.answers && $0.status.errors.isEmpty && !$0.status.isLearner }
        guard let revision = members.map(\.status.revision).min() else { return [] }
        let timeout = Self.timeout(members.map(\.status.databaseInUseBytes).max() ?? 0)
        let leaderLast = members.filter { !$0.status.isLeader } + members.filter(\.status.isLeader)
        var found: [MemberHash] = []
        for host in leaderLast.compactMap({ cluster.host(named: $0.host) }) {
            let command = RemoteCommand(
                Script.compareKeyspace,
                [cluster.paths.pki, String(revision), "\(timeout.components.seconds)s"]
            ).using(.etcd(pki: cluster.paths.pki))
            let limits = CommandLimits(deadline: timeout + .seconds(60))
            let answer = try await context.connection(to: host).run(command, limits: limits)
            guard answer.succeeded, let entry = try HashKVJSON.list(answer.output.text).first,
                let hash = entry.HashKV.hash.flatMap({ UInt32(exactly: $0) })
            else {
                throw OperatorMessage(
                    .stepFailed,
                    at: host.name.text,
                    "its etcd gives no keyspace hash: \(answer.errorOutput.lastLine)"
                )
            }
            found.append(
                MemberHash(
                    host: host.name,
                    revision: revision,
                    hash: hash,
                    compactRevision: entry.HashKV.compact_revision ?? -1
                )
            )
        }
        return cluster.etcdHosts.compactMap { host in found.first { $0.host == host.name } }
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "a comparison is simply repeated")
    }
}
