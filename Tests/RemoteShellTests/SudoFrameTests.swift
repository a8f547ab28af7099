import ClusterModel
import Foundation
import RemoteShell
import Synchronization
import TestSupport
import Testing

/// A host whose sudo is a script that logs its arguments, and asks for the password `right` three times if it is given `-S`.
private struct SudoHost {
    let folder = "/tmp/rollbook-sudo-\(UUID().uuidString)"
    let archive = NumberedScripts()

    init(asksForPassword: Bool = true) throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
        let script = """
            printf '%s\\n' "$*" >>\(folder)/log
            echo 'sudo: unable to resolve host here: Name or service not known' >&2
            [ ! -e \(folder)/refuses ] || exit 1
            if [ "$1" = -S ] && \(asksForPassword); then
                for try in 1 2 3 4; do
                    [ $try != 4 ] && read -r word || exit 1
                    [ "$word" != right ] || break
                    echo >>\(folder)/failures; echo 'Sorry, try again.' >&2
                done
            fi
            while [ "$1" != -- ]; do shift; done; shift
            "$@"
            """
        try StandInProgram.write(script, to: folder + "/sudo")
    }

    func remove() { try? FileManager.default.removeItem(atPath: folder) }

    func transport(replacing: [(from: String, to: String)] = []) throws -> LocalTransport {
        LocalTransport(
            host: try #require(HostName("here")),
            folder: folder + "/records",
            replacing: [("'sudo -", "'\(folder)/sudo -")] + replacing
        )
    }

    func connection(password: String? = nil) throws -> FramedConnection {
        FramedConnection(
            try transport(),
            become: password == nil ? .sudo : .sudoWithPassword(file: "password"),
            password: password.map { Secret(Array($0.utf8)) },
            archive: archive
        )
    }

    func lines(of file: String) -> [Substring] {
        let text = (try? String(contentsOfFile: "\(folder)/\(file)", encoding: .utf8)) ?? ""
        return text.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
    }
}

/// Gives each different script the next number as its digest.
private final class NumberedScripts: ScriptArchive {
    let scripts = Mutex<[String]>([])

    func keep(_ script: String) -> String {
        scripts.withLock { scripts in
            if !scripts.contains(script) { scripts.append(script) }
            return "\(scripts.firstIndex(of: script) ?? -1)"
        }
    }
}

/// Passes on only the first bytes of standard input, as a connection that is lost does.
private struct CuttingTransport: ExecTransport {
    let base: LocalTransport
    let missing: Int

    var host: HostName { base.host }

    func exec(_ request: ExecRequest) async throws(TransportError) -> ChannelEnd {
        let whole = (try? request.input?.read(upTo: 1 << 20)) ?? []
        return try await base.exec(
            ExecRequest(
                commandLine: request.commandLine,
                input: Bytes(whole.dropLast(missing)),
                output: request.output,
                errorOutput: request.errorOutput,
                deadline: request.deadline
            )
        )
    }

    func close() async {}

    private final class Bytes: ByteSource {
        private let rest: Mutex<[UInt8]?>

        init(_ bytes: [UInt8]) { rest = Mutex(bytes) }

        func read(upTo limit: Int) -> [UInt8] { rest.withLock { $0.take() ?? [] } }
    }
}

@Suite("Commands through sudo")
struct SudoFrameTests {
    private static let values = ["", "it's", "$(id)", "line\nbreak", "\u{1F600}", "\\", "a value"]

    @Test(
        "values and input arrive whole, and a password reaches no command",
        arguments: [(nil, true), ("right", true), ("right", false)] as [(String?, Bool)]
    )
    func roundTrip(password: String?, isAskedFor: Bool) async throws {
        let host = try SudoHost(asksForPassword: isAskedFor)
        defer { host.remove() }
        let input = (0..<70_000).map { UInt8(truncatingIfNeeded: $0 &* 31) }
        let command = RemoteCommand("printf '%s\\0' \"$@\"; cat; exit 7", Self.values)
        let result = try await host.connection(password: password).run(command, input: .bytes(input), limits: .short)
        #expect(result.exitCode == 7)
        #expect(result.output.bytes == Array(Self.values.map { $0 + "\0" }.joined().utf8) + input)
    }

