import BackupStore
import ClusterModel
import ClusterSteps
import HTMLReport
import Journal
import RunEngine

/// What the summary line of a run says of the steps it knows.
enum RunSummary {
    static func facts(of plan: Plan, _ state: RunState) -> [String] {
        var facts: [String] = []
        for step in plan.steps where step.kind == PublishBackup.kind {
            guard let output = try? state[step.id]?.output?.decode(PublishBackup.Output.self) else { continue }
            let reasons = output.result.reasons.isEmpty ? "" : " (\(output.result.reasons.joined(separator: "; ")))"
            facts.append("backup \(output.id) \(output.result.kind.rawValue)\(reasons), \(byteCount(output.bytes))")
            if let revision = output.revision { facts.append("etcd revision \(revision)") }
        }
        for step in plan.steps where step.kind == RetainBackups.kind {
            guard let output = try? state[step.id]?.output?.decode(RetainBackups.Output.self) else { continue }
            facts.append("\(output.kept) kept, \(output.removed.count) removed")
        }
        let clients = ClientExperience(plan, state)
        facts += clients.counts.map { "through the VIP \($0.text)" }
        if !clients.failures.isEmpty { facts.append("rollbook show lists the failed requests") }
        let defragmented = plan.steps.filter { $0.kind == DefragmentEtcd.kind }.compactMap {
            try? state[$0.id]?.output?.decode(DefragmentEtcd.Output.self)
        }
        if !defragmented.isEmpty {
            let won = defragmented.reduce(0) { $0 + Int64(clamping: $1.bytesBefore) - Int64(clamping: $1.bytesAfter) }
            facts.append("\(defragmented.count) etcd members defragmented, \(byteCount(max(0, won))) freed")
        }
        let renewed = plan.steps.filter { $0.kind == RenewCertificates.kind }.compactMap { step in
            (try? state[step.id]?.output?.decode(RenewCertificates.Output.self)).map { (step.host, $0) }
        }
        if let end = renewed.compactMap(\.1.firstEnd).min() {
            let count = "\(counted(renewed.count, "master"))"
            facts.append("certificates of \(count) renewed, the first expires on \(end.description.prefix(10))")
        }
        let copies = renewed.flatMap { host, output in output.copies.map { "\($0) on \(host)" } }
        if !copies.isEmpty { facts.append("old copies of admin.conf: \(copies.joined(separator: ", "))") }
        return facts + state.notes(of: plan)
    }

    /// What the applications noticed, and what is new since the start of a run that is done: warnings, and findings that the operator has ignored.
    static func health(of plan: Plan, _ recorded: RecordedRun) -> [String] {
        let findings = HealthHistory(recorded.records).newFindings(in: plan)
        let applications = [ApplicationHistory(recorded.records).summary(in: plan)].compactMap(\.self)
        guard recorded.state.status == .done, !findings.isEmpty else { return applications }
        return applications + ["new in health: \(findings.summary)"]
    }
}
