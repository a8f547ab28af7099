import ClusterModel
import Synchronization

/// Reads facts for one decision, and notes the trouble that they show.
///
/// So a step or gate need not know which of its refusals an election or a timeout can cause.
final class TroubleWatch: FactReader {
    private let reader: any FactReader
    private let seen = Mutex<Set<Trouble>>([])

    init(_ reader: any FactReader) { self.reader = reader }

    var cluster: Cluster { reader.cluster }
    func view<View>(_ type: View.Type) throws -> View { try reader.view(type) }
    func survey<S: Survey>(_ type: S.Type) async -> S { await reader.survey(type) }
    func readAhead(_ requests: [FactRequest]) async { await reader.readAhead(requests) }

    func read<F: Fact>(_ fact: F, on host: HostName) async throws(FactFailure) -> F.Value {
        do throws(FactFailure) {
            let value = try await reader.read(fact, on: host)
            if let trouble = (value as? any TroubleReporting)?.trouble { note(trouble) }
            return value
        } catch {
            note(error.message.isPassing ? .passing : .lasting)
            throw error
        }
    }

    private func note(_ trouble: Trouble) { seen.withLock { _ = $0.insert(trouble) } }

    /// The refusal, marked as passing if all trouble is.
    ///
    /// Lasting trouble often causes what looks like passing trouble: the only member that is left of etcd has no leader.
    func marking(_ refusal: OperatorMessage) -> OperatorMessage {
        let troubles = seen.withLock { $0 }
        guard !troubles.contains(.lasting) else { return refusal.passing(if: false) }
        return refusal.passing(if: refusal.isPassing || troubles.contains(.passing))
    }

    /// What a step decides on these facts; a refusal is marked.
    func decision(of step: any Step, on target: StepTarget) async -> Decision {
        switch await Planner.decision(of: step, self, target) {
        case .blocked(let message): .blocked(marking(message))
        case .blockedUntil(let kind, let message): .blockedUntil(kind: kind, marking(message))
        case let other: other
        }
    }

    /// A verdict that waiting cannot change stays unmarked.
    func marking(_ verdict: GateVerdict) -> GateVerdict {
        switch verdict {
        case .closed(let message): .closed(marking(message))
        case .findings(let messages, false, let remarks):
            .findings(messages.map { marking($0) }, isFinal: false, remarks: remarks)
        case .open, .refused, .findings: verdict
        }
    }
}
