import ClusterModel

/// What is left to do when a plan was for one hop of several.
package struct NextHop: Sendable, Hashable {
    /// The versions that are still to come.
    package let versions: [String]
    /// For the next plan: those of this one that are not defaults, moved on by one hop.
    package let inputs: [String: String]

    /// Nil if the plan is for the last hop, or its runbook only ever does the first.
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
