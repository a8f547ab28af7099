import ClusterModel
import Synchronization

/// Chooses the etcd that works on a backup: the cluster's own, kept beside the backups, or else one that the operator installed.
struct EtcdChoice: Sendable {
    enum Purpose: Sendable {
        /// A later minor version can read a snapshot.
        case reading
        /// A data directory must be made by the minor version that will use it.
        case makingData
    }

    enum Candidate: Sendable {
        case kept(KeptPrograms)
        case installed(EtcdTools)

        var version: ProgramVersion {
            switch self {
            case .kept(let kept): kept.version
            case .installed(let tools): tools.version
            }
        }
    }

    let shelf: ProgramShelf
    let manifest: Manifest
    let purpose: Purpose
    let tools: ToolPath
    /// Whether the operator has named a folder of binaries.
    var prefersInstalled = false
    let time: any TimeSource

    /// Runs `work` with the first candidate that starts here, in a new folder of `scratch`; a nil `scratch` only tests the binaries.
    ///
    /// Errors: `toolMissing` if no candidate runs, with the reason why the best candidate failed.
    func inRoom<Value: Sendable>(
        under scratch: Directory?,
        deadline: Duration,
        _ work: @escaping @Sendable (ScratchEtcd) async throws -> Value
    ) async throws(BackupError) -> Value {
        let installed = try await EtcdTools.installed(in: tools, time: time)
        var firstProblem: BackupError?
        for (index, candidate) in candidates(kept: try needed.map(matching) ?? [], installed: installed).enumerated() {
            let folder = try scratch?.makeSubdirectory("restore-\(index)", exclusive: true)
            let progress = Progress()
            do throws(BackupError) {
                return try await Workroom.open(
                    try walls(candidate, folder),
                    for: "etcd",
                    deadline: deadline,
                    time: time
                ) {
                    let found = try await ready(candidate, in: $0)
                    progress.hasStarted.withLock { $0 = true }
                    return try await work(ScratchEtcd(room: $0, tools: found))
                }
            } catch {
                guard !progress.hasStarted.withLock({ $0 }), error.code != .terminated else { throw error }
                firstProblem = firstProblem ?? error
            }
        }
        throw firstProblem ?? nothingFits(installed)
    }

    /// The first candidate that runs in an isolated workroom that is already open.
    func ready(in room: Workroom) async throws -> ScratchEtcd {
        let installed = try await EtcdTools.installed(in: tools, time: time)
        var firstProblem: BackupError?
        for candidate in candidates(kept: try needed.map(matching) ?? [], installed: installed) {
            do { return ScratchEtcd(room: room, tools: try await ready(candidate, in: room)) } catch let error
                as BackupError
            {
                firstProblem = firstProblem ?? error
            }
        }
        throw firstProblem ?? nothingFits(installed)
    }

    /// Throws unless some candidate runs here; nothing is written.
    func requireOne() async throws(BackupError) {
        let installed = try await EtcdTools.installed(in: tools, time: time)
        guard candidates(kept: [], installed: installed).isEmpty else { return }
        try await inRoom(under: nil, deadline: .seconds(300)) { _ in }
    }

    /// The candidate that would be tried first; nothing is unpacked or started in isolation.
    func best() async throws(BackupError) -> Candidate {
        let installed = try await EtcdTools.installed(in: tools, time: time)
        guard let best = candidates(kept: try needed.map(matching) ?? [], installed: installed).first else {
            throw nothingFits(installed)
        }
        return best
    }

    /// Throws unless some candidate could be started here; unlike `requireOne`, it unpacks no binary.
    func requireStartable() async throws(BackupError) {
        let installed = try await EtcdTools.installed(in: tools, time: time)
        guard candidates(kept: [], installed: installed).isEmpty, case .kept(let kept) = try await best() else {
            return
        }
        try await UnpackedPrograms.requireRunnable(architecture: kept.architecture, tools: tools, time: time)
    }

    /// The candidates, best first.
    func candidates(kept: [KeptPrograms], installed: [EtcdTools]) -> [Candidate] {
        let fitting = installed.filter { fits($0.version) }.sorted { $0.version < $1.version }.map(Candidate.installed)
        let native = kept.filter(\.isNative).map(Candidate.kept)
        let emulated = kept.filter { !$0.isNative }.map(Candidate.kept)
        let all = (prefersInstalled ? fitting + native : native + fitting) + emulated
        guard purpose == .makingData else { return all }
        return all.filter(\.version.bumpsRevisions) + all.filter { !$0.version.bumpsRevisions }
    }

    private final class Progress: Sendable { let hasStarted = Mutex(false) }

    /// The server's version, or the snapshot's storage version if that is newer.
    private var needed: ProgramVersion? {
        [manifest.etcd.version, manifest.bestSnapshot?.facts.storageVersion ?? ""].compactMap { ProgramVersion($0) }
            .max()
    }

    private func matching(_ version: ProgramVersion) throws(BackupError) -> [KeptPrograms] {
        try shelf.matching(.etcd, version)
    }

    private func fits(_ version: ProgramVersion) -> Bool {
        guard let needed else { return true }
        return purpose == .reading ? version.isAtLeastMinor(of: needed) : version.hasMinor(of: needed)
    }

    private func walls(_ candidate: Candidate, _ folder: Directory?) throws(BackupError) -> WorkroomWalls {
        if case .installed = candidate, let folder { return .none(in: folder) }
        return try .isolated(tools, on: folder)
    }

    private func ready(_ candidate: Candidate, in room: Workroom) async throws -> EtcdTools {
        switch candidate {
        case .installed(let installed):
            return room.isIsolated ? try await installed.copied(into: room) : installed
        case .kept(let kept):
            let programs = try await UnpackedPrograms(kept, from: try shelf.open(kept), in: room, tools: tools)
            return try await EtcdTools(programs, in: room)
        }
    }

    private func nothingFits(_ installed: [EtcdTools]) -> BackupError {
        let wanted = needed.map { "\($0.major).\($0.minor)" } ?? "3.4"
        let present = installed.map { "\($0.version) (\($0.etcd.joined()))" }.joined(separator: ", ")
        return .toolMissing(
            "the cluster's own etcd is not kept beside the backups, and this machine has no etcd, etcdctl and etcdutl of version "
                + "\(wanted)\(purpose == .reading ? " or later" : "") in one folder; found: \(present.isEmpty ? "none" : present)",
            next:
                "rollbook run nightly-backup keeps the binaries that the cluster has now; or put etcd \(wanted) into PATH"
        )
    }
}
