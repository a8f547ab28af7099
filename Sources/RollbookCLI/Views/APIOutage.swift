import ClusterModel
import ClusterSteps
import Journal

/// How long a run has kept all API servers from their clients.
///
/// The outage ends with the first API server that clients may use, because the others only add capacity.
struct APIOutage {
    /// The attempt of a step that has ended well.
    private struct Attempt {
        let kind: String
        let begin: JournalRecord
        var end: JournalRecord
    }

    let duration: Duration
    /// Whether the run was resumed meanwhile; its journal cannot tell whether clients were served while it was held.
    let isUpperBound: Bool

    /// Nil if the run has not stopped the API, or has not given it back yet.
    init?(_ records: [JournalRecord], _ state: RunState, kinds: [StepID: String]) {
        let role = FinishedWork.kindsOfOutage
        let attempts = Self.attempts(in: records, kinds: kinds.filter { state[$0.key]?.phase == .ok })
        let stop = records.first { record in
            guard case .stepIntent(let intent) = record.event else { return false }
            return [role.closing, role.stopping].contains(kinds[intent.step])
        }
        guard let stop else { return nil }
        let starts = attempts.filter { $0.kind == role.starting && $0.begin.number > stop.number }
        guard var end = starts.map(\.end).min(by: { $0.number < $1.number }) else { return nil }
        if attempts.contains(where: { $0.kind == role.closing }) {
            // These steps let clients in after a short check. Their end comes much later if HAProxy has a slow start.
            let opening = attempts.first { role.opening.contains($0.kind) && $0.begin.number > end.number }
            guard let opening else { return nil }
            end = opening.begin
        }
        // Only the clock spans a reboot of the admin machine.
        let byClock = Duration.milliseconds(end.time.milliseconds - stop.time.milliseconds)
        duration = max(.zero, end.boot == stop.boot ? end.uptime - stop.uptime : byClock)
        let span = stop.number...end.number
        isUpperBound = records.contains { if case .runResumed = $0.event { span.contains($0.number) } else { false } }
    }

    /// The newest attempt of each step in `kinds`, in the order in which they began.
    private static func attempts(in records: [JournalRecord], kinds: [StepID: String]) -> [Attempt] {
        var newest: [StepID: Attempt] = [:]
        for record in records {
            guard let step = record.event.step, let kind = kinds[step] else { continue }
            switch record.event {
            case .stepIntent: newest[step] = Attempt(kind: kind, begin: record, end: record)
            case .stepOutcome, .stepResolved: newest[step]?.end = record
            default: break
            }
        }
        return newest.values.sorted { $0.begin.number < $1.begin.number }
    }
}
