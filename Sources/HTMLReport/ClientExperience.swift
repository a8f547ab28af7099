package import ClusterModel
package import ClusterSteps
package import Journal
package import RunEngine

/// What clients of the VIP noticed of a run, with each failed request beside the steps that ran then.
package struct ClientExperience {
    package struct Failure {
        package let requests: FailedRequests
        package let during: [StepID]
        /// The last step that had ended, if none was running: the run waited for a gate, or was stopped.
        package let after: StepID?

        package var text: String {
            let more = during.count > 3 ? " and \(during.count - 3) more" : ""
            let steps = during.prefix(3).map(\.text).joined(separator: ", ") + more
            let when = during.isEmpty ? after.map { " after \($0)" } ?? "" : " during \(steps)"
            return "\(requests.from)\(when): \(requests.text)"
        }
    }

    /// One for each report that measured something.
    package let counts: [AvailabilityCount]
    package let failures: [Failure]

    /// Without `records`, failures have no steps beside them.
    package init(_ plan: Plan, _ state: RunState, records: [JournalRecord] = []) {
        counts = plan.steps.filter { $0.kind == ReportAvailability.kind }
            .compactMap { try? state[$0.id]?.output?.decode(AvailabilityCount.self) }
            .filter { !$0.isEmpty }
        let failed = plan.steps.flatMap { step in
            state[step.id]?.output.map { FailedRequests.recorded(in: $0, of: step) } ?? []
        }
        let attempts = failed.isEmpty ? [] : Attempt.all(in: records)
        failures = failed.sorted { $0.from < $1.from }.map { requests in
            let during = attempts.filter { $0.began <= requests.until && requests.from <= $0.ended ?? requests.from }
            let before = attempts.last { $0.began <= requests.until }
            return Failure(requests: requests, during: during.map(\.step), after: during.isEmpty ? before?.step : nil)
        }
    }

    /// The counts, then the failures.
    package var lines: [String] { counts.map(\.text) + failures.map(\.text) }

    private struct Attempt {
        let step: StepID
        let began: UTCMoment
        /// Nil while the outcome is not recorded; a step continues on its host if the admin machine dies.
        var ended: UTCMoment?

        static func all(in records: [JournalRecord]) -> [Attempt] {
            var attempts: [Attempt] = []
            var open: [StepID: Int] = [:]
            for record in records {
                guard let step = record.event.step else { continue }
                if let index = open.removeValue(forKey: step) { attempts[index].ended = record.time }
                guard case .stepIntent = record.event else { continue }
                open[step] = attempts.count
                attempts.append(Attempt(step: step, began: record.time))
            }
            return attempts
        }
    }
}
