import BackupStore
import ClusterModel
import RunEngine

/// `rebuild.open`: checks that a backup has everything that a control plane needs, and that nothing of the old one still runs.
///
/// The workers would trust both of two control planes with the same CA behind the same endpoint.
struct OpenRebuild: ConsequentialStep {
    static let kind = "rebuild.open"
    static let summary = "Verify that a backup can rebuild the control plane, and that no old master serves"
    static let stepClass = StepClass.read
    var losses: [String] {
        restoreEtcd == false
            ? [] : ["pods that were created after the backup: their kubelets stop them, and start the backup's"]
    }

    @Parameter("the backup's id") var backup: String
    @Parameter("the cluster's id, to confirm the rebuild") var confirm = ""
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("old masters at other addresses, and absent etcd hosts, that are known to be off") var poweredOff:
        [String] = []
    @Parameter("false: an external etcd keeps its data; it must be set for an external etcd") var restoreEtcd: Bool?

    func facts(on target: StepTarget) -> [FactRequest] {
        target.present(target.cluster.hosts(in: .master)).map {
            FactRequest(ClusterLeftovers(target.cluster.paths), on: $0.name)
        }
            + target.present(target.cluster.hosts(in: .worker)).flatMap {
                [
                    FactRequest(CertificateAuthority(pki: target.cluster.paths.pki), on: $0.name),
                    FactRequest(KubeletServer(target.cluster.paths), on: $0.name),
                    FactRequest(KubernetesPackages(), on: $0.name),
                ]
            } + EtcdOutsideOfMasters.facts(on: target)
    }

    private func changes(_ facts: any FactReader, _ target: StepTarget) throws -> ChangesSinceBackup {
        try ChangesSinceBackup(backup, identity: identity, for: .rebuilt, facts, target)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let (plane, ofEtcd) = try await requireFit(facts, target)
        let outlook = try facts.view((any RestoreOutlook).self)
        let manifest = plane.manifest
        let taken = "taken \(manifest.started), \(outlook.age(of: manifest.started).brief) ago"
        var lines = [keepsEtcd ? "  \(taken)" : "- \(taken): all that was written since is lost"] + ofEtcd
        if let why = try outlook.unreadable(manifest.id) {
            lines.append("- the backup failed level 4, with its own keys: \(why)")
        }
        lines += try BackupUse.rebuild.linesAboutNewer(than: manifest, outlook, in: facts.cluster)
        lines += plane.successions.map {
            "  \($0.node) (\($0.host.clusterAddress)) \($0.takesItsPlace ? "takes the place" : "gets the settings") of \($0.old.node) (\($0.old.address))"
        }
        lines.append("  the workers keep using \(plane.endpoint)")
        let changes = try changes(facts, target)
        if keepsEtcd {
            return .change([PlannedChange("take the masters' files from backup \(backup)", diff: lines)])
        }
        lines.append(try await changes.revisions(by: nil).start(with: try await outlook.etcdVersion(for: manifest)))
        lines += try await changes.review()
        return .change([PlannedChange("restore backup \(backup) in a scratch etcd first", diff: lines)])
    }

    private var keepsEtcd: Bool { restoreEtcd == false }

    /// Returns the plan's lines about an external etcd, and its members that a restore leaves out.
    private func requireRightChoice(
        for plane: LostControlPlane,
        _ facts: any FactReader,
        _ target: StepTarget
    ) async throws -> (lines: [String], leftOut: [(node: String, address: String)]) {
        guard plane.placeOfEtcd == .otherHosts else {
            guard keepsEtcd else { return ([], []) }
            throw OperatorMessage.refusal(
                "etcd ran on the masters, and is lost with them",
                next: "leave out --no-restore-etcd"
            )
        }
        // Copies of the released runbook have no stage that stops an external etcd.
        guard restoreEtcd != nil else {
            throw OperatorMessage.refusal(
                "etcd is external, and this runbook does not say whether to restore it",
                next: "use the built-in control-plane-rebuild"
            )
        }
        let etcd = try await EtcdOutsideOfMasters(try changes(facts, target), identity: identity)
        return keepsEtcd
            ? (try await etcd.requireToKeep(), []) : (try await etcd.requireToRestore(), try await etcd.leftOut())
    }

    private func requireFit(
        _ facts: any FactReader,
        _ target: StepTarget
    ) async throws -> (plane: LostControlPlane, linesOfEtcd: [String]) {
        let plane = try await LostControlPlane(backup: backup, identity: identity, facts, target)
        if let left = facts.cluster.hosts(in: .master).first(where: { target.without.contains($0.name) }) {
            throw OperatorMessage.refusal(
                "\(left.name) is left out, and may still serve",
                next: "remove it from the inventory, and name it in --powered-off"
            )
        }
        try await requireEmptyMasters(plane, facts)
        let etcd = try await requireRightChoice(for: plane, facts, target)
        try await requireSilence(plane, members: etcd.leftOut, facts, target)
        try await requireTrust(in: plane.manifest, facts, target)
        for succession in plane.successions { try requireEncryptionKeys(of: succession.old) }
        try await requireEndpoint(of: plane, facts, target)
        guard !keepsEtcd else { return (plane, etcd.lines) }
        let outlook = try facts.view((any RestoreOutlook).self)
        do {
            try await outlook.requireRestorable(
                plane.manifest.id,
                members: target.present(facts.cluster.etcdHosts).count,
                identity: identity.isEmpty ? nil : identity
            )
            try await outlook.requireEtcd(for: plane.manifest)
        } catch let error as BackupError {
            throw error.message
        }
        return (plane, etcd.lines)
    }

