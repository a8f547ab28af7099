import ClusterModel

/// Copies of the cluster's own binaries at a place, so that a new admin machine can use a copied backup (Format.md §8).
///
/// The binaries are public software, so they are sent unencrypted. The encrypted manifest has their SHA-256.
struct ProgramCopies: Sendable {
    let store: BackupStore
    let place: any CopyPlace

    private static let archive = "programs" + KeptPrograms.suffix

    private var root: String { "\(store.cluster)/programs" }

    /// Sends the archives that are kept locally and are missing or incomplete at the place.
    func send(scratch: () -> BackupID, progress: (String) -> Void) async throws(BackupError) {
        let kept = try store.programs.all()
        guard !kept.isEmpty else { return }
        let there = Set(try await place.files(in: root))
        for programs in kept {
            let isWhole = [Self.archive, Checksums.fileName].allSatisfy { there.contains("\(programs.name)/\($0)") }
            guard !isWhole, try store.programs.isIntact(programs) else { continue }
            progress("sending \(programs)")
            try await send(programs, scratch: scratch())
        }
    }

    /// Sends the checksum last, because it marks the archive as complete.
    private func send(_ programs: KeptPrograms, scratch id: BackupID) async throws(BackupError) {
        let folder = "\(root)/\(programs.name)"
        try await place.send(try store.programs.open(programs), to: "\(folder)/\(Self.archive)")
        guard try await place.digests(in: folder)[Self.archive] == programs.sha256 else {
            throw .integrity(folder, [Finding(level: 1, path: "\(folder)/\(Self.archive)", what: "arrived damaged")])
        }
        let scratch = try store.beginStaging(id)
        defer { try? scratch.discard() }
        let name = Checksums.fileName
        try scratch.directory.writeFile(name, Array("\(programs.sha256)  \(Self.archive)\n".utf8))
        let sums = CopiedFile(try scratch.directory.openFile(name), path: scratch.directory.path(of: name))
        try await place.send(sums, to: "\(folder)/\(name)")
    }

    func fetch(_ programs: KeptPrograms) async throws {
        guard try !store.programs.isIntact(programs) else { return }
        _ = try await store.programs.keep(
            programs.kit,
            programs.version,
            architecture: programs.architecture
        ) {
            try await place.receive("\(root)/\(programs.name)/\(Self.archive)", into: $0)
        } accept: { arrived, _ in
            guard arrived == programs else {
                throw BackupError.toolFailed(programs.description, why: "it is not what the backup's manifest names")
            }
        }
    }
}

extension BackupStore {
    /// Fetches the binaries that a backup's manifest names.
    ///
    /// Returns the reasons for missing binaries instead of throwing, because the backup is useful without them.
    package func fetchPrograms(
        of manifest: Manifest,
        from place: any CopyPlace,
        progress: (String) -> Void
    ) async -> [String] {
        var problems: [String] = []
        for programs in (manifest.programs ?? []).compactMap(KeptPrograms.init(name:)) {
            progress(programs.description)
            do { try await ProgramCopies(store: self, place: place).fetch(programs) } catch {
                problems.append("\(programs) was not fetched: \((error as? BackupError)?.message.event ?? "\(error)")")
            }
        }
        return problems
    }
}
