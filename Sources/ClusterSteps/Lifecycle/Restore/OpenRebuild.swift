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
        ["pods that were created after the backup: their kubelets stop them, and start the backup's"]
    }

    @Parameter("the backup's id") var backup: String
    @Parameter("the cluster's id, to confirm the rebuild") var confirm = ""
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("old masters at other addresses that are known to be off") var poweredOff: [String] = []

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
            }
    }

    private func changes(_ facts: any FactReader, _ target: StepTarget) throws -> ChangesSinceBackup {
        try ChangesSinceBackup(backup, identity: identity, for: .rebuilt, facts, target)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let plane = try await requireFit(facts, target)
        let outlook = try facts.view((any RestoreOutlook).self)
        let manifest = plane.manifest
        var lines = [
            "- taken \(manifest.started), \(outlook.age(of: manifest.started).brief) ago: all that was written since is lost"
        ]
        if let why = try outlook.unreadable(manifest.id) {
            lines.append("- the backup failed level 4, with its own keys: \(why)")
        }
        lines += plane.successions.map {
            "  \($0.node) (\($0.host.clusterAddress)) \($0.takesItsPlace ? "takes the place" : "gets the settings") of \($0.old.node) (\($0.old.address))"
        }
        lines.append("  the workers keep using \(plane.endpoint)")
        let changes = try changes(facts, target)
        lines.append(try await changes.revisions(by: nil).start(with: try await outlook.etcdVersion(for: manifest)))
        lines += try await changes.review()
        return .change([PlannedChange("restore backup \(backup) in a scratch etcd first", diff: lines)])
    }

    private func requireFit(_ facts: any FactReader, _ target: StepTarget) async throws -> LostControlPlane {
        let plane = try await LostControlPlane(backup: backup, identity: identity, facts, target)
        if let left = facts.cluster.hosts(in: .master).first(where: { target.without.contains($0.name) }) {
            throw OperatorMessage.refusal(
                "\(left.name) is left out, and may still serve",
                next: "remove it from the inventory, and name it in --powered-off"
            )
        }
        try await requireEmptyMasters(plane, facts)
        try await requireSilence(plane, facts, target)
        try await requireTrust(in: plane.manifest, facts, target)
        for succession in plane.successions { try requireEncryptionKeys(of: succession.old) }
        try await requireEndpoint(of: plane, facts, target)
        let outlook = try facts.view((any RestoreOutlook).self)
        do {
            try await outlook.requireRestorable(
                plane.manifest.id,
                members: plane.successions.count,
                identity: identity.isEmpty ? nil : identity
            )
            try await outlook.requireEtcd(for: plane.manifest)
        } catch let error as BackupError {
            throw error.message
        }
        return plane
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
                    "while a master is left, use etcd-restore and master-replace (Docs/Recovery.md); otherwise reinstall it"
            )
        }
    }

    private func requireSilence(_ plane: LostControlPlane, _ facts: any FactReader, _ target: StepTarget) async throws {
        let cluster = facts.cluster
        let elsewhere = plane.elsewhere + (await laterMasters(plane, facts, target))
        if let unknown = poweredOff.first(where: { name in !elsewhere.contains { $0.node == name } }) {
            throw OperatorMessage(
                .usage,
                at: "--powered-off \(unknown)",
                "the backup has no such master at an address that the inventory lacks",
                state: "Nothing was changed"
            )
        }
        // The new masters may not have a tool for this check yet.
        let witnesses = target.present(
            cluster.hosts(in: .loadBalancer) + cluster.hosts(in: .master) + cluster.hosts(in: .worker).prefix(2)
        )
        for old in elsewhere {
            guard poweredOff.contains(old.node) else {
                throw OperatorMessage.refusal(
                    "the old master \(old.node) (\(old.address)) may still be running, and serve the workers",
                    next:
                        "switch it off for good, then add --powered-off \(elsewhere.map(\.node).joined(separator: ","))"
                )
            }
            let found = await RemoteAnswer(from: old.address, in: cluster).asked(by: witnesses, facts)
            if let hearing = found.hearing {
                throw OperatorMessage.refusal(
                    "\(old.node) is not powered off: \(hearing.name) gets an answer from \(old.address)"
                )
            }
            guard found.wasAsked else {
                throw OperatorMessage.refusal(
                    "no host can tell whether \(old.node) is powered off",
                    next: "install curl on a master"
                )
            }
        }
        let endpoint = await RemoteAnswer(behind: plane.endpoint).asked(by: witnesses, facts)
        guard endpoint.wasAsked else {
            throw OperatorMessage.refusal(
                "no host can tell whether \(plane.endpoint) answers",
                next: "install curl on a master"
            )
        }
        if let hearing = endpoint.hearing {
            throw OperatorMessage.refusal(
                "an API server answers \(hearing.name) at \(plane.endpoint)",
                next: "find that master, and put it into the inventory: rollbook health"
            )
        }
    }

    /// The masters that joined after the backup, which HAProxy lists beside the masters in the backup.
    private func laterMasters(
        _ plane: LostControlPlane,
        _ facts: any FactReader,
        _ target: StepTarget
    ) async -> [(node: String, address: String)] {
        let known = Set(plane.members.map(\.address) + plane.successions.map(\.host.clusterAddress))
        var later: [String: String] = [:]
        for balancer in target.present(facts.cluster.hosts(in: .loadBalancer)) {
            guard
                case .seen(let state) = await UnboundFacts(facts).look(
                    at: HAProxyServers(facts.cluster.paths),
                    on: balancer.name
                )
            else { continue }
            let servers = state.servers.filter { $0.port == facts.cluster.apiPort && IPAddress($0.address) != nil }
            let pools = Set(servers.filter { known.contains($0.address) }.map(\.backend))
            for server in servers where pools.contains(server.backend) && !known.contains(server.address) {
                later[server.address] = server.name
            }
        }
        return later.sorted { $0.key < $1.key }.map { ($0.value, $0.key) }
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
        for worker in target.present(facts.cluster.hosts(in: .worker)) {
            let look = await facts.look(at: KubeletServer(facts.cluster.paths), on: worker.name)
            guard case .seen(let server) = look else { continue }
            let address = server.hostOfURL
            addresses.append(address)
            guard !plane.elsewhere.isEmpty, address.isLocalHost else {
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
        guard confirm == context.cluster.id.text else {
            throw OperatorMessage.refusal(
                "a rebuild loses all that was written since the backup, and the cluster's name was not typed",
                next: "add --confirm \(context.cluster.id)"
            )
        }
        let facts = await context.freshFacts(readingAhead: self.facts(on: context.target))
        let plane = try await requireFit(facts, context.target)
        let changes = try changes(facts, context.target)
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
