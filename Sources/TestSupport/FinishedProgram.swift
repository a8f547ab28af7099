import Subprocess
import SystemPackage

/// A program of this machine that a test has run to its end.
package struct FinishedProgram: Sendable {
    /// The exit code, or minus the number of the signal that ended the program.
    package let status: Int32
    package let output: [UInt8]
    package let errors: String

    /// Nil if a signal ended the program.
    package var exitCode: Int32? { status < 0 ? nil : status }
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
        // SIGKILL would end only `timeout`, which passes SIGTERM on to the program.
        var options = PlatformOptions()
        options.teardownSequence = [.gracefulShutDown(allowedDurationToNextStep: .seconds(5))]
        let result = try await Subprocess.run(
            .path("/usr/bin/timeout"),
            arguments: Arguments(["-s", "KILL", "\(timeout.components.seconds)"] + command),
            environment: .only(environment),
            workingDirectory: folder.map { FilePath($0) },
            platformOptions: options,
            input: .string(input),
            output: .bytes(limit: 256 << 20),
            error: .string(limit: 256 << 20)
        )
        return FinishedProgram(
            status: result.terminationStatus.number,
            output: result.standardOutput,
            errors: result.standardError
        )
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

extension Environment {
    /// These variables, or without them those of the tests.
    static func only(_ variables: [String: String]?) -> Self {
        guard let variables else { return .inherit }
        return .custom(Dictionary(uniqueKeysWithValues: variables.map { (Key(stringLiteral: $0.key), $0.value) }))
    }
}

extension TerminationStatus {
    var number: Int32 {
        switch self {
        case .exited(let code): Int32(code)
        case .signaled(let signal): -Int32(signal)
        }
    }
}
