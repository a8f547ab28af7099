import ClusterModel
import Subprocess
import SystemPackage

/// Runs a local binary to completion, with fixed arguments, a small environment, a timeout and limited output.
struct ChildProcess: Sendable {
    let program: String
    let arguments: [String]
    var directory: String?
    var deadline: Duration = .seconds(60)
    /// The command fails if it writes more bytes than this to either stream.
    var outputLimit = 1 << 20
    /// Additional environment variables.
    var variables: [String: String] = [:]

    struct Result: Sendable {
        let exitCode: Int32?
        let output: String
        let errors: String

        /// Why the command failed: its first error line, or else its last line on standard error.
        var complaint: String {
            let lines = errors.split(whereSeparator: \.isNewline)
            let marks = ["panic: ", "Error: ", "age: error: "]
            let telling = lines.first { line in marks.contains { line.hasPrefix($0) } } ?? lines.last
            return telling.map { String($0.prefix(400)) } ?? "it gave no reason"
        }
    }

    static let environment: Environment = .custom(["PATH": "/usr/bin:/bin", "LC_ALL": "C", "ETCDCTL_API": "3"])

    private var configuration: Configuration {
        let added = variables.map { (Environment.Key(stringLiteral: $0), Optional($1)) }
        return Configuration(
            executable: .path(FilePath(program)),
            arguments: Arguments(arguments),
            environment: Self.environment.updating(Dictionary(uniqueKeysWithValues: added)),
            workingDirectory: directory.map { FilePath($0) }
        )
    }

    var name: String { program.split(separator: "/").last.map(String.init) ?? program }

    /// Runs with nothing on standard input and captures both streams.
    func run(time: any TimeSource) async throws(BackupError) -> Result {
        try await withDeadline(deadline, of: name, time: time) { [self] in
            let run = try await Subprocess.run(
                configuration,
                input: .none,
                output: .string(limit: outputLimit),
                error: .string(limit: outputLimit)
            )
            return Result(
                exitCode: run.terminationStatus.code,
                output: run.standardOutput,
                errors: run.standardError
            )
        }
    }

    /// Runs with one file as standard input and another as standard output.
    func run(
        from input: FileDescriptor,
        to output: FileDescriptor,
        time: any TimeSource
    ) async throws(BackupError)
        -> Result
    {
        try await withDeadline(deadline, of: name, time: time) { [self] in
            let run = try await Subprocess.run(
                configuration,
                input: .fileDescriptor(input, closeAfterSpawningProcess: false),
                output: .fileDescriptor(output, closeAfterSpawningProcess: false),
                error: .string(limit: outputLimit)
            )
            return Result(exitCode: run.terminationStatus.code, output: "", errors: run.standardError)
        }
    }

    /// Runs with a file that is still being written as standard input.
    func run(
        from input: ArrivingFile,
        to output: FileDescriptor,
        time: any TimeSource
    ) async throws(BackupError) -> Result {
        try await withDeadline(deadline, of: name, time: time) { [self] in
            let run = try await Subprocess.run(
                configuration,
                input: .inputWriter,
                output: .fileDescriptor(output, closeAfterSpawningProcess: false),
                error: .string(limit: outputLimit)
            ) { execution in
                try await Self.feed(input, to: execution.standardInputWriter)
            }
            return Result(exitCode: run.terminationStatus.code, output: "", errors: run.standardError)
        }
    }

    private static func feed(_ input: ArrivingFile, to writer: StandardInputWriter) async throws {
        var offset: Int64 = 0
        while case let piece = try await input.read(128 << 10, at: offset), !piece.isEmpty {
            // A program that stops reading has failed, and its own message says why.
            guard (try? await writer.write(piece)) == piece.count else { break }
            offset += Int64(piece.count)
        }
        try await writer.finish()
    }
}

extension TerminationStatus {
    /// The exit code, or nil if a signal killed the process.
    var code: Int32? {
        guard case .exited(let code) = self else { return nil }
        return code
    }
}

/// Runs `work` for at most `limit`, then cancels it, waits for it to stop, and throws `deadline`.
func withDeadline<Value: Sendable>(
    _ limit: Duration,
    of what: String,
    time: any TimeSource,
    _ work: @escaping @Sendable () async throws -> Value
) async throws(BackupError) -> Value {
    do {
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await work() }
            group.addTask {
                try await time.sleep(for: limit)
                return nil
            }
            defer { group.cancelAll() }
            guard let first = try await group.next(), let value = first else {
                throw BackupError.deadline(what, limit: limit)
            }
            return value
        }
    } catch let error as BackupError {
        throw error
    } catch let message as OperatorMessage {
        throw .told(message)
    } catch is CancellationError {
        throw .cancelled(what)
    } catch {
        throw .toolFailed(what, why: "\(error)")
    }
}
