import ClusterModel
import SystemPackage

/// How a stored file is compressed; each case is the name of the binary that compresses and decompresses it.
package enum FileCompression: String, Sendable, Hashable, Codable, CaseIterable {
    case zstd, gzip

    /// The suffix of a compressed file's name.
    var suffix: String { self == .zstd ? ".zst" : ".gz" }

    /// Detects the compression from the first bytes of a file; nil if the file is not compressed.
    init?(beginning: [UInt8]) {
        if beginning.starts(with: [0x28, 0xB5, 0x2F, 0xFD]) {
            self = .zstd
        } else if beginning.starts(with: [0x1F, 0x8B]) {
            self = .gzip
        } else {
            return nil
        }
    }
}

extension ToolPath {
    /// The formats that this machine can decompress, best first.
    package var compressions: [FileCompression] { FileCompression.allCases.filter { find($0.rawValue) != nil } }
}

/// Makes the plain text of stored files: decrypted, then decompressed.
struct PlainText {
    let tools: ToolPath
    /// Path of an age identity (private key) file, for encrypted files.
    let identity: String?
    /// The timeout for each command.
    let deadline: Duration
    let time: any TimeSource

    /// Reads `file` from `source` and writes its plain text to `target`; returns what is wrong with the file, or nil.
    ///
    /// Data that is decrypted but still compressed is written to an unlinked file in `scratch`.
    func write(
        _ file: StoredFile,
        from source: FileDescriptor,
        to target: FileDescriptor,
        scratch: Directory
    ) async throws(BackupError) -> String? {
        guard file.encryption == .age else {
            return try await decompress(file.compression, from: source, to: target)
        }
        guard file.compression != nil else { return try await decrypt(file, from: source, to: target) }
        let between = try scratch.namelessFile()
        defer { try? between.close() }
        if let problem = try await decrypt(file, from: source, to: between) { return problem }
        do { try between.seek(offset: 0, from: .start) } catch {
            throw .storage(path: scratch.path, doing: "read", errno: (error as? Errno)?.rawValue ?? 0)
        }
        return try await decompress(file.compression, from: between, to: target)
    }

    /// Returns what is wrong with the file, or nil.
    func decrypt(
        _ file: StoredFile,
        from source: FileDescriptor,
        to target: FileDescriptor
    ) async throws(BackupError) -> String? {
        guard let identity else { return "cannot be decrypted without a key" }
        let age = try tools.require(.age)
        try Directory.requirePrivateKey(at: identity)
        let child = ChildProcess(program: age, arguments: ["-d", "-i", identity], deadline: deadline)
        let result = try await child.run(from: source, to: target, time: time)
        if result.exitCode == 0 { return nil }
        if result.errors.contains("no identity matched") {
            throw .toolFailed("age", why: "the key \(identity) matches none of the recipients of \(file.path)")
        }
        try result.requireSpace(for: child)
        return "does not decrypt: \(result.complaint)"
    }

    /// Decompresses `source` into `target`.
    func decompress(
        _ compression: FileCompression?,
        from source: FileDescriptor,
        to target: FileDescriptor
    ) async throws(BackupError) -> String? {
        guard let compression else { return nil }
        let child = try decompressor(compression)
        return try await child.run(from: source, to: target, time: time).problem(ofDecompressor: child)
    }

    func decompress(
        _ compression: FileCompression,
        from source: ArrivingFile,
        to target: FileDescriptor
    ) async throws(BackupError) -> String? {
        let child = try decompressor(compression)
        return try await child.run(from: source, to: target, time: time).problem(ofDecompressor: child)
    }

    private func decompressor(_ compression: FileCompression) throws(BackupError) -> ChildProcess {
        ChildProcess(program: try program(undoing: compression), arguments: ["-d", "-c"], deadline: deadline)
    }

    func program(undoing compression: FileCompression) throws(BackupError) -> String {
        let name = compression.rawValue
        guard let program = tools.find(name) else {
            let why = "the binary \(name) is not installed, and this backup is compressed with it"
            throw .toolMissing(why, next: tools.installCommand(name))
        }
        return program
    }
}

extension ChildProcess.Result {
    fileprivate func problem(ofDecompressor child: ChildProcess) throws(BackupError) -> String? {
        try requireSpace(for: child)
        return exitCode == 0 ? nil : "does not decompress: \(complaint)"
    }

    /// A full disk must not mark a backup as bad, but these programs have the same exit code for it and for damaged input.
    fileprivate func requireSpace(for child: ChildProcess) throws(BackupError) {
        for number in [Errno.noSpace, .diskQuotaExceeded]
        where errors.lowercased().contains(number.description.lowercased()) {
            throw .storage(path: "the output of \(child.name)", doing: "write", errno: number.rawValue)
        }
    }
}

extension Directory {
    /// Creates a file and unlinks it at once, so that a crash or a signal leaves nothing behind.
    func namelessFile() throws(BackupError) -> FileDescriptor {
        let name = "\(UInt64.random(in: .min ... .max)).part"
        let file = try createFile(name)
        do throws(BackupError) { try removeFile(name) } catch {
            try? file.close()
            throw error
        }
        return file
    }
}
