import Subprocess
import SystemPackage

/// A program of this machine that a test has run to its end.
package struct FinishedProgram: Sendable {
    /// Nil if a signal ended the program.
    package let exitCode: Int32?
    package let output: [UInt8]
    package let errors: String

    package var text: String { String(decoding: output, as: UTF8.self) }

    /// Runs `command`, and kills it after `timeout`.
    ///
    /// Without `environment` it gets that of the tests.
    package static func run(
        _ command: [String],
        input: String = "",
        environment: [String: String]? = nil,
        in folder: String? = nil,
        timeout: Duration = .seconds(600)
    ) async throws -> FinishedProgram {
        let variables = environment?.map { (Environment.Key(stringLiteral: $0.key), $0.value) }
        // SIGKILL would end only `timeout`, which passes SIGTERM on to the program.
        var options = PlatformOptions()
        options.teardownSequence = [.gracefulShutDown(allowedDurationToNextStep: .seconds(5))]
        let result = try await Subprocess.run(
            .path("/usr/bin/timeout"),
            arguments: Arguments(["-s", "KILL", "\(timeout.components.seconds)"] + command),
            environment: variables.map { .custom(Dictionary(uniqueKeysWithValues: $0)) } ?? .inherit,
            workingDirectory: folder.map { FilePath($0) },
            platformOptions: options,
            input: .string(input),
            output: .bytes(limit: 16 << 20),
            error: .string(limit: 16 << 20)
        )
        let exitCode: Int32? = if case .exited(let code) = result.terminationStatus { code } else { nil }
        return FinishedProgram(exitCode: exitCode, output: result.standardOutput, errors: result.standardError)
    }

    package struct Failed: Error {
        let command: [String]
        let errors: String
    }

    /// The standard output of a program that has to succeed.
    @discardableResult
    package static func output(of command: [String]) async throws -> String {
        let program = try await run(command)
        guard program.exitCode == 0 else { throw Failed(command: command, errors: program.errors) }
        return program.text
    }
}
