import ClusterModel
import RunEngine

extension StepContext {
    /// Sends HAProxy a command that has an empty answer on success.
    ///
    /// - Throws: `OperatorMessage` with HAProxy's answer, or `TransportError`.
    func tell(_ command: RemoteCommand, on balancer: Host) async throws {
        let answer = try await connection(to: balancer).run(command)
        let reply = (answer.output.text + answer.errorOutput.text).split(whereSeparator: \.isNewline)
            .first { !$0.allSatisfy(\.isWhitespace) }
        guard answer.succeeded else {
            throw OperatorMessage(.stepFailed, at: balancer.name.text, "HAProxy does not answer: \(reply ?? "silence")")
        }
        if let reply { throw OperatorMessage(.stepFailed, at: balancer.name.text, "HAProxy says: \(reply)") }
    }
}
