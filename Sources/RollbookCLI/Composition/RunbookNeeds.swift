import ClusterModel
import RunEngine

/// What the built-in runbooks need of a cluster: the one source of `describe` and of the manual's table.
enum RunbookNeeds {
    /// By name, each with the needs of the runbooks that it includes.
    static func shipped() throws -> [(runbook: String, needs: [ClusterNeed])] {
        let all = try RunbookSource.shipped()
        func find(_ name: String) throws -> Runbook {
            guard let found = all.first(where: { $0.name == name }) else {
                throw OperatorMessage(.fault, "a built-in runbook includes \(name), which is not built in")
            }
            return found
        }
        return try all.map { ($0.name, try WholeRunbook($0, including: find).needs) }
    }
}
