import ClusterModel

/// The cluster's own programs at a place, so that a controller that has nothing else can use a copy (Format.md §8).
///
/// They are public software, so they go unencrypted. The encrypted manifest has their SHA-256.
struct ProgramCopies: Sendable {
    let store: BackupStore
    let place: any CopyPlace

    private static let archive = "programs" + KeptPrograms.suffix

    private var root: String { "\(store.cluster)/programs" }

    /// Sends those that are kept here and are not whole there.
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

    /// The checksum goes last: it says that the archive has arrived whole.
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
    /// Brings back the programs that a set names.
    ///
    /// Returns why some are missing: the set is of use without them.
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
