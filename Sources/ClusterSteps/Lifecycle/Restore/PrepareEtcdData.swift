import BackupStore
import ClusterModel
import RunEngine

/// `etcd.prepare-data`: creates a member's data from a backup on the admin machine, and copies it to the host, beside the old data.
///
/// The step stops nothing, so that whatever can fail (tools, space, the connection) fails while the old cluster still runs. All
/// members get the same snapshot, the same member list and the same new token (from the run's id), and each gets its own name. The
/// step verifies the database's SHA-256 on the host, so `etcd.restore-data` only has to rename.
struct PrepareEtcdData: Step {
    static let kind = "etcd.prepare-data"
    static let summary = "Make a member's data from a backup, beside its old data"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable

    @Parameter("the backup's id") var backup: String
    @Parameter("age identity file on the admin machine, for an encrypted backup") var identity: String?
    @Parameter("true: send the data slowly, check it, and remove it again") var rehearsal = false

    /// A rehearsal leaves nothing behind, and must not keep a real restore from owning the hosts.
    var traits: StepTraits {
        rehearsal ? StepTraits(Self.stepClass, changesHost: false) : StepTraits(Self.stepClass, Self.reversal)
    }

    /// An input that was not given is an empty text.
    private var key: String? { identity.flatMap { $0.isEmpty ? nil : $0 } }

    /// Used instead of the run's id, so that each rehearsal removes what a killed rehearsal left.
    private static let rehearsalName = "rehearsal"

    struct Output: Codable, Sendable {
        /// The digest of `member/snap/db`.
        let database: FileDigest
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.present(target.cluster.etcdHosts).map {
            FactRequest(EtcdInstallation(paths: target.cluster.paths), on: $0.name)
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: target.name)
        guard found.form != .none, !found.dataDirectory.isEmpty, let best = manifest.bestSnapshot else {
            return .blocked(OperatorMessage(.refused, "the data directory of its etcd is unknown"))
        }
        let need = best.file.plain.bytes * 2 + 128 << 20
        let beside = found.dataDirectory + (found.isMountPoint ? "/" : "") + ".restore-"
        let makeRoom = "free space there; a rehearsal that was killed may have left \(beside)\(Self.rehearsalName)*"
        guard found.freeBytes > need else {
            return .blocked(
                OperatorMessage(
                    .storage,
                    "\(found.dataDirectory) has \(byteCount(found.freeBytes)) free, the restore needs \(byteCount(need))",
                    next: makeRoom
                )
            )
        }
        if rehearsal {
            try await Self.requireNoDiskPressure(
                after: best.file.plain.bytes + 128 << 20,
                next: makeRoom,
                facts,
                target
            )
        }
        let all = try await Self.initialCluster(facts, target)
        let name = rehearsal ? Self.rehearsalName : "RUN"
        let place = beside + name
        let log = found.walDirectory.isEmpty ? "" : ", its log in \(found.walDirectory).restore-\(name)"
        let end = rehearsal ? ", and remove it again" : ""
        return .change([
            PlannedChange(
                "make the data of \(found.name) from revision \(best.facts.revision), in \(place)\(log)\(end); etcd keeps running",
                commands: [
                    "etcdutl snapshot restore (on this machine) --name \(found.name) --initial-cluster \(all) "
                        + "--initial-cluster-token RUN --bump-revision N --mark-compacted",
                    "rm -r \(beside)\(Self.rehearsalName)*, if a rehearsal has left that",
                    "tar --extract into \(place)",
                    "zstd -d or gzip -d of the snapshot there, then dd of the blocks that the restore has changed",
                ]
            )
        ])
    }

    /// A kubelet evicts pods when less than 10 % of its disk is free, or less than 15 % of the disk that holds the images.
    private static func requireNoDiskPressure(
        after bytes: Int64,
        next: String,
        _ facts: any FactReader,
        _ target: StepTarget
    ) async throws {
        let folders = try await UnboundFacts(facts).read(DiskSpace(paths: facts.cluster.paths), on: target.name).folders
        guard let etcd = folders.first(where: { $0.purpose == .etcd }), target.host?.has(.master) == true else {
            return
        }
        let isShared = folders.contains { [.kubelet, .runtime].contains($0.purpose) && $0.device == etcd.device }
        guard isShared, (etcd.available - bytes) * 100 < etcd.total * 16 else { return }
        throw OperatorMessage(
            .storage,
            "with \(byteCount(bytes)) more in \(etcd.path), its kubelet might evict pods",
            next: next
        )
    }

