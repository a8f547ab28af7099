/// Whether a step may be sent again when its outcome is unknown.
package enum StepClass: String, Sendable, Hashable, Codable, CaseIterable {
    /// Changes nothing; repeats freely.
    case read
    /// Repeating it changes nothing more; repeats freely.
    case idempotent
    /// Runs under an operation record on the host, which makes the same operation id run at most once.
    case guarded
    /// Never repeated automatically: an operator is asked.
    case manual
}
