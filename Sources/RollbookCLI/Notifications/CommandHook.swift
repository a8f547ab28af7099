import Subprocess

/// An operator's command that is notified of a run: fixed arguments, the notice on standard input, no shell.
struct CommandHook: Sendable {
    let words: [String]

    func run(_ notice: String) async throws {
        guard let program = words.first else { return }
        let status = try await QuietProgram(words: words).runSilently(reading: notice + "\n")
        switch status {
        case .exited(0): return
        case .exited(126), .exited(127): throw HTTPCall.Failure(description: "\(program) cannot be run")
        case .exited(let code): throw HTTPCall.Failure(description: "\(program) exited with code \(code)")
        default: throw HTTPCall.Failure(description: "\(program) was killed")
        }
    }
}
