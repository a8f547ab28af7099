/// What a failover may cost clients, in milliseconds; from `drills:` of the inventory.
package struct DrillPolicy: Codable, Sendable, Hashable {
    /// The longest time without an answer for new connections.
    package var budget: Int64 = 5000
    /// The same for connections that were open before.
    package var keptBudget: Int64 = 10000
    /// A gap for new connections at which a drill is aborted.
    package var limit: Int64 = 15000

    package init() {}
}
