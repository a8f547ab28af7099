package import BackupStore
package import ClusterModel
package import RunEngine

/// `etcd.snapshot`: takes a snapshot of a member, streams it to the admin machine, and verifies it there.
///
/// The snapshot goes through a pipe, so no part of it is ever stored on the host, however large it is and however the transfer ends. Only
/// one member sends at a time, because reading a whole database loads its disk, and the others keep the quorum fast. The snapshot is
/// compressed on the host, and verified (trailer, every page, revision) on the admin machine.
/// Source: etcd "Disaster recovery"; `snapshot save` checks neither hash nor quorum, so both are done around it.
package struct SaveEtcdSnapshot: Step {
    package static let kind = "etcd.snapshot"
    package static let summary = "Snapshot of an etcd member, verified on the admin machine"
    package static let stepClass = StepClass.idempotent
    /// The step only copies, and changes nothing that runs on the host.
    package var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    package init() {}

    @Parameter("a host to skip, because its member is about to be replaced") package var except: String?
    @Parameter("true: also from a member that has no leader, whose data may be old") package var withoutQuorum = false

    package struct Output: Codable, Sendable {
        package let member: String
        package let file: StoredFile
        package let facts: SnapshotFacts
        /// The member's revision just before it was asked; the snapshot is at least that new.
        package let revisionBefore: Int64
    }

    package func facts(on target: StepTarget) -> [FactRequest] {
        if target.name.text == except { return [] }
        let asked = target.cluster.backup.snapshotFrom == .one ? target.cluster.etcdHosts.map(\.name) : [target.name]
        return asked.map { FactRequest(EtcdStatus(pki: target.cluster.paths.pki), on: $0) }
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if target.name.text == except { return .noop("this member is being replaced") }
        let policy = facts.cluster.backup.snapshotFrom
        let own: EtcdStatus.Value
        if policy == .one, !withoutQuorum {
            let health = await EtcdHealth.read(facts)
            guard let source = health.bestSource else {
                return .blocked(OperatorMessage(.refused, "no healthy etcd member to take the snapshot from"))
            }
            guard source == target.name else {
                return .noop("one snapshot is enough by policy; it is taken on \(source)")
            }
        }
        own = try await facts.read(EtcdStatus(pki: facts.cluster.paths.pki), on: target.name)
        if let problem = own.problem {
            return .blocked(OperatorMessage(.refused, "its etcd cannot be asked: \(problem)"))
        }
        if let error = own.errors.first, !withoutQuorum || own.leader != 0 {
            return .blocked(OperatorMessage(.refused, "its etcd is not healthy: \(error)"))
        }
        return .change([
            PlannedChange(
                "snapshot of member \(own.name), about \(byteCount(Int64(clamping: own.databaseBytes))), revision "
                    + "\(own.revision) or later",
                commands: ["etcdctl snapshot save (into a pipe: nothing is stored on the host)"]
            )
        ])
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let staged = try await context.stagedBackup()
        let name = BackupFileName.snapshot(of: context.target.name)
        try staged.remove(name)
        do { return try await take(name, into: staged, context) } catch {
            try? staged.remove(name)
            throw error
        }
    }

    private func take(_ name: BackupFileName, into staged: StagedBackup, _ context: StepContext) async throws -> Output
    {
        let workspace = try context.service(BackupWorkspace.self)
        let atStart = await context.factsAtStart()
        let began = context.time.uptime
        let before = try await workspace.inTurn {
            // The snapshot is checked against this status, so one that has waited for other members is read again.
            let facts = context.time.uptime - began < .seconds(1) ? atStart : nil
            return try await Self.fetch(name, into: staged, workspace.tools, context, knowing: facts)
        }
        context.progress("verifying")
        let facts = try staged.check(snapshot: name, with: workspace.checker, minimumRevision: before.revision)
        let policy = context.target.cluster.backup
        let encryption = try await AgeEncryption.required(by: policy, tools: workspace.tools, time: context.time)
        if encryption != nil { context.progress("encrypting") }
        let sealed = try await staged.seal(name, with: encryption, time: context.time)
        return Output(member: before.name, file: sealed, facts: facts, revisionBefore: before.revision)
    }

    /// Downloads and decompresses the member's snapshot, and returns the member's status from just before.
    static func fetch(
        _ name: BackupFileName,
        into staged: StagedBackup,
        _ tools: ToolPath,
        _ context: StepContext,
        knowing facts: (any FactReader)? = nil
    ) async throws -> EtcdStatus.Value {
        let pki = context.target.cluster.paths.pki
        let before = try await (facts ?? context.freshFacts()).read(EtcdStatus(pki: pki), on: context.target.name)
        if let problem = before.problem { throw OperatorMessage(.stepFailed, "its etcd cannot be asked: \(problem)") }
        context.progress("fetching \(byteCount(Int64(clamping: before.databaseBytes)))")
        let compressions = tools.compressions.map(\.rawValue).joined(separator: " ")
        let command = RemoteCommand(Script.saveEtcdSnapshot, [pki, context.run.text, compressions])
        try await staged.receive(name, with: tools, time: context.time) { file in
            try await download(command.using(.etcd(pki: pki)), to: file, context)
        }
        return before
    }

    private static func download(_ command: RemoteCommand, to file: StagedFile, _ context: StepContext) async throws {
        let sink = StagedFileSink(file: file)
        let sent: CommandResult
        do { sent = try await context.connection.download(command, to: sink, limits: .transfer) } catch {
            throw sink.cause(of: error)
        }
        guard sent.succeeded else {
            throw OperatorMessage(
                .stepFailed,
                "snapshot save failed: \(sent.errorOutput.lastLine)",
                state: "No part of the snapshot is on the host"
            )
        }
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "a snapshot is simply taken again")
    }
}
