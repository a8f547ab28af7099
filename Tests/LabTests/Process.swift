import Foundation
import TestSupport
import Testing

/// What a program said and how it ended.
struct Answer: Sendable, CustomStringConvertible {
    let command: String
    /// The exit code, or minus the signal's number.
    let code: Int32
    let output: String
    let errors: String

    var lines: [Substring] { output.split(separator: "\n") }

    var description: String {
        "\(command)\nended with \(code)\n--- standard output\n\(output.suffix(6000))\n--- standard error\n\(errors.suffix(6000))"
    }

    /// This answer, with what an earlier process has said before its own words.
    func following(_ earlier: Self) -> Self {
        Self(command: command, code: code, output: earlier.output + output, errors: earlier.errors + errors)
    }

    func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        try JSONDecoder().decode(type, from: Data(output.utf8))
    }
}

/// A program did not do in time what was waited for.
struct TooLate: Error, CustomStringConvertible {
    let description: String
}

/// A program of this machine with its arguments and its whole environment.
struct Process: Sendable {
    let program: String
    let arguments: [String]
    var environment: [String: String]
    var directory: String?
    var deadline: Duration = .seconds(300)

    /// Runs it to its end with nothing on standard input; it is killed when the deadline passes.
    func run() async throws -> Answer {
        let end = ContinuousClock.now + deadline
        let finished = try await FinishedProgram.run(
            [program] + arguments,
            environment: environment,
            in: directory,
            timeout: deadline
        )
        guard ContinuousClock.now < end else { throw tooLate }
        Transcript.noteRunbook(endedIn: finished.text, state: environment["ROLLBOOK_STATE_DIR"])
        return Answer(command: summary, code: finished.status, output: finished.text, errors: finished.errors)
    }

    /// Runs it while `body` watches it and disturbs it; returns when it has ended.
    func run(_ body: @escaping @Sendable (RunningProcess) async throws -> Void) async throws -> Answer {
        let folder = try TemporaryFolder()
        let files = (output: folder.path + "/output", errors: folder.path + "/errors")
        let redirected = #"exec >"$1" 2>"$2" && shift 2 && exec "$@""#
        let background = try await BackgroundProgram(
            ["/bin/sh", "-c", redirected, "sh", files.output, files.errors, program] + arguments,
            environment: environment,
            in: directory
        )
        defer { background.stop() }
        let running = RunningProcess(process: background.processID, output: files.output, errors: files.errors)
        try await withThrowingTaskGroup { group in
            group.addTask {
                try await body(running)
                while !running.hasEnded { try await Task.sleep(for: .milliseconds(10)) }
            }
            group.addTask {
                try await Task.sleep(for: deadline)
                throw tooLate
            }
            defer { group.cancelAll() }
            try await group.next()
        }
        let code = try await background.wait()
        Transcript.noteRunbook(endedIn: text(of: files.output), state: environment["ROLLBOOK_STATE_DIR"])
        if code == -9, ["run", "resume"].contains(arguments.first) {
            Transcript.noteKill(state: environment["ROLLBOOK_STATE_DIR"])
        }
        return Answer(command: summary, code: code, output: text(of: files.output), errors: text(of: files.errors))
    }

    private var summary: String {
        ([program.split(separator: "/").last.map(String.init) ?? program] + arguments).joined(separator: " ")
    }

    private var tooLate: TooLate { TooLate(description: "\(summary) did not end within \(deadline)") }
}

/// A program while it runs.
struct RunningProcess: Sendable {
    fileprivate let process: Int32
    fileprivate let output: String
    fileprivate let errors: String

    /// Nobody has waited for it yet, so its number is still its own.
    var hasEnded: Bool {
        guard let end = text(of: "/proc/\(process)/stat").split(separator: ") ").last else { return true }
        return end.hasPrefix("Z")
    }

    func kill() throws { try send(SIGKILL) }
    func terminate() throws { try send(SIGTERM) }
    func interrupt() throws { try send(SIGINT) }
    func send(_ signal: Int32) throws { try #require(Glibc.kill(process, signal) == 0) }

    /// Waits until one line on either stream holds all of `words`, and returns that line.
    @discardableResult
    func line(with words: String..., within limit: Duration = .seconds(60)) async throws -> String {
        try await line(within: limit, "with \(words)") { line in words.allSatisfy { line.contains($0) } }
    }

    /// Waits until one line on either stream holds one of `words`.
    func line(withAny words: String..., within limit: Duration = .seconds(60)) async throws {
        try await line(within: limit, "with one of \(words)") { line in words.contains { line.contains($0) } }
    }

    /// Waits for a line of the running program that contains `words`.
    func line(with words: String, within limit: Duration) async throws {
        try await line(within: limit, "with '\(words)'") { $0.contains(words) }
    }

    @discardableResult
    private func line(
        within limit: Duration,
        _ what: String,
        where fits: (Substring) -> Bool
    ) async throws -> String {
        let end = ContinuousClock.now + limit
        while true {
            let isLast = hasEnded
            let lines = (text(of: output) + text(of: errors)).split(separator: "\n")
            if let found = lines.first(where: fits) { return String(found) }
            guard !isLast, ContinuousClock.now < end else {
                throw TooLate(
                    description:
                        "no line \(what) \(isLast ? "before its end" : "within \(limit)"); the program said:\n\(lines.joined(separator: "\n"))"
                )
            }
            try await Task.sleep(for: .milliseconds(10))
        }
    }
}

/// A folder below /tmp that is removed with the value that holds it.
final class TemporaryFolder: Sendable {
    let path: String

    init() throws {
        path = "/tmp/rollbook-lab-tests-\(UUID().uuidString.prefix(8))"
        try FileManager.default.createDirectory(
            atPath: path,
            withIntermediateDirectories: false,
            attributes: [.posixPermissions: 0o700]
        )
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }
}

/// What a file holds; nothing when it cannot be read.
func text(of path: String) -> String {
    String(decoding: FileManager.default.contents(atPath: path) ?? Data(), as: UTF8.self)
}
