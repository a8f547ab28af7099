import ClusterModel
import SystemPackage

/// Level 2: checks the contents of the archives, after decrypting and decompressing them into a scratch folder if needed.
struct ContentVerification {
    let set: Directory
    let scratch: Directory
    let request: VerificationRequest

    /// What is wrong with the contents; at most one plain copy exists at a time.
    func findings(_ manifest: Manifest) async throws(BackupError) -> [Finding] {
        var findings: [Finding] = []
        for archive in manifest.archives {
            try await check(archive.file, &findings) { () throws(BackupError) in
                guard let place = try location(of: archive.file) else { return "has no valid name" }
                do throws(BackupError) {
                    let entries = try TarListing.entries(of: place.leaf, in: place.folder)
                    return entries == archive.entries ? nil : "its entries do not match the manifest"
                } catch .integrity(_, let inner) {
                    return inner.map(\.what).joined(separator: "; ")
                }
            }
        }
        return findings
    }

    /// The text of the first small file of an archive whose path is wanted; nil when it has none.
    func text(
        of archive: StoredArchive,
        where isWanted: @escaping (String) -> Bool
    ) async throws(BackupError) -> String? {
        let found = try await contents(of: archive, where: isWanted)
        return found.min { $0.key < $1.key }.map { String(decoding: $0.value, as: UTF8.self) }
    }

    /// The small files of an archive whose paths are wanted.
    func contents(
        of archive: StoredArchive,
        where isWanted: @escaping (String) -> Bool
    ) async throws(BackupError) -> [String: [UInt8]] {
        if let problem = try await unpack(archive.file) {
            throw .integrity(set.path, [Finding(level: 2, path: archive.file.path, what: problem)])
        }
        guard let place = try location(of: archive.file) else { return [:] }
        return try TarListing.contents(of: place.leaf, in: place.folder, where: isWanted)
    }

    private func check(
        _ file: StoredFile,
        _ findings: inout [Finding],
        _ body: () throws(BackupError) -> String?
    ) async throws(BackupError) {
        var problem = try await unpack(file)
        if problem == nil { problem = try body() }
        if let problem { findings.append(Finding(level: 2, path: file.path, what: problem)) }
        if !file.isPlainText, let name = file.name { try scratch.removeTree(name.folder.rawValue) }
    }

    /// The location of a file's plain text, now or after `unpack`.
    private func location(of file: StoredFile) throws(BackupError) -> (folder: Directory, leaf: String)? {
        guard let name = file.name else { return nil }
        let base = file.isPlainText ? set : scratch
        return (try base.subdirectory(name.folder.rawValue), name.leaf)
    }

    /// Decrypts and decompresses a file into the scratch folder if needed; returns what is wrong with the file, or nil.
    private func unpack(_ file: StoredFile) async throws(BackupError) -> String? {
        guard !file.isPlainText, let name = file.name else { return nil }
        let folder = try scratch.makeSubdirectory(name.folder.rawValue, exclusive: false)
        if try folder.attributes(of: name.leaf) != nil { return nil }
        let stored = name.storedLeaf(file.compression, file.encryption)
        let source = try set.subdirectory(name.folder.rawValue).openFile(stored)
        defer { try? source.close() }
        let target = try folder.createFile(name.leaf)
        defer { try? target.close() }
        let text = PlainText(
            tools: request.tools,
            identity: request.identity,
            deadline: request.deadline,
            time: request.time
        )
        if let problem = try await text.write(file, from: source, to: target, scratch: folder) { return problem }
        return try folder.digest(of: name.leaf) == file.plain ? nil : "its plain content is not what was stored"
    }
}
