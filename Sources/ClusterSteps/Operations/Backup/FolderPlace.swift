package import BackupStore
import ClusterModel
package import RunEngine

/// A folder on another host, reached over SSH as its login user: a shell, `find` and `sha256sum` are all it needs.
package struct FolderPlace: CopyPlace {
    private let folder: String
    private let connection: @Sendable () async throws -> any HostConnection

    package init(_ folder: String, connection: @escaping @Sendable () async throws -> any HostConnection) {
        self.folder = folder
        self.connection = connection
    }

    package func folders(in folder: String) async throws(BackupError) -> [String] {
        try await ask(Script.placeList, [folder, "folders"]).split(separator: "\n").map(String.init)
    }

    package func files(in folder: String) async throws(BackupError) -> [String] {
        try await ask(Script.placeList, [folder, "files"]).split(separator: "\n").map {
            String($0.trimmingPrefix("./"))
        }
    }

    package func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8] {
        Array(try await ask(Script.placeList, [folder, "contents", name]).utf8)
    }

    package func digests(in folder: String) async throws(BackupError) -> [String: String] {
        let script: StaticString = "cd \"$1/$2\" && find . -type f -exec sha256sum -- {} +"
        return digestsByPath(try await ask(script, [folder]))
    }

    package func send(_ file: CopiedFile, to path: String) async throws(BackupError) {
        let script: StaticString = """
            umask 077; f=$1/$2; mkdir -p -- "${f%/*}" && cat >"$f.part" && sync -- "$f.part" && mv -f -- "$f.part" "$f"
            """
        _ = try await perform(on: {
            try await $0.run(command(script, [path]), input: .stream(CopySource(file: file)), limits: .transfer)
        })
    }

    package func receive(_ path: String, into file: CopiedFile) async throws(BackupError) {
        let script: StaticString = "exec cat -- \"$1/$2\""
        _ = try await perform(on: {
            try await $0.download(command(script, [path]), to: CopySink(file: file), limits: .transfer)
        })
    }

    package func remove(_ paths: [String], in folder: String) async throws(BackupError) {
        _ = try await ask(Script.placeRemove, [folder] + paths)
    }

    private func command(_ script: StaticString, _ arguments: [String]) -> RemoteCommand {
        RemoteCommand(script, [folder] + arguments, as: .login)
    }

    /// Uses a download, because the listing of years of copies exceeds the output limit of a command.
    private func ask(_ script: StaticString, _ arguments: [String]) async throws(BackupError) -> String {
        let answer = CollectingSink(limit: 64 << 20)
        _ = try await perform(on: { try await $0.download(command(script, arguments), to: answer, limits: .transfer) })
        return String(decoding: answer.bytes, as: UTF8.self)
    }

    private func perform(
        on work: (any HostConnection) async throws -> CommandResult
    ) async throws(BackupError) -> CommandResult {
        let result: CommandResult
        do { result = try await work(try await connection()) } catch let error as TransportError {
            // The host key is unknown or has changed.
            if error.message.code == .security { throw .unsafePath(folder, why: error.message.event) }
            let remedy = error.kind == .noShell ? " (for SFTP alone, use a place 'rclone:' of type sftp)" : ""
            throw .toolFailed("ssh", why: error.message.event + remedy)
        } catch {
            throw .toolFailed("ssh", why: "\(error)")
        }
        guard result.succeeded else {
            let lastError = result.errorOutput.lastLine
            throw .toolFailed("ssh", why: lastError.isEmpty ? "the command ended with \(result.exitCode)" : lastError)
        }
        return result
    }
}

/// A local file as the standard input of a command.
struct CopySource: ByteSource {
    let file: CopiedFile

    func read(upTo limit: Int) throws -> [UInt8] { try file.read(upTo: limit) }
}

/// A local file that takes a command's output.
struct CopySink: ByteSink {
    let file: CopiedFile

    var mayBlock: Bool { true }

    func write(_ bytes: RawSpan) throws { try file.append(bytes) }
}
