import ClusterModel
import RunEngine

/// What runbooks need of a cluster: the one source of `describe`, of the repairs in `health`, and of the manual's table.
enum RunbookNeeds {
    /// By name, each with the needs of the runbooks that it includes.
    static func shipped() throws -> [(runbook: String, needs: [ClusterNeed])] {
        try RunbookSource.shippedWhole().map { ($0.runbook.name, $0.whole.needs) }
    }

    /// Of the runbook that `run` would take; none if it cannot be loaded, which `run` then says.
    static func of(_ name: String, in source: RunbookSource) -> [ClusterNeed] {
        (try? WholeRunbook(source.find(name).runbook) { try source.find($0).runbook })?.needs ?? []
    }
}
