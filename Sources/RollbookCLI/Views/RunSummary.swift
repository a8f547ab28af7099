import BackupStore
import ClusterModel
import ClusterSteps
import HTMLReport
import Journal
import RunEngine

/// What a run says at its end: details on lines of their own, then what was achieved, who noticed, and what is left to do.
struct RunSummary {
    private let plan: Plan
    private let recorded: RecordedRun
    private let isBackup: Bool
    private let work: FinishedWork
    private let clients: ClientExperience

    init(_ plan: Plan, _ recorded: RecordedRun, isBackup: Bool) {
        let state = recorded.state
        self.plan = plan
        self.isBackup = isBackup
        self.recorded = recorded
        work = FinishedWork(
            plan.steps.filter { state[$0.id]?.phase == .ok }.map {
                FinishedWork.Entry($0, output: state[$0.id]?.output)
            },
            unfinished: plan.steps.filter { state[$0.id]?.isSatisfied != true }
        )
        clients = ClientExperience(plan, state)
    }

    /// The field `summary` of JSON and of notifications.
    var facts: [String] { backups.flatMap(\.self) + retention + ofSteps + health }

    /// Empty for a backup, whose cron mail has a single line.
    var details: [String] {
        guard !isBackup else { return [] }
        let parts = parts
        let all = backups.map { $0.joined(separator: ", ") } + retention.suffix(1).map { "backups: \($0)" } + ofSteps
        return all.filter { !parts.contains($0) }
    }

    /// The middle of the last line.
    var headline: String { isBackup ? facts.joined(separator: ", ") : parts.joined(separator: "; ") }

    private var isDone: Bool { recorded.state.status == .done }

    private var parts: [String] {
        // What an abandoned run had achieved is rolled back, or its problems say why not.
        let achievement = recorded.state.status == .abandoned ? nil : work.achievement
        let achieved = achievement.map { recorded.state.status == .held ? "so far \($0.text)" : $0.text }
        let noticed = [outage, achievement?.loss, requests].compactMap(\.self) + health
        let next = isDone ? achievement?.next : nil
        let notes = work.notesToRead.count { $0 != achieved && $0 != next }
        let advice = notes == 0 ? nil : "read the \(notes == 1 ? "note" : "\(notes) notes") above"
        return [achieved ?? otherWork].compactMap(\.self) + noticed + [next, advice].compactMap(\.self)
    }

    /// For a run whose steps `Achievement` does not know.
    private var otherWork: String? {
        guard isDone else { return nil }
        let done = plan.steps.filter { recorded.state[$0.id]?.phase == .ok }
        let warnings = plan.steps.count { if case .warning = $0.decision { true } else { false } }
        let remark = warnings == 0 ? "" : ", \(counted(warnings, "warning"))"
        if !plan.steps.isEmpty, plan.steps.allSatisfy({ $0.kind.hasPrefix("preflight.") }) {
            let fixes = done.count { $0.stepClass != .read }
            return "all checks passed on \(counted(Set(plan.steps.map(\.host)).count, "host"))"
                + (fixes == 0 ? "" : ", \(counted(fixes, "problem")) fixed") + remark
        }
        guard !done.isEmpty else { return "nothing had to be done" + remark }
        return "\(counted(done.count, "step")) done on \(counted(Set(done.map(\.host)).count, "host"))" + remark
    }

    /// From the first stop of the API until the load balancers open; without any, until the gates after its start have opened.
    private var outage: String? {
        let kinds = FinishedWork.kindsOfOutage
        let steps = Dictionary(plan.steps.map { ($0.id, $0) }) { first, _ in first }
        let events = recorded.records.compactMap { record in
            record.event.step.flatMap { steps[$0] }.map { (step: $0, time: record.time) }
        }
        let done = events.filter { recorded.state[$0.step.id]?.phase == .ok }
        guard let stop = done.first(where: { kinds.stopping.contains($0.step.kind) }),
            let start = done.last(where: { $0.step.kind == kinds.starting }),
            let end = done.last(where: { $0.step.kind == kinds.opening })
                ?? events.first(where: { $0.step.stage > start.step.stage })
        else { return nil }
        return "the run kept the API stopped for \(Duration.seconds(end.time.seconds - stop.time.seconds).brief)"
    }

    private var requests: String? {
        let all = clients.counts.flatMap { [$0.reads, $0.writes] + [$0.aggregated].compactMap(\.self) }
        guard let gap = all.map(\.longestGap).max() else { return nil }
        let (failed, sent) = (all.map(\.failed).reduce(0, +), all.map(\.sent).reduce(0, +))
        return "\(failed) of \(sent) requests failed, longest gap \(gap / 1000).\(gap % 1000 / 100) s"
    }

    private func outputs<Output: Decodable>(of kind: String) -> [Output] {
        plan.steps.filter { $0.kind == kind }.compactMap { try? recorded.state[$0.id]?.output?.decode(Output.self) }
    }

    private var backups: [[String]] {
        outputs(of: PublishBackup.kind).map { (output: PublishBackup.Output) in
            let reasons = output.result.reasons.isEmpty ? "" : " (\(output.result.reasons.joined(separator: "; ")))"
            return ["backup \(output.id) \(output.result.kind.rawValue)\(reasons), \(byteCount(output.bytes))"]
                + (output.revision.map { ["etcd revision \($0)"] } ?? [])
        }
    }

    private var retention: [String] {
        outputs(of: RetainBackups.kind).map { (output: RetainBackups.Output) in
            "\(output.kept) kept, \(output.removed.count) removed"
        }
    }

    private var ofSteps: [String] {
        clients.counts.map { "through the VIP \($0.text)" }
            + (clients.failures.isEmpty ? [] : ["rollbook show lists the failed requests"])
            + [work.defragmentation, work.renewal, work.oldCopies].compactMap(\.self) + recorded.state.notes(of: plan)
    }

    /// What the applications noticed, and what is new since the start of a run that is done: warnings, and findings that the operator has ignored.
    private var health: [String] {
        let findings = HealthHistory(recorded.records).newFindings(in: plan)
        let applications = [ApplicationHistory(recorded.records).summary(in: plan)].compactMap(\.self)
        guard isDone, !findings.isEmpty else { return applications }
        return applications + ["new in health: \(findings.summary)"]
    }
}
