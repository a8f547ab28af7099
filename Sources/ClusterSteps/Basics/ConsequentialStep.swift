import RunEngine

/// A step that people outside the run notice, or that loses something; a plan says so before its stages.
protocol ConsequentialStep: Step {
    /// What clients or workloads notice of it.
    var notice: String? { get }
    /// What is gone afterwards, with these parameters.
    var losses: [String] { get }
}

extension ConsequentialStep {
    var notice: String? { nil }
    var losses: [String] { [] }
}
