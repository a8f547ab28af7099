import ClusterModel
import ClusterSteps
package import Journal
package import RunEngine

extension RunState {
    /// What the steps that are done have to say, in plan order, each text once.
    package func notes(of plan: Plan, inDetail: Bool = false) -> [String] {
        var seen: Set<String> = []
        return plan.steps.compactMap { try? self[$0.id]?.output?.decode(StepNote.self) }.flatMap {
            ($0.note.map { [$0] } ?? []) + (inDetail ? $0.details ?? [] : [])
        }.filter {
            seen.insert($0).inserted
        }
    }
}
