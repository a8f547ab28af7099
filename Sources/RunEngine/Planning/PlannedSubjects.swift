import ClusterModel
import Journal

/// What the steps planned so far will change on each host: a later step with the same subject is decided at its turn.
struct PlannedSubjects {
    private var changing: [HostName: [(subject: StepSubject, kind: String, isPreparation: Bool)]] = [:]
    /// The kinds of the steps that certainly have something to do, on any host.
    private(set) var kinds: Set<String> = []

    /// The step as it appears in the plan.
    mutating func check(_ planned: PlannedStep, _ step: some Step) -> PlannedStep {
        var planned = planned
        if let earlier = decider(of: planned, step.subjects) {
            planned.decision = .unknown(until: earlier)
            planned.preconditions = []
        }
        if case .change = planned.decision { kinds.insert(planned.kind) }
        switch planned.decision {
        case .change where planned.stepClass == .read, .unknown where planned.stepClass == .read: break
        case .change, .unknown:
            let isPreparation = step.traits.purpose == .preparation
            changing[planned.host, default: []] += step.subjects.map { ($0, planned.kind, isPreparation) }
        case .noop, .warning, .blocked: break
        }
        return planned
    }

    /// The kind of the last earlier step that must run before this step can be decided.
    private func decider(of planned: PlannedStep, _ subjects: [StepSubject]) -> String? {
        let earlier = changing[planned.host] ?? []
        let known = earlier.last { $0.subject != .anything && subjects.contains($0.subject) }?.kind
        switch planned.decision {
        // A step that only reads needs no new decision: it reads the current state at its turn.
        case .change where planned.stepClass == .read: return nil
        // The step has already named what it waits for.
        case .unknown: return nil
        case .change, .warning: return known
        case .blocked(let message) where message.code != .refused: return nil
        case .noop, .blocked:
            guard !subjects.isEmpty else { return nil }
            // A preparation for this step must not give the step something to do, or each would be the reason for the other.
            let causes = earlier.filter { !($0.isPreparation && planned.decision.isNothingToDo) }
            return known ?? causes.last { $0.subject == .anything || subjects.contains(.anything) }?.kind
        }
    }
}