    @Test("sudo sees one short line with the run, the step and the digest, and no script or value")
    func logLine() async throws {
        let host = try SudoHost()
        defer { host.remove() }
        let (run, step) = (RunID("20261120T221302Z-9f3a12c4"), StepID("2.master1.file.put"))
        let command = RemoteCommand("echo the script", Self.values)
        try await CommandOrigin.$command.withValue("health") {
            _ = try await host.connection().run(command)
            _ = try await host.connection().run(RemoteCommand("true", as: .login))
            _ = try await CommandOrigin.$run.withValue(run) {
                try await CommandOrigin.$step.withValue(step) { try await host.connection().run(command) }
            }
        }
        let log = host.lines(of: "log")
        try #require(log.count == 2)
        #expect(log[0].hasSuffix(" rollbook command=health script=0"))
        #expect(log[1].hasSuffix(" rollbook run=20261120T221302Z-9f3a12c4 step=2.master1.file.put script=0"))
        #expect(log.allSatisfy { $0.count < 200 && !$0.contains("the script") && !$0.contains("a value") })
        #expect(host.archive.scripts.withLock { $0 } == ["echo the script"])
    }

    @Test("batches that differ only in their values have one digest")
    func stableDigest() async throws {
        let host = try SudoHost()
        defer { host.remove() }
        for value in ["one", "two"] {
            let batch = ProbeBatch([RemoteCommand("echo \"$1\"", [value])], names: ["test.echo"])
            let result = try await host.connection().run(batch.command)
            #expect(batch.answers(output: result.output.bytes, errorOutput: []).map { $0?.text } == [value + "\n"])
        }
        let scripts = host.archive.scripts.withLock { $0 }
        #expect(scripts.count == 1 && scripts[0].contains("# fact test.echo\n"))
    }

    @Test("an operation is logged with its own script too")
    func operation() async throws {
        let host = try SudoHost()
        defer { host.remove() }
        let record = OperationRecord(id: "a.1", epoch: nil, command: RemoteCommand("echo work"), commandDigest: "0")
        // The record would be written to this machine's own folder, so the shell must not start.
        try Data().write(to: URL(filePath: host.folder + "/refuses"))
        await #expect(throws: TransportError.self) { try await host.connection().run(record.start(timeout: 1)) }
        #expect(host.lines(of: "log").last?.hasSuffix("script=0 script=1") == true)
        #expect(host.archive.scripts.withLock { $0.last } == "echo work")
    }

    @Test("no part of a script runs if its end does not arrive", arguments: [1, 30, 39, 45, 60, 150, 250])
    func cutScript(missing: Int) async throws {
        let host = try SudoHost()
        defer { host.remove() }
        let command = RemoteCommand("echo >\"$1/ran\"\necho the last line", [host.folder])
        let connection = FramedConnection(CuttingTransport(base: try host.transport(), missing: missing), become: .sudo)
        await #expect(throws: TransportError.self) { try await connection.run(command) }
        #expect(host.lines(of: "log").count == 1 && host.lines(of: "ran").isEmpty)
    }

    @Test("after a wrong password, the check gives sudo no other line to try")
    func wrongPassword() async throws {
        let host = try SudoHost()
        defer { host.remove() }
        try await host.connection(password: "right").checkPassword()
        let wrong = try host.connection(password: "wrong")
        let error = await #expect(throws: TransportError.self) { try await wrong.checkPassword() }
        #expect(error?.kind == .becomeRefused && error?.event == "sudo refused: Sorry, try again.")
        #expect(host.lines(of: "failures").count == 1)
    }

    @Test("a sudo that reads the script together with the password is named")
    func swallowedScript() async throws {
        let host = try SudoHost()
        defer { host.remove() }
        try StandInProgram.write(#"cat >/dev/null; shift 4; "$@""#, to: host.folder + "/sudo")
        let connection = try host.connection(password: "right")
        try await connection.checkPassword()
        let error = await #expect(throws: TransportError.self) { try await connection.run(RemoteCommand("true")) }
        #expect(error?.exitCode == .refused && error?.next?.hasPrefix("sudo-rs before 0.2.7") == true)
    }

    @Test("a root shell that cannot start programs is refused, and NOEXEC is named")
    func noExec() async throws {
        let host = try SudoHost()
        defer { host.remove() }
        let connection = FramedConnection(try host.transport(replacing: [("/bin/dd", "/dev/null")]), become: .sudo)
        let error = await #expect(throws: TransportError.self) { try await connection.run(RemoteCommand("true")) }
        #expect(error?.exitCode == .refused && error?.next?.contains("NOEXEC") == true)
    }
}
