import ClusterModel
import ClusterSteps
import Journal
import SystemPackage

/// What Rollbook itself did on a cluster lately, for a bundle's timeline.
struct RunEvents {
    let state: String
    let cluster: ClusterID
    let since: UTCMoment

    /// The events of all readable runs: a damaged run is skipped, because a bundle is needed most when things are broken.
    var all: [LogEvent] {
        guard let folder = try? StateDirectory.existing(at: FilePath(state)),
            let runs = try? folder.outlines(of: cluster)
        else {
            return []
        }
        return runs.filter { ($0.last?.time ?? since) >= since }.flatMap { outline -> [LogEvent] in
            guard let run = try? JournalReader.verify(outline.folder) else { return [] }
            return run.records.filter { $0.time >= since }.compactMap { record in
                Self.summary(record).map {
                    LogEvent(at: record.time, place: "Rollbook", source: outline.begin.runbook, $0.weight, $0.text)
                }
            }
        }
    }

    private static func summary(_ record: JournalRecord) -> (weight: LogEvent.Weight, text: String)? {
        switch record.event {
        case .runBegin: (.change, "run \(record.run) started")
        case .runResumed: (.change, "run \(record.run) resumed")
        case .runInterrupted: (.change, "run \(record.run) interrupted")
        case .runEnd(let end):
            (
                end.exitCode == .done ? .change : .failure,
                "run \(record.run) \(end.result.rawValue), exit code \(end.exitCode.rawValue)"
            )
        case .stepIntent(let intent) where intent.stepClass != .read: (.change, "step \(intent.step)")
        case .stepOutcome(let outcome) where outcome.result != .ok && outcome.result != .skipped:
            (.failure, "step \(outcome.step) \(outcome.result.rawValue): \(outcome.message ?? "")")
        default: nil
        }
    }
}
