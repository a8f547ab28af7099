package import BackupStore
package import ClusterModel
package import RunEngine

/// The read-only view of backups that a restore uses before it changes anything.
package protocol RestoreOutlook: Sendable {
    /// The manifest of a backup, and the highest level at which the backup was verified.
    ///
    /// - Throws: if there is no such backup, or its manifest is unusable.
    func backup(_ id: String) throws -> (manifest: Manifest, level: Int)
    /// Why Kubernetes could not read the backup at level 4; nil unless that check ran and failed.
    func unreadable(_ id: BackupID) throws -> String?
    func newestGood(where fits: (Manifest) -> Bool) throws -> Manifest?
    /// The highest revision of all backups; 0 if there are none.
    func highestRevision() throws -> Int64
    /// The admin machine's clock.
    var now: UTCMoment { get }
    /// Refuses if this machine cannot create the data of this many members, because of the files, the key or the space.
    func requireRestorable(_ id: BackupID, members: Int, identity: String?) async throws
    /// Refuses unless an etcd for this backup is available and runs on this machine.
    func requireEtcd(for manifest: Manifest) async throws
    /// Whether these binaries are beside the backups.
    func has(_ programs: KeptPrograms) throws -> Bool
    /// Refuses unless this machine can run binaries that come from a host of that architecture.
    func requireRunnable(architecture: String) async throws
    /// The version of the etcd that would make the members' data.
    func etcdVersion(for manifest: Manifest) async throws -> ProgramVersion
    /// Why this machine could not restore the backup for this many members; nil if it could.
    func obstacle(toRestoring manifest: Manifest, members: Int) async throws -> RestoreObstacle?
}

extension RestoreOutlook {
    func newestGood() throws -> Manifest? { try newestGood { _ in true } }

    /// The time that has passed since `moment`.
    func age(of moment: UTCMoment) -> Duration { .seconds(max(0, now.seconds - moment.seconds)) }
}

/// What a restore does with a backup on the admin machine.
package protocol RestoreSource: Sendable {
    /// Restores the backup in a scratch etcd: level 3.
    ///
    /// Without `everySnapshot`, those that a restore does not use are only compared with their checksums.
    func prove(
        _ id: BackupID,
        everySnapshot: Bool,
        identity: String?,
        _ time: any TimeSource
    ) async throws -> VerificationReport
    /// Lets API servers with these versions and keys read the backup.
    ///
    /// If the versions and keys are the backup's own, this is level 4, and the result is stored beside the backup.
    func read(
        _ id: BackupID,
        by servers: [ArchivedAPIServer],
        identity: String?,
        _ time: any TimeSource
    ) async throws -> (tests: [ReadTest], isLevel4: Bool)
    /// Does the part of `memberData` in advance that is the same for all members.
    func prepareDatabase(
        of id: BackupID,
        for member: RestoredMember,
        identity: String?,
        _ time: any TimeSource
    ) async throws
    /// Makes the data directory of a member from the backup's best snapshot.
    func memberData(
        of id: BackupID,
        as member: RestoredMember,
        decompressors: [FileCompression],
        identity: String?,
        _ time: any TimeSource
    ) async throws -> PackedMember
    /// The tar.gz of kept binaries, whose SHA-256 is verified first.
    func archive(of programs: KeptPrograms) throws -> any ByteSource
}

/// The admin machine's side of a restore: the store, and the binaries that create data directories.
package struct RestoreWorkspace: RestoreSource {
    package let store: BackupStore
    package let tools: ToolPath
    package let checker: any SnapshotChecking
    /// A new id each time, for scratch folders.
    package let newID: @Sendable () -> BackupID

    package init(
        store: BackupStore,
        tools: ToolPath,
        checker: any SnapshotChecking,
        newID: @escaping @Sendable () -> BackupID
    ) {
        self.store = store
        self.tools = tools
        self.checker = checker
        self.newID = newID
    }

    package func prove(
        _ id: BackupID,
        everySnapshot: Bool,
        identity: String?,
        _ time: any TimeSource
    ) async throws -> VerificationReport {
        var request = request(level: 3, identity: identity, time)
        request.opensEverySnapshot = everySnapshot
        return try await store.verify(id, request)
    }

    package func read(
        _ id: BackupID,
        by servers: [ArchivedAPIServer],
        identity: String?,
        _ time: any TimeSource
    ) async throws -> (tests: [ReadTest], isLevel4: Bool) {
        let access = SnapshotAccess(request(level: 3, identity: identity, time))
        var tests: [ReadTest] = []
        for server in servers { tests.append(try await ReadTest.of(id, by: server, in: store, access)) }
        // A backup from etcd-save-member has no API server of its own.
        let hasMasters = try store.manifest(of: id).manifest.archives.contains { $0.kind == .master }
        let own = hasMasters ? try await ArchivedAPIServer.all(in: id, of: store, access) : []
        let isLevel4 = Set(own.map(\.keys)) == Set(servers.map(\.keys)) && own.first?.version == servers.first?.version
        if isLevel4 { try tests.record(for: id, in: store, at: time.now) }
        return (tests, isLevel4)
    }

    package func prepareDatabase(
        of id: BackupID,
        for member: RestoredMember,
        identity: String?,
        _ time: any TimeSource
    ) async throws {
        try await store.prepareDatabase(of: id, for: member, request(level: 3, identity: identity, time))
    }

    package func memberData(
        of id: BackupID,
        as member: RestoredMember,
        decompressors: [FileCompression],
        identity: String?,
        _ time: any TimeSource
    ) async throws -> PackedMember {
        try await store.restoredData(
            of: id,
            as: member,
            decompressors: decompressors,
            request(level: 3, identity: identity, time)
        )
    }

    package func archive(of programs: KeptPrograms) throws -> any ByteSource {
        CopySource(file: try store.programs.open(programs))
    }

    private func request(level: Int, identity: String?, _ time: any TimeSource) -> VerificationRequest {
        VerificationRequest(
            level: level,
            identity: identity,
            checker: checker,
            tools: tools,
            scratch: newID(),
            deadline: .seconds(1800),
            time: time
        )
    }
}

extension BackupID {
    /// The id that a runbook's input names.
    static func input(_ text: String) throws(OperatorMessage) -> BackupID {
        if let id = BackupID(text) { return id }
        throw OperatorMessage(.usage, "'\(text)' is not a valid backup id", next: "rollbook backups list")
    }
}

/// The contents of the backups on the admin machine, as plans and runs may see them.
package protocol BackupContents: Sendable {
    func objects(_ selection: ObjectSelection, in id: BackupID, identity: String?) async throws -> [ClusterObject]
    /// The small files of an archive, by their paths in it.
    func files(of archive: StoredArchive, in id: BackupID, identity: String?) async throws -> [String: [UInt8]]
    /// A summary of the snapshot that a restore would use; `root` is the folder of Kubernetes' keys in etcd.
    func snapshot(of id: BackupID, below root: String, identity: String?) async throws -> SnapshotSummary
}
