import ClusterModel
import RunEngine

extension StepContext {
    /// Gives HAProxy a command whose answer is nothing when it was obeyed.
    ///
    /// - Throws: `OperatorMessage` with what HAProxy said, or `TransportError`.
    func tell(_ command: RemoteCommand, on balancer: Host) async throws {
        let answer = try await connection(to: balancer).run(command)
        let said = (answer.output.text + answer.errorOutput.text).split(whereSeparator: \.isNewline)
            .first { !$0.allSatisfy(\.isWhitespace) }
        guard answer.succeeded else {
            throw OperatorMessage(.stepFailed, at: balancer.name.text, "HAProxy does not answer: \(said ?? "silence")")
        }
        if let said { throw OperatorMessage(.stepFailed, at: balancer.name.text, "HAProxy says: \(said)") }
    }
}
