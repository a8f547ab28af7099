/// A refusal that rests on a guess about software that Rollbook does not control.
///
/// The operator may know better, so `--ignore` with the name turns the refusal into a warning. The names are permanent.
package enum Guess: String, Sendable, Hashable, CaseIterable {
    /// A PodDisruptionBudget allows no eviction now, and no operator seems to manage it.
    case disruptionBudget = "pod-disruption-budget"
}
