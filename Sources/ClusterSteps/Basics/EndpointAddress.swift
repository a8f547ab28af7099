import RunEngine

/// The addresses that a name resolves to on a host; empty if the name does not resolve.
struct EndpointAddress: ChangingFact {
    static let name = "kubernetes.endpoint"
    let command: RemoteCommand

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] { answer.text.lines.compactMap(\.words.first) }
}
