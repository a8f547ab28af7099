// A preparation has nothing to do if the steps that it prepares for have nothing to do.

extension Planner {
    /// The steps of a stage, with a host's preparations skipped if its other steps in the stage have nothing to do.
    ///
    /// A stage that has only preparations is kept: it prepares for other stages, or for manual work.
    static func pruningUnneededPreparations(
        _ steps: [PlannedStep],
        _ traits: [StepTraits]
    ) -> [PlannedStep] {
        let pairs = zip(steps, traits)
        let served = pairs.filter { $1.purpose == nil }.map(\.0)
        let idle = Set(served.map(\.host)).subtracting(served.filter { !$0.decision.isNothingToDo }.map(\.host))
        // These restorations have found something that an earlier run left, so that run has not closed its pairs either.
        let leftovers = pairs.filter { step, traits in
            traits.purpose == .restoration && traits.pairing == nil && !step.decision.isNothingToDo
                && !step.decision.isDecidedLater
        }
        let leftOut = Set(leftovers.map(\.0.host))
        return pairs.map { step, traits in
            guard let purpose = traits.purpose, idle.contains(step.host), !step.decision.isNothingToDo else {
                return step
            }
            if purpose == .restoration, leftOut.contains(step.host), !step.decision.isDecidedLater { return step }
            return step.withNothingToDo(because: "there is nothing to prepare it for")
        }
    }

    /// The steps of a plan, with the preparation stages skipped if all other stages have nothing to do.
    static func withoutVainStages(_ steps: [PlannedStep], _ arePreparations: [Bool]) -> [PlannedStep] {
        let served = steps.filter { !arePreparations[$0.stage] }
        guard !served.isEmpty, served.allSatisfy(\.decision.isNothingToDo) else { return steps }
        return steps.map { step in
            step.decision.isNothingToDo ? step : step.withNothingToDo(because: "no other stage has anything to do")
        }
    }
}
