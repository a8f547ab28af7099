package import ClusterModel
package import RunEngine

/// What the steps of a run have done, by their kinds, so that a runbook of the user's own gets the same result as a built-in one.
package struct FinishedWork {
    package struct Entry {
        let step: PlannedStep
        let output: JSONValue?

        package init(_ step: PlannedStep, output: JSONValue?) {
            self.step = step
            self.output = output
        }

        func parameter(_ name: String) -> String? { step.parameters[name]?.stringValue }
        var note: String? { try? output?.decode(StepNote.self).note }
    }

    let entries: [Entry]
    /// The steps that have neither ended well nor been skipped.
    let unfinished: [PlannedStep]
    /// Those of `unfinished` that may have changed their host: they have failed, or their outcome is unknown.
    let attempted: [PlannedStep]
    let cluster: Cluster

    package init(_ entries: [Entry], unfinished: [PlannedStep], attempted: [PlannedStep] = [], in cluster: Cluster) {
        self.cluster = cluster
        self.attempted = attempted
        self.entries = entries
        self.unfinished = unfinished.filter { !$0.decision.isNothingToDo }
    }

    func entries(of kinds: String...) -> [Entry] { entries.filter { kinds.contains($0.step.kind) } }

    /// Only the steps with this parameter.
    func inPhase(_ phase: String) -> FinishedWork {
        FinishedWork(
            entries.filter { $0.parameter("phase") == phase },
            unfinished: unfinished.filter { $0.parameters["phase"]?.stringValue == phase },
            in: cluster
        )
    }

    func outputs<S: Step>(of type: S.Type) -> [S.Output] {
        entries(of: S.kind).compactMap { try? $0.output?.decode(S.Output.self) }
    }

    /// The hosts that have finished all steps of these kinds: `master2`, `5 nodes`, or `2 of 5 nodes` while others have some left.
    ///
    /// Nil if no such step is done.
    func hosts(_ noun: String, of kinds: String...) -> String? {
        let started = Set(entries.filter { kinds.contains($0.step.kind) }.map(\.step.host))
        let waiting = Set(unfinished.filter { kinds.contains($0.kind) }.map(\.host))
        guard let first = started.first else { return nil }
        guard waiting.isEmpty else {
            return "\(started.subtracting(waiting).count) of \(counted(started.union(waiting).count, noun))"
        }
        return started.count == 1 ? first.text : counted(started.count, noun)
    }

    /// The notes that may ask for attention; the others only confirm what the achievement says.
    package var notesToRead: [String] {
        let confirming = [
            InitCluster.kind, JoinNode.kind, ProveNetwork.kind, ProveBackup.kind,
            RecoverCertificates.kind, RecoverEtcdMember.kind, InstallCertificates.kind, RotateAuthorities.kind,
            DrillFault.kind,
        ]
        return entries.filter { !confirming.contains($0.step.kind) }.compactMap(\.note).uniqued
    }
}
