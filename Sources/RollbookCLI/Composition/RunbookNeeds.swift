import ClusterModel
import RunEngine

/// What the built-in runbooks need of a cluster: the one source of `describe` and of the manual's table.
enum RunbookNeeds {
    /// By name, each with the needs of the runbooks that it includes.
    static func shipped() throws -> [(runbook: String, needs: [ClusterNeed])] {
        try RunbookSource.shippedWhole().map { ($0.runbook.name, $0.whole.needs) }
    }
}
