package import ClusterModel
import Subprocess
import SystemPackage

/// A shell on this machine that takes files and commands, one at a time.
///
/// Guarantee: when Rollbook's end of the pipe closes, for any reason, all processes in the workroom stop and its files are
/// removed. Files and output pass only through that pipe, so Rollbook never opens a file from the workroom by its path.
package final class Workroom {
    /// The exit code and output of a command in the workroom.
    package struct Answer: Sendable {
        package let exitCode: Int32
        package let output: [UInt8]
        package let errors: String

        package var text: String { String(decoding: output, as: UTF8.self) }
        package var complaint: String { ChildProcess.Result(exitCode: exitCode, output: "", errors: errors).complaint }
        /// Whether the exit code means that the shell could not start the command, or that a signal killed it.
        var wasCutOff: Bool { exitCode >= 126 }
    }

    /// Requests are `put SIZE NAME` and `run SIZE`, each followed by SIZE bytes.
    ///
    /// An answer is `CODE SIZE SIZE`, followed by that many bytes of standard error and of standard output. Commands run in the
    /// background, so that the shell notices the end of its input at once.
    private static let shell = #"""
        umask 077
        room=$1
        cd "$room" || exit
        exec 2>/dev/null
        leave() {
            [ "$$" != 1 ] || kill -KILL -1
            rm -rf -- "$room"
            [ "$$" != 1 ] || exit 0
            kill -KILL 0
        }
        trap leave HUP INT PIPE TERM
        answer() {
            header="$1 $(wc -c <.errors) $(wc -c <.output)"
            # The next request may come as soon as the last byte is read, and its files must not be the ones removed.
            { rm .errors .output; echo "$header"; cat <&3; cat <&4; } 3<.errors 4<.output
        }
        # What does not fit is still read: it must not be taken for requests.
        receive() { head -c "$1" | { cat >"$2" || { cat >/dev/null; false; }; }; }
        echo ready
        while read -r verb size name; do
            case $verb in
            put) receive "$size" "$name" >.output 2>.errors; answer "$?" ;;
            run) command=$(head -c "$size"); { sh -c "$command" >.output 2>.errors; answer "$?"; } </dev/null & ;;
            esac
        done
        leave
        """#

    package let time: any TimeSource
    /// Whether binaries that came from a host may run here.
    let isIsolated: Bool
    private let requests: StandardInputWriter
    private var answers: SubprocessOutputSequence.Iterator
    private var unread: ArraySlice<UInt8> = []

    private init(
        _ requests: StandardInputWriter,
        _ answers: SubprocessOutputSequence,
        _ isIsolated: Bool,
        _ time: any TimeSource
    ) {
        self.requests = requests
        self.answers = answers.makeAsyncIterator()
        self.isIsolated = isIsolated
        self.time = time
    }

    /// Opens a room for as long as `work` takes, and at most for `deadline`; `purpose` names it in messages.
    static func open<Value: Sendable>(
        _ walls: WorkroomWalls,
        for purpose: String,
        deadline: Duration,
        time: any TimeSource,
        _ work: @escaping @Sendable (Workroom) async throws -> Value
    ) async throws(BackupError) -> Value {
        try await withDeadline(deadline, of: purpose, time: time) {
            do { return try await enter(by: walls.entry, walls, time, work) } catch let first as NotOpened {
                guard let fallback = walls.fallback else { throw walls.failure(first.output) }
                do { return try await enter(by: fallback, walls, time, work) } catch is NotOpened {
                    throw walls.failure(first.output)
                }
            }
        }
    }

    /// The room's shell did not start, so no work was done.
    private struct NotOpened: Error { let output: String }

    private static func enter<Value: Sendable>(
        by entry: [String],
        _ walls: WorkroomWalls,
        _ time: any TimeSource,
        _ work: @escaping @Sendable (Workroom) async throws -> Value
    ) async throws -> Value {
        var options = PlatformOptions()
        options.createSession = true
        // The first signal does nothing: it gives the shell time to see the end of its input, and to clean up.
        options.teardownSequence = [
            .send(signal: .resume, allowedDurationToNextStep: .seconds(10)),
            .send(signal: .kill, toProcessGroup: true, allowedDurationToNextStep: .seconds(1)),
        ]
        let command = entry + ["/bin/sh", "-c", shell, "sh", walls.folder]
        let run = try await Subprocess.run(
            .path(FilePath(command[0])),
            arguments: Arguments(Array(command.dropFirst())),
            environment: ChildProcess.environment,
            platformOptions: options,
            input: .inputWriter,
            output: .sequence,
            error: .combinedWithOutput
        ) { execution -> Result<Value, any Error> in
            let room = Workroom(execution.standardInputWriter, execution.standardOutput, walls.isIsolated, time)
            let outcome: Result<Value, any Error>
            do {
                let greeting = try await room.line()
                guard greeting == "ready" else { throw NotOpened(output: greeting) }
                outcome = .success(try await work(room))
            } catch {
                outcome = .failure(Task.isCancelled ? CancellationError() : error)
            }
            try? await execution.standardInputWriter.finish()
            return outcome
        }
        return try run.closureResult.get()
    }

    /// Runs a command to completion.
    package func run(_ words: [String]) async throws -> Answer {
        var output: [UInt8] = []
        let answer = try await run(words) { piece in
            guard output.count + piece.count <= 512 << 20 else {
                throw BackupError.toolFailed(words[0], why: "it printed more than 512 MiB")
            }
            output += piece
        }
        return Answer(exitCode: answer.exitCode, output: output, errors: answer.errors)
    }

    /// Runs a command to completion, and passes its output to `sink` piece by piece.
    package func run(_ words: [String], into sink: (ArraySlice<UInt8>) throws -> Void) async throws -> Answer {
        let command = Array(words.map { "'" + $0.replacing("'", with: #"'\''"#) + "'" }.joined(separator: " ").utf8)
        _ = try await requests.write(Array("run \(command.count)\n".utf8) + command)
        return try await answer(into: sink)
    }

    /// Runs a script of our own, with its values as `$1`, `$2`, …, and throws unless it succeeds.
    @discardableResult
    package func require(_ script: StaticString, _ values: [String] = []) async throws -> String {
        let answer = try await run(["sh", "-c", script.description, "sh"] + values)
        guard answer.exitCode == 0 else { throw BackupError.toolFailed("the temporary folder", why: answer.complaint) }
        return answer.text
    }

    /// Passes a file to `sink` piece by piece, without a second copy of it in the room.
    func read(_ path: String, into sink: (ArraySlice<UInt8>) throws -> Void) async throws {
        // The shell sends whatever file has this name.
        let answer = try await run(["sh", "-c", #"ln "$0" .link && mv .link .output || cat "$0""#, path], into: sink)
        guard answer.exitCode == 0 else { throw BackupError.toolFailed(path, why: answer.complaint) }
    }

    /// Starts a server that runs until the room closes.
    package func start(_ name: String, _ words: [String]) async throws {
        try await require(
            #"name=$1; shift; { "$@" >"$name.log" 2>&1; echo "$?" >"$name.ended"; } >/dev/null 2>&1 &"#,
            [name] + words
        )
    }

    /// The last lines of a server's log, whether the server has exited, and whether SIGKILL stopped it.
    package func log(of name: String) async throws -> (lines: [String], hasEnded: Bool, wasKilled: Bool) {
        let script: StaticString = #"grep -s . "$1.ended" || echo runs; tail -n 400 "$1.log" || :"#
        let lines = try await require(script, [name]).split(separator: "\n").map(String.init)
        return (Array(lines.dropFirst()), lines.first != "runs", lines.first == "137")
    }

    package func put(_ text: String, as name: String) async throws { try await put(Array(text.utf8), as: name) }

    package func put(_ bytes: [UInt8], as name: String) async throws {
        try await put(Int64(bytes.count), as: name) { offset, count in Array(bytes[Int(offset)..<Int(offset) + count]) }
    }

    func put(_ file: FileDescriptor, as name: String) async throws {
        try await put(try file.seek(offset: 0, from: .end), as: name) { try file.readBytes(at: $0, upTo: $1) }
    }

    private func put(_ size: Int64, as name: String, from read: (Int64, Int) throws -> [UInt8]) async throws {
        _ = try await requests.write(Array("put \(size) \(name)\n".utf8))
        var offset: Int64 = 0
        while offset < size {
            let piece = try read(offset, Int(min(size - offset, 1 << 20)))
            guard !piece.isEmpty else { throw BackupError.toolFailed(name, why: "it became shorter while it was read") }
            _ = try await requests.write(piece)
            offset += Int64(piece.count)
        }
        let answer = try await answer { _ in }
        guard answer.exitCode == 0 else { throw BackupError.toolFailed(name, why: answer.complaint) }
    }

    private func answer(into sink: (ArraySlice<UInt8>) throws -> Void) async throws -> Answer {
        let numbers = try await line().split(separator: " ").compactMap { Int($0) }
        guard numbers.count == 3, let code = Int32(exactly: numbers[0]) else { throw Self.broken }
        var errors: [UInt8] = []
        // The end of a long error output is the most useful part.
        try await read(numbers[1]) { errors = Array((errors + $0).suffix(1 << 20)) }
        try await read(numbers[2], into: sink)
        return Answer(exitCode: code, output: [], errors: String(decoding: errors, as: UTF8.self))
    }

    private func read(_ count: Int, into sink: (ArraySlice<UInt8>) throws -> Void) async throws {
        var left = count
        while left > 0 {
            guard try await fill() else { throw Self.broken }
            let piece = unread.prefix(left)
            unread = unread.dropFirst(piece.count)
            left -= piece.count
            try sink(piece)
        }
    }

    private func line() async throws -> String {
        var bytes: [UInt8] = []
        while bytes.count < 4096, try await fill(), let byte = unread.popFirst(), byte != UInt8(ascii: "\n") {
            bytes.append(byte)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// False at the end of the room's output.
    private func fill() async throws -> Bool {
        while unread.isEmpty {
            guard let buffer = try await answers.next(isolation: #isolation) else { return false }
            unread = [UInt8](buffer)[...]
        }
        return true
    }

    private static let broken = BackupError.toolFailed(
        "the temporary folder",
        why: "its shell has exited; memory or space may have run out"
    )
}