    /// All etcd hosts that the operator has not left out, with their configured names and peer URLs.
    private static func initialCluster(_ facts: any FactReader, _ target: StepTarget) async throws -> String {
        var all: [(host: HostName, name: String, peer: String)] = []
        for host in target.present(facts.cluster.etcdHosts) {
            let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: host.name)
            guard !found.name.isEmpty, !found.peerURL.isEmpty else {
                throw OperatorMessage(
                    .refused,
                    at: host.name.text,
                    "the name or peer URL of its etcd member is unknown"
                )
            }
            if let other = all.first(where: { $0.name == found.name || $0.peer == found.peerURL }) {
                throw OperatorMessage(
                    .refused,
                    at: host.name.text,
                    "it is set up as \(found.name) at \(found.peerURL), and \(other.host) as \(other.name) at \(other.peer): "
                        + "one cluster cannot have both",
                    next: "compare --name and --initial-advertise-peer-urls of both"
                )
            }
            all.append((host.name, found.name, found.peerURL))
        }
        return all.map { "\($0.name)=\($0.peer)" }.joined(separator: ",")
    }

    static func member(on host: HostName, firstRevision: Int64?, _ context: StepContext) async throws -> RestoredMember
    {
        let own = try await context.facts.read(EtcdInstallation(paths: context.cluster.paths), on: host)
        return RestoredMember(
            name: own.name,
            peerURL: own.peerURL,
            initialCluster: try await initialCluster(context.facts, context.target),
            token: "rollbook-\(context.run)",
            firstRevision: firstRevision
        )
    }

    func perform(_ context: StepContext) async throws -> Output {
        let source = try context.service((any RestoreSource).self)
        let firstRevision = try Self.firstRevision(context)
        context.progress("making its data")
        let packed = try await source.memberData(
            of: try BackupID.input(backup),
            as: try await Self.member(on: context.target.name, firstRevision: firstRevision, context),
            decompressors: await Self.decompressors(context),
            identity: key,
            context.time
        )
        defer { try? packed.discard() }
        do {
            try await send(packed, context)
            context.progress("checking")
            let noted = rehearsal ? "" : firstRevision.map(String.init) ?? ""
            try await run(Script.prepareEtcdDataCheck, with: [packed.database.sha256, noted], context)
            if rehearsal { try await run(Script.prepareEtcdDataUndo, context) }
        } catch {
            if (try? await run(Script.prepareEtcdDataUndo, context)) == nil {
                await context.reconnect()
                _ = try? await run(Script.prepareEtcdDataUndo, context)
            }
            throw error
        }
        return Output(database: packed.database)
    }

    /// A host that cannot be asked gets the whole database, which needs only tar and gzip.
    private static func decompressors(_ context: StepContext) async -> [FileCompression] {
        let all = FileCompression.allCases
        let look = await context.facts.look(at: MissingPrograms(among: all.map(\.rawValue)), on: context.target.name)
        guard case .seen(let missing) = look else { return [] }
        return all.filter { !missing.contains($0.rawValue) }
    }

    private func send(_ packed: PackedMember, _ context: StepContext) async throws {
        context.progress("sending \(byteCount(packed.packed.bytes + (packed.base?.bytes ?? 0)))")
        let pace = rehearsal ? "gently" : "fast"
        let archive = CommandInput.stream(PackedSource(reader: try packed.reader()))
        try await run(Script.prepareEtcdDataReceive, with: [pace], input: archive, limits: .transfer, context)
        guard let base = packed.base else { return }
        try await run(
            Script.prepareEtcdDataReceive,
            with: [pace, base.compression.rawValue, String(packed.database.bytes)],
            input: .stream(CopySource(file: base.file)),
            limits: .transfer,
            context
        )
    }

    /// All members must get the same first revision, so it comes from the journal, or else from the time in the run's id.
    private static func firstRevision(_ context: StepContext) throws -> Int64? {
        if let opened = try context.openedRestore { return opened.firstRevision }
        return RevisionsSinceBackup.revision(at: try BackupID(context.run).moment.seconds)
    }

    /// Runs a script whose arguments start with the run and the attempt.
    @discardableResult
    private func run(
        _ script: StaticString,
        with arguments: [String] = [],
        input: CommandInput = .none,
        limits: CommandLimits = CommandLimits(deadline: .seconds(900)),
        _ context: StepContext
    ) async throws -> String {
        let result = try await context.connection.run(
            RemoteCommand(
                script,
                [
                    context.target.cluster.paths.kubernetes, rehearsal ? Self.rehearsalName : context.run.text,
                    String(context.attempt),
                ] + arguments
            ),
            input: input,
            limits: limits
        )
        guard result.succeeded else {
            throw OperatorMessage(
                .storage,
                "its data could not be made on the host: \(result.errorOutput.lastLine)",
                state: "The old data is unchanged, and this step stopped nothing"
            )
        }
        return result.output.text
    }

    private struct PackedSource: ByteSource {
        let reader: PackedMember.Reader
        func read(upTo limit: Int) throws -> [UInt8] { try reader.read(upTo: limit) }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        guard !rehearsal else { return .notDone(detail: "a rehearsal is simply repeated") }
        let printed = try await run(Script.prepareEtcdDataProbe, context)
        let words = printed.split(whereSeparator: \.isWhitespace)
        guard words.count == 2, let bytes = Int64(words[0]),
            let digest = FileDigest(bytes: bytes, sha256: String(words[1]))
        else { return .notDone(detail: "its data was not complete; nothing of it is left") }
        return .done(output: Output(database: digest), detail: "its data is complete")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        try await run(Script.prepareEtcdDataUndo, context)
    }
}
