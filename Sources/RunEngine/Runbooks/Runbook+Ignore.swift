import ClusterModel

extension Runbook {
    /// The inputs that a command line can set: the runbook's own, and `ignore`, which every runbook accepts.
    package var acceptedInputs: [RunbookInput] {
        let isDeclared = inputs.contains { $0.flags.contains(IgnoredNames.input) }
        guard !isDeclared else { return inputs }
        var ignore = RunbookInput(name: IgnoredNames.input, type: .strings, summary: RunbookInput.ignoreSummary)
        ignore.form = .ignoredNames
        return inputs + [ignore]
    }
}

extension RunbookInput {
    package static let ignoreSummary = "Checks and findings that must not stop the run. The refusal gives their names."
}
