package import ClusterModel

/// How a backup is to be verified.
package struct VerificationRequest: Sendable {
    /// 0 to 3 (Format.md §5).
    package var level: Int
    /// Path of an age identity (private key) file, for levels 2 and 3 of encrypted backups.
    package var identity: String?
    package var checker: any SnapshotChecking
    package var tools: ToolPath
    /// Whether to prefer an etcd from `tools` to the cluster's own.
    package var prefersInstalledEtcd = false
    /// False stops at level 1 for the snapshots that a restore does not use.
    package var opensEverySnapshot = true
    /// A new id: names the scratch folder under `.staging`, which is removed afterwards.
    package var scratch: BackupID
    /// The timeout for each command, and for the start of etcd.
    package var deadline: Duration
    package var time: any TimeSource

    package init(
        level: Int,
        identity: String? = nil,
        checker: any SnapshotChecking,
        tools: ToolPath = .standard,
        scratch: BackupID,
        deadline: Duration = .seconds(600),
        time: any TimeSource
    ) {
        self.level = level
        self.identity = identity
        self.checker = checker
        self.tools = tools
        self.scratch = scratch
        self.deadline = deadline
        self.time = time
    }
}

/// What a verification found.
package struct VerificationReport: Sendable, Hashable {
    package let id: BackupID
    /// The highest level that the backup passed; nil if it failed level 0.
    package let reached: Int?
    package let findings: [Finding]
    /// Why a level was not tried, or what was done beyond it.
    package let notes: [String]
    package let restore: RestoreFacts?
    /// What the backup holds besides etcd's data; empty below level 3.
    package var recovery: [RecoveryPart] = []

    /// The error for exit code 9, or nil when there are no findings.
    package var error: BackupError? { findings.isEmpty ? nil : .integrity(id.text, findings) }
}

extension BackupStore {
    /// Verifies a published backup and changes nothing in it; findings are returned, the caller decides on `markBad`.
    ///
    /// Problems that are not the backup's fault throw: `storage`, `unsafePath`, `toolMissing`, `deadline`, `notFound`.
    package func verify(_ id: BackupID, _ request: VerificationRequest) async throws(BackupError) -> VerificationReport
    {
        let directory = try published(id)
        let reader = SetReader(directory, id: id, cluster: cluster)
        func report(
            _ reached: Int?,
            _ findings: [Finding] = [],
            _ notes: [String] = [],
            _ restore: RestoreFacts? = nil,
            _ recovery: [RecoveryPart] = []
        ) -> VerificationReport {
            VerificationReport(
                id: id,
                reached: reached,
                findings: findings,
                notes: notes,
                restore: restore,
                recovery: recovery
            )
        }
        let contents: (manifest: Manifest, digest: FileDigest)
        do throws(BackupError) {
            contents = try reader.manifest()
        } catch .integrity(_, let findings) {
            return report(nil, findings)
        }
        let manifest = contents.manifest
        let low = try reader.findings(manifest, contents.digest, level: min(request.level, 1))
        guard low.isEmpty else { return report(low.contains { $0.level == 0 } ? nil : 0, low) }
        guard request.level >= 2 else { return report(request.level) }
        if request.identity == nil, manifest.files.contains(where: { $0.encryption == .age }) {
            return report(1, [], ["the backup is encrypted and no key was given: levels 2 and 3 were not tried"])
        }
        let scratch = try beginStaging(request.scratch)
        do throws(BackupError) {
            let content = ContentVerification(set: directory, scratch: scratch.directory, request: request)
            let snapshots = try await verifySnapshots(of: manifest, request)
            let findings =
                snapshots.flatMap(\.findings).sorted { $0.path < $1.path } + (try await content.findings(manifest))
            guard findings.isEmpty else {
                try scratch.discard()
                return report(1, findings)
            }
            guard request.level >= 3, let best = manifest.bestSnapshot, let (snapshot, found) = snapshots.last?.best
            else {
                try scratch.discard()
                return report(2, [], request.level >= 3 ? ["the backup has no snapshot to restore"] : [])
            }
            var facts = best.facts
            defer { withExtendedLifetime(snapshot) {} }
            // The manifests of earlier releases lack this number.
            facts.leasedKeys = found.leasedKeys
            try requireSpace(toTest: best.file)
            let test = RestoreTest(etcd: etcd(for: manifest, .reading, request), deadline: request.deadline)
            let outcome = try await test.run(snapshot: snapshot.descriptor, expecting: facts, in: scratch.directory)
            let recovery = try await content.recovery(
                manifest,
                hasConfiguration: outcome.facts?.hasKubeadmConfig == true
            )
            try scratch.discard()
            let findings3 = outcome.findings.map { Finding(level: 3, path: best.file.path, what: $0) }
            return report(findings3.isEmpty ? 3 : 2, findings3, [], outcome.facts, recovery)
        } catch {
            try? scratch.discard()
            throw error
        }
    }

    func etcd(for manifest: Manifest, _ purpose: EtcdChoice.Purpose, _ request: VerificationRequest) -> EtcdChoice {
        EtcdChoice(
            shelf: programs,
            manifest: manifest,
            purpose: purpose,
            tools: request.tools,
            prefersInstalled: request.prefersInstalledEtcd,
            time: request.time
        )
    }

    /// Checks the space first, because etcd reports a full disk like a bad snapshot, and a good backup would be marked as bad.
    private func requireSpace(toTest snapshot: StoredFile) throws(BackupError) {
        let needed = 2 * snapshot.plain.bytes + 192 << 20
        let free = try folder.freeBytes()
        guard free >= needed else { throw .noSpace(path: folder.path, needed: needed, free: free) }
    }
}

extension Manifest {
    /// Refuses a backup that belongs to a different cluster than the target (fault K06).
    ///
    /// Cluster id, CA fingerprint and the UID of `kube-system` are compared as far as both sides know them.
    package func requireIdentity(of target: ClusterID, _ wanted: ClusterIdentity) throws(BackupError) {
        func refuse(_ why: String) -> BackupError {
            .wrongCluster(backup: id.text, of: cluster.text, target: target.text, why: why)
        }
        guard cluster == target else { throw refuse("by its cluster id") }
        if let theirs = identity.caFingerprint, let ours = wanted.caFingerprint, theirs != ours {
            throw refuse("its CA has SHA-256 \(theirs.prefix(16))…, the target's \(ours.prefix(16))…")
        }
        if let theirs = identity.kubeSystemUID, let ours = wanted.kubeSystemUID, theirs != ours {
            throw refuse("its kube-system has UID \(theirs), the target's \(ours)")
        }
    }
}