    private func requireEmptyMasters(_ plane: LostControlPlane, _ facts: any FactReader) async throws {
        for host in plane.successions.map(\.host) {
            // Otherwise, the host that was found empty might not be the host that has the old master's address.
            if case .seen(let own) = await UnboundFacts(facts).look(
                at: HostAddresses(facts.cluster.paths),
                on: host.name
            ), own.isKnown,
                !own.addresses.contains(where: {
                    IPAddress.areSame(String($0.prefix.prefix { $0 != "/" }), host.clusterAddress)
                })
            {
                throw OperatorMessage.refusal(
                    "\(host.name) does not have the address \(host.clusterAddress)",
                    next: "set its clusterAddress in the inventory"
                )
            }
            let files = try await facts.leftovers(on: host.name).files
            guard !files.isEmpty else { continue }
            throw OperatorMessage.refusal(
                "\(host.name) is not an empty host: it has \(files.prefix(3).listed)",
                next:
                    keepsEtcd
                    ? "resume the rebuild that wrote them; while a master works, use master-replace; otherwise reinstall it"
                    : "while a master is left, use etcd-restore and master-replace (Docs/Recovery.md); otherwise reinstall it"
            )
        }
    }

    /// A worker with another CA would never reach the new API servers, and its pods would be rescheduled while they still run.
    private func requireTrust(in manifest: Manifest, _ facts: any FactReader, _ target: StepTarget) async throws {
        guard let saved = manifest.identity.caFingerprint else { return }
        var strangers: [String] = []
        for worker in target.present(facts.cluster.hosts(in: .worker)) {
            let look = await facts.look(at: CertificateAuthority(pki: facts.cluster.paths.pki), on: worker.name)
            guard case .seen(let authority) = look, let own = authority.fingerprint, own != saved else { continue }
            strangers.append(worker.name.text)
        }
        guard !strangers.isEmpty else { return }
        throw OperatorMessage(
            .security,
            at: backup,
            "its CA (SHA-256 \(saved.prefix(16))…) is not the CA of \(strangers.listed)",
            state: "Nothing was changed",
            next: "choose a backup from after the last ca-rotate; "
                + "or switch those workers off, leave them out with --without, and install and join them again afterwards"
        )
    }

    /// Refuses new addresses for the masters if a worker would not look for the API there.
    private func requireEndpoint(of plane: LostControlPlane, _ facts: any FactReader, _ target: StepTarget) async throws
    {
        var addresses = [plane.endpoint.hostOfURL]
        // With fewer masters at their old addresses, such a proxy only has dead entries.
        let hasNewAddress = plane.successions.contains { succession in
            !plane.members.contains { $0.address == succession.host.clusterAddress }
        }
        for worker in target.present(facts.cluster.hosts(in: .worker)) {
            let look = await facts.look(at: KubeletServer(facts.cluster.paths), on: worker.name)
            guard case .seen(let server) = look else { continue }
            let address = server.hostOfURL
            addresses.append(address)
            guard hasNewAddress, !plane.elsewhere.isEmpty, address.isLocalHost else {
                continue
            }
            throw OperatorMessage.refusal(
                "\(worker.name) reaches the API through a proxy of its own (\(server)), which lists the old masters' addresses",
                next: "give the new masters the old addresses: \(plane.elsewhere.map(\.address).listed)"
            )
        }
        guard let vacant = plane.elsewhere.first(where: { addresses.contains($0.address) }) else { return }
        throw OperatorMessage.refusal(
            "the workers look for the API at \(vacant.address), which was a lost master's own address",
            next: "give one of the new masters that address"
        )
    }

    private func requireEncryptionKeys(of old: LostControlPlane.Master) throws {
        let needed = (old.apiServer.flags["encryption-provider-config"] ?? []).map {
            old.apiServer.hostPath(of: $0) ?? $0
        }
        guard let lacking = needed.first(where: { old.files.text(of: $0) == nil }) else { return }
        throw OperatorMessage(
            .refused,
            at: backup,
            "it lacks \(lacking) of \(old.host)",
            state: "Nothing was changed",
            next: "choose another: rollbook backups list"
        )
    }

    func perform(_ context: StepContext) async throws -> OpenRestore.Output {
        try context.cluster.requireConfirmed(
            by: confirm,
            loss:
                "a rebuild loses all \(keepsEtcd ? "changes to the masters' files" : "that was written") since the backup",
            next: "repeat the command with --confirm \(context.cluster.id)"
        )
        let facts = await context.freshFacts(readingAhead: self.facts(on: context.target))
        let plane = try await requireFit(facts, context.target).plane
        let changes = try changes(facts, context.target)
        if keepsEtcd {
            let saved = plane.manifest.bestSnapshot?.facts
            return OpenRestore.Output(
                backup: plane.manifest.id.text,
                revision: saved?.revision ?? 0,
                keys: saved?.liveKeys ?? 0,
                leastKeys: nil,
                etcd: plane.manifest.etcd.version
            )
        }
        _ = try await changes.review()
        let revisions = try await changes.revisions(by: nil)
        return try await OpenRestore.prove(
            plane.manifest,
            identity: identity.isEmpty ? nil : identity,
            after: revisions,
            context
        )
    }

    func probe(_ context: StepContext) async throws -> Probe<OpenRestore.Output> {
        .notDone(detail: "a backup is simply verified again")
    }
}
