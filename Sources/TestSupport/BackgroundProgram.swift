import Subprocess
import SystemPackage

/// A program of this machine that runs beside a test, such as a server.
///
/// It ends with this value, and also when the tests crash.
package final class BackgroundProgram: Sendable {
    package struct Ended: Error {
        let command: [String]
    }

    /// The shell becomes the program, and its child kills their process group when standard input ends without a line.
    private static let script = #"exec 3<&0; { read end <&3 || kill -KILL 0; } >/dev/null & exec "$@" </dev/null 3<&-"#

    /// If the program writes its output elsewhere, the number stays its own until `kill` or `wait`.
    package let processID: Int32
    private let command: [String]
    private let lines: AsyncStream<String>
    private let stopping: AsyncStream<String>.Continuation
    private let running: Task<Int32, any Error>

    /// Returns when the program has been started.
    ///
    /// Without `environment` it gets that of the tests.
    package init(_ command: [String], environment: [String: String]? = nil, in folder: String? = nil) async throws {
        let (lines, printed) = AsyncStream.makeStream(of: String.self)
        let (untilStarted, starting) = AsyncStream.makeStream(of: Int32.self)
        let (untilStopped, stopping) = AsyncStream.makeStream(of: String.self)
        self.command = command
        self.lines = lines
        self.stopping = stopping
        let running = Task {
            defer {
                starting.finish()
                printed.finish()
            }
            var options = PlatformOptions()
            options.createSession = true
            let result = try await Subprocess.run(
                .path("/bin/sh"),
                arguments: Arguments(["-c", Self.script, "sh"] + command),
                environment: .only(environment),
                workingDirectory: folder.map { FilePath($0) },
                platformOptions: options,
                input: .inputWriter,
                output: .sequence,
                error: .fileDescriptor(.standardError, closeAfterSpawningProcess: false)
            ) { execution in
                starting.yield(execution.processIdentifier.value)
                try await withThrowingTaskGroup { group in
                    group.addTask {
                        for await line in untilStopped { _ = try await execution.standardInputWriter.write(line) }
                        try await execution.standardInputWriter.finish()
                    }
                    for try await line in execution.standardOutput.strings() { printed.yield(line) }
                    printed.finish()
                }
            }
            return result.terminationStatus.number
        }
        self.running = running
        guard let started = await untilStarted.first(where: { _ in true }) else {
            _ = try await running.value
            throw Ended(command: command)
        }
        processID = started
    }

    deinit { stopping.finish() }

    /// The next line of standard output; throws if the program ends first.
    @discardableResult
    package func nextLine() async throws -> String {
        for await line in lines { return line }
        try await kill()
        throw Ended(command: command)
    }

    /// Skips the lines before one that has `text`.
    package func waitForLine(containing text: String) async throws {
        while try await !nextLine().contains(text) {}
    }

    /// Like `kill`, without the wait, for a `defer`.
    package func stop() { stopping.finish() }

    /// Sends SIGKILL, and waits until the program has ended.
    package func kill() async throws {
        stopping.finish()
        _ = try await running.value
    }

    /// Waits until the program has ended, and leaves its children alone.
    ///
    /// Returns the exit code, or minus the number of the signal.
    package func wait() async throws -> Int32 {
        stopping.yield("\n")
        stopping.finish()
        return try await running.value
    }
}
