import RunEngine

/// A step that affects clients or destroys something; a plan warns about it before listing the stages.
protocol ConsequentialStep: Step {
    /// The impact on clients or workloads.
    var notice: String? { get }
    /// What the step destroys with these parameters.
    var losses: [String] { get }
}

extension ConsequentialStep {
    var notice: String? { nil }
    var losses: [String] { [] }
}
