import ClusterModel

/// What is left to do after one plan of an upgrade across several minor versions.
package struct NextMinor: Sendable, Hashable {
    /// The versions that are still to come.
    package let versions: [String]
    /// The inputs of the next plan: this plan's non-default inputs, advanced by one minor version.
    package let inputs: [String: String]

    /// Nil if the plan is for the last minor version, or if its runbook only ever does the first.
    package init?(after plan: Plan, of runbook: Runbook) {
        guard runbook.hops == .all, let input = runbook.inputs.first(where: { $0.laterHops != nil }),
            let later = input.laterHops
        else { return nil }
        versions = (plan.inputs[later] ?? "").split(separator: ",").map(String.init)
        guard let next = versions.first else { return nil }
        var inputs = plan.inputs
        if let former = input.formerName { inputs[former] = nil }
        inputs[input.name] = next
        inputs[later] = versions.dropFirst().joined(separator: ",")
        for declared in runbook.inputs where inputs[declared.name] == declared.defaultValue {
            inputs[declared.name] = nil
        }
        self.inputs = inputs
    }
}
