import BackupStore
import ClusterModel
import RunEngine

/// `upgrade.rehearse`: starts the next version's API server on this run's backup, isolated on the admin machine, and lists all objects.
///
/// A failed check blocks the upgrade only if it passes on the current version. Other failures come from the backup or the isolation.
struct RehearseUpgrade: RepeatableStep {
    static let kind = "upgrade.rehearse"
    static let summary = "Start the API server of a version on this run's backup, in isolation (level 4)"
    static let stepClass = StepClass.idempotent
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter("true: fail if this machine cannot rehearse; false: only add a note") var required = false
    @Parameter("false: there is no rehearsal, and the gates of its stage are still checked") var enabled = true

    /// Why the rehearsal could not run, which is not a finding against the version.
    private struct NotRehearsed: Error {
        let why: String
        var next: String?
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard enabled else { return .noop("no rehearsal was asked for") }
        guard try await firstMasterBehind(target, UnboundFacts(facts)) != nil else {
            return .noop("no API server is older than \(version)")
        }
        return .change([
            PlannedChange("start kube-apiserver \(version) on the backup, in isolation, and list all objects")
        ])
    }

    private func firstMasterBehind(
        _ target: StepTarget,
        _ facts: any FactReader
    ) async throws -> (Host, NodeSettings.Value)? {
        for master in target.present(facts.cluster.hosts(in: .master)) {
            let live = try await facts.read(NodeSettings(facts.cluster.paths), on: master.name)
            let running = live[.apiServer].flatMap { KubernetesVersion($0.imageTag) }
            if running.map({ $0 < version }) ?? true { return (master, live) }
        }
        return nil
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let lack: NotRehearsed
        do { return try await rehearse(context) } catch let problem as NotRehearsed {
            lack = problem
        } catch let problem as BackupError {
            try Task.checkCancellation()
            lack = NotRehearsed(why: problem.message.event, next: problem.message.next)
        }
        let text = "\(version) was not rehearsed: \(lack.why)"
        guard !required else { throw OperatorMessage(.stepFailed, text, next: lack.next) }
        return StepNote(text)
    }

    private func rehearse(_ context: StepContext) async throws -> StepNote {
        let facts = context.freshFacts()
        guard let (master, live) = try await firstMasterBehind(context.target, facts) else { return StepNote() }
        let workspace = try context.service(BackupWorkspace.self)
        let (store, id) = (workspace.store, try context.backupID)
        let identity = context.cluster.backup.verification?.identity
        let access = SnapshotAccess(
            identity: identity,
            tools: workspace.tools,
            deadline: .seconds(1800),
            time: context.time
        )
        let configuration = try await ConfigMapText.kubeadm(try await KubernetesAPI.chosen(facts)).read(facts)
        try await keepProgram(from: master, live, facts, context)

        var flags = live[.apiServer]?.flags ?? [:]
        if case .seen(let written)? = await facts.manifests(of: version, for: live, on: master, configuration) {
            flags = written[.apiServer]?.flags ?? flags
        }
        let archived = try await ArchivedAPIServer.all(in: id, of: store, access)[0]
        func test(_ server: ArchivedAPIServer) async throws -> ReadTest {
            context.progress("kube-apiserver \(server.version) reads the backup")
            return try await ReadTest.of(id, by: server, in: store, access)
        }

        let new = try await test(archived.with(flags, version: version))
        let passed = (["rehearsed: \(new.summary)"] + new.unchecked.map { "not checked: \($0)" }).joined(
            separator: "; "
        )
        if new.findings.isEmpty, new.resources > 0 { return StepNote(passed) }
        let present = live[.apiServer].flatMap { KubernetesVersion($0.imageTag) } ?? archived.version
        let old = try await test(archived.with(live[.apiServer]?.flags ?? [:], version: present))
        guard old.resources > 0 else {
            let why = (old.findings + old.unchecked).listed
            throw NotRehearsed(why: "the current API server does not run in isolation either: \(why)")
        }
        // The text after the colon is the server's own wording, which may change with its version.
        let known = old.findings.map { $0.prefix { $0 != ":" } }
        let regressions =
            new.findings.filter { !known.contains($0.prefix { $0 != ":" }) } + (new.resources == 0 ? new.unchecked : [])
        guard regressions.isEmpty else {
            throw OperatorMessage(
                .refused,
                "the rehearsal of \(version) failed: \(regressions.joined(separator: "; "))",
                state: "Nothing in the cluster was changed",
                next: "remove the cause, and run it again"
            ).continued(by: .abandon)
        }
        return StepNote("\(passed); as with \(present): \(new.findings.listed)")
    }

    /// Extracts the new API server from the image that `upgrade.fetch` has pulled.
    private func keepProgram(
        from master: Host,
        _ live: NodeSettings.Value,
        _ facts: any FactReader,
        _ context: StepContext
    ) async throws {
        do {
            let offer = ProgramOffer(
                kit: .apiServer,
                version: version,
                architecture: try await facts.read(OperatingSystem(), on: master.name).machine,
                host: master,
                image: "\(live[.apiServer]?.fields["image"] ?? ""):\(version.tag)"
            )
            _ = try await offer.keep(context)
        } catch let problem as OperatorMessage {
            throw NotRehearsed(why: "its API server cannot be copied from \(master.name): \(problem.event)")
        }
    }
}
