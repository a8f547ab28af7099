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
    private let hasRollback: Bool
    private let work: FinishedWork
    private let clients: ClientExperience

    init(_ plan: Plan, _ recorded: RecordedRun, isBackup: Bool) {
        let state = recorded.state
        self.plan = plan
        self.isBackup = isBackup
        self.recorded = recorded
        let undone = Set(plan.steps.filter { $0.undoID.flatMap { state[$0] } != nil }.map(\.id))
        hasRollback = !undone.isEmpty
        work = FinishedWork(
            plan.steps.filter { state[$0.id]?.phase == .ok && !undone.contains($0.id) }
                .map { FinishedWork.Entry($0, output: state[$0.id]?.output) },
            unfinished: plan.steps.filter { state[$0.id]?.isSatisfied != true || undone.contains($0.id) },
            attempted: plan.steps.filter { [.started, .unknown, .failed].contains(state[$0.id]?.phase) },
            in: plan.cluster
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
        let achievement = work.achievement
        let leftOut = plan.without.map { "without \($0.map(\.text).shortened(to: 5))" }
        let noticed = [outage, achievement?.loss, requests].compactMap(\.self) + health

        let isOver = isDone || recorded.state.status == .partial
        let next = isOver ? achievement?.next : nil
        let warnings = plan.steps.count { if case .warning = $0.decision { true } else { false } }
        let notes = work.notesToRead.count { $0 != achievement?.text && $0 != next }
        let ofScripts = stepWarnings.count
        let left = [
            next, warnings == 0 ? nil : "the plan has \(counted(warnings, "warning"))",
            ofScripts == 0 ? nil : "read the \(ofScripts == 1 ? "warning" : "\(ofScripts) warnings") above",
            notes == 0 ? nil : "read the \(notes == 1 ? "note" : "\(notes) notes") above",
        ]
        return [achieved(achievement?.text), leftOut].compactMap(\.self) + noticed + left.compactMap(\.self)
    }

    private func achieved(_ text: String?) -> String? {
        switch recorded.state.status {
        case .done: text ?? otherWork
        case .partial: text
        case .abandoned: text.map { "not rolled back: \($0)" }
        case .held, .open, .notBegun: hasRollback ? "the rollback is not finished" : text.map { "so far \($0)" }
        }
    }

    /// For a run whose steps `Achievement` does not know.
    private var otherWork: String {
        let done = plan.steps.filter { recorded.state[$0.id]?.phase == .ok }
        if !plan.steps.isEmpty, plan.steps.allSatisfy({ $0.kind.hasPrefix("preflight.") }) {
            // A check that is turned off, or that only warns, has not passed.
            let fixes = done.count { $0.stepClass != .read && $0.parameters["fix"] == .bool(true) }
            return "no check failed on \(counted(Set(plan.steps.map(\.host)).count, "host"))"
                + (fixes == 0 ? "" : ", \(counted(fixes, "problem")) fixed")
        }
        // A step with a warning may have left work undone.
        guard !done.isEmpty else { return "nothing was changed" }
        let hosts = Set(done.map(\.host)).subtracting([.controller])
        return "\(counted(done.count, "step")) done on \(hosts.isEmpty ? "this machine" : counted(hosts.count, "host"))"
    }

    private var outage: String? {
        guard let outage = APIOutage(recorded.records, recorded.state, kinds: plan.kindsOfSteps) else { return nil }
        return "the run kept the API stopped for \(outage.isUpperBound ? "at most " : "")\(outage.duration.brief)"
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
            + stepWarnings
    }

    private var stepWarnings: [String] {
        StepWarning.all(in: recorded.records).map { "warning for \($0.host): \($0.text)" }
    }

    /// What the applications noticed, and what is new since the start of a run that is done: warnings, and findings that the operator has ignored.
    private var health: [String] {
        let findings = HealthHistory(recorded.records).newFindings(in: plan)
        let applications = [ApplicationHistory(recorded.records).summary(in: plan)].compactMap(\.self)
        guard isDone, !findings.isEmpty else { return applications }
        return applications + ["new in health: \(findings.summary)"]
    }
}
