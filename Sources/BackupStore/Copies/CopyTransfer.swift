import ClusterModel

/// Sends or removes one copy, in an order that leaves a record of Rollbook's ownership after any interruption.
struct CopyTransfer: Sendable {
    enum Sending {
        case sent
        /// Nothing was written: the backup's folder there holds something else.
        case occupied(why: String)
    }

    let store: BackupStore
    let place: any CopyPlace
    let name: HostName
    let tools: ToolPath
    let time: any TimeSource
    let newID: @Sendable () -> BackupID

    /// The manifest is encrypted too, because it has hashes of small secret files and the output of configuration checks.
    private static let sealedManifest = Manifest.fileName + ".age"

    /// `seen` is the backup's folder at the place, if the place listed one.
    func send(_ id: BackupID, over seen: CopyFolder?, mayRemove: Bool) async throws(BackupError) -> Sending {
        let set = try store.published(id)
        let scratch = try store.beginStaging(newID())
        defer { try? scratch.discard() }
        let record = try await prepare(id, of: set, in: scratch.directory)
        let folder = path(of: id)

        let files = Set(try await place.files(in: folder))
        let present = CopyFolder(id: id, files: files, record: seen?.record, marker: seen?.marker)
        if let obstacle = present.obstacle(toSending: record) { return .occupied(why: obstacle) }

        try await write(record, as: CopyRecord.markerName, through: scratch.directory)
        for file in record.files {
            let source = file.path == Self.sealedManifest ? scratch.directory : set
            try await place.send(try source.copied(file.path), to: "\(folder)/\(file.path)")
        }
        try await verify(record)
        try await write(record, as: CopyRecord.fileName, through: scratch.directory)
        // Once the record exists, the marker is ignored. So the copy is good even at a place that forbids deletion.
        if mayRemove { try? await place.remove([CopyRecord.markerName], in: folder) }
        return .sent
    }

    /// Removes a complete or unfinished copy, file by file, and only the files that its record names.
    func remove(_ folder: CopyFolder) async throws(BackupError) {
        let path = path(of: folder.id)
        guard Set(try await place.files(in: path)) == folder.files else {
            throw .retentionRefused("its files have changed since they were listed", next: nil)
        }
        let data = folder.files.subtracting([CopyRecord.fileName, CopyRecord.markerName]).sorted()
        switch folder.kind {
        case .copy(let record):
            let scratch = try store.beginStaging(newID())
            defer { try? scratch.discard() }
            try await write(record, as: CopyRecord.markerName, through: scratch.directory)
            // Remove the record first, so that a partial copy never looks complete, and the marker last, so that the next run can finish.
            try await place.remove([CopyRecord.fileName] + data + [CopyRecord.markerName], in: path)
        case .unfinished:
            try await place.remove(data + [CopyRecord.markerName], in: path)
        case .shared, .unknown:
            throw .retentionRefused("Rollbook did not create all of its files", next: nil)
        }
    }

    private func path(of id: BackupID) -> String { "\(store.cluster)/\(id)" }

    /// Encrypts the manifest into `scratch`, and returns what the copy will consist of.
    private func prepare(
        _ id: BackupID,
        of set: Directory,
        in scratch: Directory
    ) async throws(BackupError) -> CopyRecord {
        let (manifest, _) = try SetReader(set, id: id, cluster: store.cluster).manifest()
        guard manifest.files.allSatisfy({ $0.encryption == .age }) else {
            throw .unpublishable(id.text, why: "it has an unencrypted file, so it stays on this machine")
        }
        try scratch.writeFile(Manifest.fileName, try set.contents(of: Manifest.fileName, limit: Manifest.sizeLimit))
        var policy = BackupPolicy()
        policy.encryption = .required
        policy.recipients = manifest.recipients
        try await AgeEncryption.required(by: policy, tools: tools, time: time)?
            .encrypt(Manifest.fileName, to: Self.sealedManifest, in: scratch, time: time)
        var files = manifest.files.map { CopyRecord.File(path: $0.path, stored: $0.stored) }
        files.append(.init(path: Checksums.fileName, stored: try set.digest(of: Checksums.fileName)))
        files.append(.init(path: Self.sealedManifest, stored: try scratch.digest(of: Self.sealedManifest)))
        let summary = try store.summary(of: id)
        return CopyRecord(
            id: manifest.id,
            cluster: manifest.cluster,
            result: manifest.result.kind,
            level: summary.level,
            files: files,
            unreadable: summary.unreadable == nil ? nil : true,
            beforeUpgrade: manifest.beforeUpgrade,
            firstOfRun: summary.firstOfRun
        )
    }

    private func write(_ record: CopyRecord, as name: String, through scratch: Directory) async throws(BackupError) {
        try scratch.writeNote(name, record)
        try await place.send(try scratch.copied(name), to: "\(path(of: record.id))/\(name)")
    }

    private func verify(_ record: CopyRecord) async throws(BackupError) {
        let folder = path(of: record.id)
        let found = try await place.digests(in: folder)
        let findings = record.files.filter { found[$0.path] != $0.stored.sha256 }.map { file in
            Finding(level: 1, path: file.path, what: found[file.path] == nil ? "is not there" : "arrived damaged")
        }
        guard findings.isEmpty else { throw .integrity("\(name): \(folder)", findings) }
    }
}

extension Directory {
    /// Opens a file of this folder, or of one directly below it, as in `etcd/master1.db.age`.
    fileprivate func copied(_ path: String) throws(BackupError) -> CopiedFile {
        let parts = path.split(separator: "/", maxSplits: 1).map(String.init)
        if parts.count == 2 { return try subdirectory(parts[0]).copied(parts[1]) }
        return CopiedFile(try openFile(path), path: self.path(of: path))
    }
}
