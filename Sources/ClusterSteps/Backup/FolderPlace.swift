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
        let script: StaticString =
            "cd \"$1/$2\" 2>/dev/null || exit 0; for d in */; do [ ! -d \"$d\" ] || printf '%s\\n' \"${d%/}\"; done"
        return try await ask(script, [folder]).split(separator: "\n").map(String.init)
    }

    package func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8] {
        let script: StaticString =
            "cd \"$1/$2\" 2>/dev/null || exit 0; for f in */\"$3\"; do [ ! -f \"$f\" ] || cat -- \"$f\" || exit 1; done"
        return Array(try await ask(script, [folder, name]).utf8)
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

    package func remove(_ folder: String) async throws(BackupError) {
        // First what makes it a copy: an interruption leaves none that looks whole.
        let script: StaticString = "rm -f -- \"$1/$2/$3\" && rm -rf -- \"$1/$2\""
        _ = try await ask(script, [folder, CopyRecord.fileName])
    }

    private func command(_ script: StaticString, _ arguments: [String]) -> RemoteCommand {
        RemoteCommand(script, [folder] + arguments, as: .login)
    }

    private func ask(_ script: StaticString, _ arguments: [String]) async throws(BackupError) -> String {
        let answer = try await perform(on: { try await $0.run(command(script, arguments), limits: .transfer) }).output
        guard !answer.isTruncated else { throw .toolFailed("ssh", why: "\(folder) has too many files to list") }
        return answer.text
    }

    private func perform(
        on work: (any HostConnection) async throws -> CommandResult
    ) async throws(BackupError) -> CommandResult {
        let result: CommandResult
        do { result = try await work(try await connection()) } catch let error as TransportError {
            // A host key that is not known, or another one than before.
            if error.message.code == .security { throw .unsafePath(folder, why: error.message.event) }
            throw .toolFailed("ssh", why: error.message.event)
        } catch {
            throw .toolFailed("ssh", why: "\(error)")
        }
        guard result.succeeded else {
            let said = result.errorOutput.lastLine
            throw .toolFailed("ssh", why: said.isEmpty ? "the command ended with \(result.exitCode)" : said)
        }
        return result
    }
}

/// A local file as the standard input of a command.
private struct CopySource: ByteSource {
    let file: CopiedFile

    func read(upTo limit: Int) throws -> [UInt8] { try file.read(upTo: limit) }
}

/// A local file that takes a command's output.
private struct CopySink: ByteSink {
    let file: CopiedFile

    var mayBlock: Bool { true }

    func write(_ bytes: RawSpan) throws { try file.append(bytes) }
}
