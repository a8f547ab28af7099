package import ClusterModel
import LocalFiles
import SystemPackage

/// The cluster's own binaries beside its backups, stored once for each version and never removed.
package struct ProgramShelf: Sendable {
    static let folder = ".programs"

    let store: BackupStore

    package func all() throws(BackupError) -> [KeptPrograms] {
        let names = try store.folder.subdirectoryIfPresent(Self.folder)?.names() ?? []
        return names.filter { $0.hasSuffix(KeptPrograms.suffix) }
            .compactMap { KeptPrograms(name: String($0.dropLast(KeptPrograms.suffix.count))) }
    }

    /// The archives of that minor version, best first: native before emulated, then the exact version, then the newest.
    package func matching(_ kit: ProgramKit, _ version: ProgramVersion) throws(BackupError) -> [KeptPrograms] {
        func rank(_ kept: KeptPrograms) -> (Int, Int, ProgramVersion) {
            (kept.isNative ? 1 : 0, kept.version == version ? 1 : 0, kept.version)
        }
        return try all().filter { $0.kit == kit && $0.version.hasMinor(of: version) }.sorted { rank($0) > rank($1) }
    }

    /// Whether the archive is here, and has the SHA-256 of its name.
    package func isIntact(_ kept: KeptPrograms) throws(BackupError) -> Bool {
        guard let folder = try store.folder.subdirectoryIfPresent(Self.folder),
            try folder.attributes(of: kept.fileName) != nil
        else { return false }
        return try folder.digest(of: kept.fileName).sha256 == kept.sha256
    }

    package func open(_ kept: KeptPrograms) throws(BackupError) -> CopiedFile {
        let folder = try store.folder.subdirectory(Self.folder)
        guard try isIntact(kept) else {
            throw .toolMissing(
                "\(folder.path(of: kept.fileName)) is damaged",
                next:
                    "rollbook run nightly-backup, which copies the binaries again if the cluster still has this version"
            )
        }
        return CopiedFile(try folder.openFile(kept.fileName), path: folder.path(of: kept.fileName))
    }

    /// Keeps the archive that `receive` writes, if `accept` does not throw.
    package func keep(
        _ kit: ProgramKit,
        _ version: ProgramVersion,
        architecture: String,
        from receive: (CopiedFile) async throws -> Void,
        accept: (KeptPrograms, CopiedFile) async throws -> Void
    ) async throws -> KeptPrograms {
        let shelf = try store.folder.makeSubdirectory(Self.folder, exclusive: false)
        guard try shelf.lock() else { throw BackupError.busy(shelf.path) }
        // Every attempt uses the same name, so that it removes the file that a killed attempt left.
        let leaf = "new.part"
        try shelf.removeFile(leaf)
        defer { try? shelf.removeFile(leaf) }
        let file = CopiedFile(try shelf.createFile(leaf), path: shelf.path(of: leaf))
        try await receive(file)
        try file.descriptor.sync()
        let sha256 = try shelf.digest(of: leaf).sha256
        guard let kept = KeptPrograms(kit, version, architecture: architecture, sha256: sha256) else {
            throw BackupError.toolFailed(kit.rawValue, why: "'\(architecture)' is not the name of an architecture")
        }
        try await accept(kept, file)
        try shelf.replaceFile(kept.fileName, from: leaf)
        try shelf.sync()
        try store.folder.sync()
        return kept
    }

    /// Unpacks the best binaries of that minor version in a workroom; kubectl may be one minor version older or newer.
    package func install(
        _ kit: ProgramKit,
        _ version: ProgramVersion,
        in room: Workroom,
        tools: ToolPath
    ) async throws -> UnpackedPrograms {
        var firstProblem: BackupError?
        let neighbours = try all().filter {
            kit == .kubectl && $0.kit == kit && $0.version.minors(ahead: version).map(abs) == 1
        }
        for kept in try matching(kit, version) + neighbours {
            do {
                return try await UnpackedPrograms(kept, from: try open(kept), in: room, tools: tools)
            } catch let error as BackupError {
                firstProblem = firstProblem ?? error
            }
        }
        throw firstProblem
            ?? .toolMissing(
                "\(kit.rawValue) \(version.major).\(version.minor) is not kept beside the backups",
                next: "rollbook run nightly-backup, which keeps the binaries that the cluster has now"
            )
    }
}

extension BackupStore {
    package var programs: ProgramShelf { ProgramShelf(store: self) }
}
