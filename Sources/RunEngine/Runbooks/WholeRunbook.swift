package import ClusterModel

/// A runbook with the stages of the runbooks it includes in their place.
package struct WholeRunbook: Sendable {
    package private(set) var stages: [RunbookStage] = []
    /// Digests of the included runbooks, at any depth, by name.
    package private(set) var digests: [String: String] = [:]

    /// The inputs of the runbook itself: only those can be set.
    package let inputs: [RunbookInput]
    /// The inputs of the included runbooks, which get the values of the inputs with the same names.
    private(set) var includedInputs: [RunbookInput] = []
    /// Whether a run compares the cluster's health with that before it.
    package private(set) var comparesHealth = false
    /// Whether it, or a runbook that it includes, repairs a broken cluster.
    private(set) var isRecovery = false
    /// The needs of the runbook itself, and of those that it includes.
    package private(set) var needs: [ClusterNeed] = []

    /// Finds the runbooks that are included with `find`.
    ///
    /// - Throws: what `find` throws, and `OperatorMessage` with code `invalidInput` when runbooks include each other.
    package init(_ runbook: Runbook, including find: (String) throws -> Runbook) throws {
        inputs = runbook.acceptedInputs
        stages = try expand(runbook, within: [], find)
        comparesHealth =
            runbook.comparesHealth ?? (comparesHealth || isRecovery || stages.contains(where: \.comparesHealth))
    }

    /// Kinds of all steps.
    package var kinds: Set<String> { Set(stages.flatMap(\.steps).map(\.kind)) }

    private mutating func expand(
        _ runbook: Runbook,
        within outer: [String],
        _ find: (String) throws -> Runbook
    ) throws -> [RunbookStage] {
        guard !outer.contains(runbook.name) else {
            throw OperatorMessage(.invalidInput, at: runbook.name, "runbooks include each other in a cycle")
        }
        if runbook.isRecovery { isRecovery = true }
        needs = (needs + runbook.needs).uniqued
        return try runbook.stages.flatMap { stage in
            guard let name = stage.include else { return [stage] }
            let included = try find(name)
            digests[name] = included.digest
            includedInputs += included.inputs
            if included.comparesHealth == true { comparesHealth = true }
            return try expand(included, within: outer + [runbook.name], find).map {
                $0.standing(for: stage, from: included)
            }
        }
    }
}
