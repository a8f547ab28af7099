import Subprocess
import SystemPackage

/// A program of this machine that runs beside a test, such as a server.
///
/// It ends with this value, and also when the tests crash.
package final class BackgroundProgram: Sendable {
    package struct Ended: Error {
        let command: [String]
    }

    /// The shell becomes the program, and its child kills their process group when standard input ends.
    private static let script = #"exec 3<&0; { read end <&3; kill -KILL 0; } >/dev/null & exec "$@" </dev/null 3<&-"#

    private let command: [String]
    private let lines: AsyncStream<String>
    private let stopping: AsyncStream<Never>.Continuation
    private let running: Task<Void, any Error>

    /// Returns when the program has been started.
    package init(_ command: [String]) async throws {
        let (lines, printed) = AsyncStream.makeStream(of: String.self)
        let (untilStarted, starting) = AsyncStream.makeStream(of: Void.self)
        let (untilStopped, stopping) = AsyncStream.makeStream(of: Never.self)
        self.command = command
        self.lines = lines
        self.stopping = stopping
        running = Task {
            defer {
                starting.finish()
                printed.finish()
            }
            var options = PlatformOptions()
            options.createSession = true
            _ = try await Subprocess.run(
                .path("/bin/sh"),
                arguments: Arguments(["-c", Self.script, "sh"] + command),
                platformOptions: options,
                input: .inputWriter,
                output: .sequence,
                error: .fileDescriptor(.standardError, closeAfterSpawningProcess: false)
            ) { execution in
                starting.yield()
                try await withThrowingTaskGroup { group in
                    group.addTask {
                        for await _ in untilStopped {}
                        try await execution.standardInputWriter.finish()
                    }
                    for try await line in execution.standardOutput.strings() { printed.yield(line) }
                    printed.finish()
                }
            }
        }
        for await _ in untilStarted { return }
        try await running.value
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
        try await running.value
    }
}
