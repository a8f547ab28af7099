import ClusterModel

/// Whether a step can be rolled back.
package enum Reversal: Sendable, Hashable {
    case undoable
    case nothingToUndo
    case irreversible(reason: String)
}

/// One thing a step will do, as an operator reads it in the plan.
package struct PlannedChange: Sendable, Hashable, Codable {
    package let summary: String
    /// Lines that begin with `+`, `-` or a space.
    package let diff: [String]
    /// The commands it will send, secrets never in them.
    package let commands: [String]

    package init(_ summary: String, diff: [String] = [], commands: [String] = []) {
        self.summary = summary.withLoginsMasked
        self.diff = diff.map(\.withLoginsMasked)
        self.commands = commands.map(\.withLoginsMasked)
    }
}
