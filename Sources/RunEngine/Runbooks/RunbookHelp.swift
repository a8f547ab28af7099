/// What a runbook says about itself: the one source of its `--help`, its manual page and its reference.
///
/// No plan and no run depends on it.
package struct RunbookHelp: Sendable, Hashable {
    /// Another runbook, and the situation in which it is the better choice.
    package struct Alternative: Sendable, Hashable {
        package let condition: String
        package let runbook: String

        package init(condition: String, runbook: String) {
            self.condition = condition
            self.runbook = runbook
        }
    }

    package struct Example: Sendable, Hashable {
        /// What follows `rollbook run NAME`.
        package let flags: String
        package let purpose: String?

        package init(flags: String, purpose: String?) {
            self.flags = flags
            self.purpose = purpose
        }
    }

    /// One way in which a run stops, and what the operator does then.
    package struct Failure: Sendable, Hashable {
        package let codes: [Int]
        package let cause: String
        package let fix: String

        package init(codes: [Int], cause: String, fix: String) {
            self.codes = codes
            self.cause = cause
            self.fix = fix
        }
    }

    package var group: String?
    package var useWhen: String?
    package var impact: String?
    package var description: String?
    package var prerequisites: [String] = []
    package var instead: [Alternative] = []
    package var examples: [Example] = []
    package var failures: [Failure] = []
    package var rollback: String?
    /// A page or an address with more to read.
    package var seeAlso: String?

    package init() {}
}
