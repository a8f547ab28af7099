package import BackupStore
package import ClusterModel

/// What a restore may know of a backup before anything is done; read-only.
package protocol RestoreOutlook: Sendable {
    /// The manifest of a set, and the highest level at which it was verified.
    ///
    /// - Throws: when there is no such set, or it cannot be relied on.
    func backup(_ id: String) throws -> (manifest: Manifest, level: Int)
    /// Why Kubernetes could not read the set at level 4; nil unless that was tried and failed.
    func unreadable(_ id: BackupID) throws -> String?
    func newestGood(where fits: (Manifest) -> Bool) throws -> Manifest?
    /// The highest revision of all sets; 0 without one.
    func highestRevision() throws -> Int64
    /// The controller's clock.
    var now: UTCMoment { get }
    /// Refuses when this machine cannot make the data of so many members: files, key, space.
    func requireRestorable(_ id: BackupID, members: Int, identity: String?) async throws
    /// Refuses unless an etcd for this set is at hand, and runs on this machine.
    func requireEtcd(for manifest: Manifest) async throws
    /// Refuses unless this machine can run programs that come from a host of that architecture.
    func requireRunnable(architecture: String) async throws
    /// The version of the etcd that would make the members' data.
    func etcdVersion(for manifest: Manifest) async throws -> ProgramVersion
    /// Why this machine could not restore the set for so many members; nil if it could.
    func obstacle(toRestoring manifest: Manifest, members: Int) async throws -> RestoreObstacle?
}

extension RestoreOutlook {
    func newestGood() throws -> Manifest? { try newestGood { _ in true } }

    /// The age of something that began then.
    func age(of moment: UTCMoment) -> Duration { .seconds(max(0, now.seconds - moment.seconds)) }
}

/// What a restore does with a backup on the controller.
package protocol RestoreSource: Sendable {
    /// Restores the set in a scratch etcd: level 3.
    func prove(_ id: BackupID, identity: String?, _ time: any TimeSource) async throws -> VerificationReport
    /// Lets API servers with these versions and keys read the set.
    ///
    /// If they are the set's own, that is level 4, and the result is noted beside the set.
    func read(
        _ id: BackupID,
        by servers: [ArchivedAPIServer],
        identity: String?,
        _ time: any TimeSource
    ) async throws -> (tests: [ReadTest], isLevel4: Bool)
    /// Makes the data directory of a member from the set's best snapshot.
    func memberData(
        of id: BackupID,
        as member: RestoredMember,
        identity: String?,
        _ time: any TimeSource
    ) async throws -> PackedMember
}

/// The controller's side of a restore: the store and the programs that make data directories.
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
        identity: String?,
        _ time: any TimeSource
    ) async throws -> VerificationReport {
        try await store.verify(id, request(level: 3, identity: identity, time))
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
        // A set of etcd-save-member has no API server of its own.
        let hasMasters = try store.manifest(of: id).manifest.archives.contains { $0.kind == .master }
        let own = hasMasters ? try await ArchivedAPIServer.all(in: id, of: store, access) : []
        let isLevel4 = Set(own.map(\.keys)) == Set(servers.map(\.keys)) && own.first?.version == servers.first?.version
        if isLevel4 { try tests.record(for: id, in: store, at: time.now) }
        return (tests, isLevel4)
    }

    package func memberData(
        of id: BackupID,
        as member: RestoredMember,
        identity: String?,
        _ time: any TimeSource
    ) async throws -> PackedMember {
        try await store.restoredData(of: id, as: member, request(level: 3, identity: identity, time))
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

/// What is inside the controller's backups, as plans and runs may see it.
package protocol BackupContents: Sendable {
    func objects(_ selection: ObjectSelection, in id: BackupID, identity: String?) async throws -> [ClusterObject]
    /// The small files of an archive, by their paths in it.
    func files(of archive: StoredArchive, in id: BackupID, identity: String?) async throws -> [String: [UInt8]]
    /// Of the snapshot that a restore would use; `root` is the folder of Kubernetes' keys in etcd.
    func snapshot(of id: BackupID, below root: String, identity: String?) async throws -> SnapshotSummary
}
