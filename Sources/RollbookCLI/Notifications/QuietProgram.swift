import Glibc
import Subprocess
import SystemPackage

/// A local command that gets a text on standard input, in a session of its own: a ^C meant for the run does not end it.
///
/// A shell that only calls `exec` starts the command, which reads from memory instead of a pipe. So a command that cannot start, or that
/// does not read its input, causes no error in this process.
struct QuietProgram: Sendable {
    /// The absolute path, and arguments; nothing in them is interpreted.
    let words: [String]
    var inheritsEnvironment = false

    typealias Result = ExecutionResult<Void, StringOutput<UTF8>, DiscardedOutput>

    private static let environment: Environment = .custom([
        "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8",
    ])

    /// Returns when the command has exited; cancellation kills it first.
    ///
    /// More than 64 bytes of output is an error, so use this only for commands that print little.
    func run(reading text: String) async throws -> Result {
        let input = try Self.memory(holding: text)
        defer { try? input.close() }
        return try await Subprocess.run(
            .path("/bin/sh"),
            arguments: arguments,
            environment: inheritsEnvironment ? .inherit : Self.environment,
            platformOptions: options,
            input: .fileDescriptor(input, closeAfterSpawningProcess: false),
            output: .string(limit: 64),
            error: .discarded
        )
    }

    /// Runs a command that may print any amount, and discards its output.
    func runSilently(reading text: String) async throws -> TerminationStatus {
        let input = try Self.memory(holding: text)
        defer { try? input.close() }
        return try await Subprocess.run(
            .path("/bin/sh"),
            arguments: arguments,
            environment: inheritsEnvironment ? .inherit : Self.environment,
            platformOptions: options,
            input: .fileDescriptor(input, closeAfterSpawningProcess: false),
            output: .discarded,
            error: .discarded
        ).terminationStatus
    }

    private var arguments: Arguments { Arguments(["-c", "exec \"$@\"", "sh"] + words) }

    private var options: PlatformOptions {
        var options = PlatformOptions()
        options.createSession = true
        return options
    }

    /// A file without a name, in memory (`/dev/shm` is a tmpfs), for this user alone.
    private static func memory(holding text: String) throws -> FileDescriptor {
        let path = FilePath("/dev/shm/rollbook-\(getpid())-\(UInt64.random(in: .min ... .max))")
        let file = try FileDescriptor.open(
            path,
            .readWrite,
            options: [.create, .exclusiveCreate, .noFollow, .closeOnExec],
            permissions: .ownerReadWrite
        )
        _ = unsafe unlink(path.string)
        do {
            try file.writeAll(Array(text.utf8))
            _ = try file.seek(offset: 0, from: FileDescriptor.SeekOrigin.start)
        } catch {
            try? file.close()
            throw error
        }
        return file
    }
}
