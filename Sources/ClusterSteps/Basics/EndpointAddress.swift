import RunEngine

/// What a name resolves to on a host; nothing if it does not.
struct EndpointAddress: ChangingFact {
    static let name = "kubernetes.endpoint"
    let command: RemoteCommand

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] { answer.text.lines.compactMap(\.words.first) }
}
