import ClusterModel
import FoundationEssentials
import Journal
import RemoteShell
import RunEngine
import Subprocess
import SystemPackage

/// Runs the commands of steps on this machine, with their operation records in the folder of the run.
struct LocalShell: AdminMachine {
    let folder: RunFolder
    /// Rollbook's own, so that a command finds the operator's kubeconfig and credentials.
    let environment: [String: String]

    var host: HostName { .controller }

    /// More than the longest answer of an operation record.
    private static let longestOutput = 2 * CapturedBytes.keptEachEnd

    func run(
        _ command: RemoteCommand,
        input: CommandInput,
        limits: CommandLimits
    ) async throws(TransportError) -> CommandResult {
        guard case .none = input else { throw unsupported }
        let result: CommandResult?
        do { result = try await outcome(of: command, within: limits.deadline) } catch {
            throw lost("cannot run /bin/sh on this machine: \(error)")
        }
        guard let result else { throw lost("the shell on this machine was killed") }
        return result
    }

    func download(
        _ command: RemoteCommand,
        to sink: any ByteSink,
        limits: CommandLimits
    ) async throws(TransportError) -> CommandResult {
        throw unsupported
    }

    /// Nil if a signal ended the shell.
    private func outcome(of command: RemoteCommand, within deadline: Duration) async throws -> CommandResult? {
        // With pipes, a process that the command leaves behind would keep this call from returning.
        let output = try namelessFile()
        defer { try? output.close() }
        let errorOutput = try namelessFile()
        defer { try? errorOutput.close() }
        var options = PlatformOptions()
        // A ^C asks the run to stop after the present step, so it must not reach the command.
        options.createSession = true
        let script = "rollbook_records=$1; shift\n" + command.script
        let words = ["-s", "KILL", "\(deadline.components.seconds)", "/bin/sh", "-c", script, "rollbook"]
        let status = try await Subprocess.run(
            .path("/usr/bin/env"),
            arguments: Arguments(["timeout"] + words + [folder.path.appending("hooks").string] + command.arguments),
            environment: .custom(variables),
            platformOptions: options,
            input: .none,
            output: .fileDescriptor(output, closeAfterSpawningProcess: false),
            error: .fileDescriptor(errorOutput, closeAfterSpawningProcess: false)
        ).terminationStatus
        guard case .exited(let code) = status else { return nil }
        return CommandResult(exitCode: Int(code), output: try end(of: output), errorOutput: try end(of: errorOutput))
    }

    /// The operation record needs the system's tools, whatever the operator's PATH is.
    private var variables: [Environment.Key: String] {
        var all = environment
        all["PATH"] = (environment["PATH"].map { $0 + ":" } ?? "") + "/usr/local/bin:/usr/bin:/bin"
        return Dictionary(uniqueKeysWithValues: all.map { (Environment.Key(stringLiteral: $0), $1) })
    }

    private func namelessFile() throws -> FileDescriptor {
        let path = folder.path.appending("answer-\(UInt64.random(in: .min ... .max))")
        let file = try FileDescriptor.open(
            path,
            .readWrite,
            options: [.create, .exclusiveCreate, .closeOnExec],
            permissions: .ownerReadWrite
        )
        try? FileManager.default.removeItem(atPath: path.string)
        return file
    }

    private func end(of file: FileDescriptor) throws -> CapturedBytes {
        let size = try file.seek(offset: 0, from: .end)
        var bytes = [UInt8](repeating: 0, count: min(Int(size), Self.longestOutput))
        let start = size - Int64(bytes.count)
        let count = try unsafe bytes.withUnsafeMutableBytes {
            try unsafe file.read(fromAbsoluteOffset: start, into: $0)
        }
        return CapturedBytes(Array(bytes.prefix(count)))
    }

    private func lost(_ event: String) -> TransportError {
        TransportError(Task.isCancelled ? .cancelled : .lost, host: host, event, commandMayHaveStarted: true)
    }

    private var unsupported: TransportError {
        TransportError(.localStream, host: host, "a command on this machine has no input or output stream")
    }
}
