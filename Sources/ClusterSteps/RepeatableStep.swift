import ClusterModel
import RunEngine

/// What a step has to say in the summary of its run, in `show` and on the run's page.
package struct StepNote: Codable, Sendable {
    package var note: String?

    init(_ note: String? = nil) { self.note = note }
}

/// A step that reaches the same end from wherever an earlier attempt was cut off, so that it needs no probe.
protocol RepeatableStep: Step where Output == StepNote {}

extension RepeatableStep {
    func probe(_ context: StepContext) async throws -> Probe<StepNote> { .notDone(detail: "it is safe to repeat") }
}

/// A fact that the run's own steps change, so that no plan relies on its value.
protocol ChangingFact: Fact {}

extension ChangingFact {
    func bound(_ value: Value) throws -> JSONValue? { nil }
}
