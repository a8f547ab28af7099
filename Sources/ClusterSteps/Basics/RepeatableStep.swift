import ClusterModel
import RunEngine

/// A step's note for the summary of its run, for `show` and for the run's page.
package struct StepNote: Codable, Sendable {
    package var note: String?
    /// More lines, for `show` and the page only.
    package var details: [String]?

    init(_ note: String? = nil) { self.note = note?.withLoginsMasked }
}

/// A step that reaches the same result wherever an earlier attempt was interrupted, so that it needs no probe.
protocol RepeatableStep: Step where Output == StepNote {}

extension RepeatableStep {
    func probe(_ context: StepContext) async throws -> Probe<StepNote> { .notDone(detail: "it is safe to repeat") }
}

/// A fact that the run's own steps change, so that no plan relies on its value.
protocol ChangingFact: Fact {}

extension ChangingFact {
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

/// Reads facts without making the plan rely on them.
struct UnboundFacts: FactReader {
    private struct Unbound<Base: Fact>: ChangingFact {
        static var name: String { Base.name }
        let base: Base
        var command: RemoteCommand { base.command }

        func parse(_ answer: ProbeBatch.Answer) throws -> Base.Value { try base.parse(answer) }
    }

    private let reader: any FactReader

    init(_ reader: any FactReader) { self.reader = reader }

    var cluster: Cluster { reader.cluster }
    func view<View>(_ type: View.Type) throws -> View { try reader.view(type) }
    func survey<S: Survey>(_ type: S.Type) async -> S { await reader.survey(type) }
    func readAhead(_ requests: [FactRequest]) async { await reader.readAhead(requests) }
    func read<F: Fact>(_ fact: F, on host: HostName) async throws(FactFailure) -> F.Value {
        try await reader.read(Unbound(base: fact), on: host)
    }
}
