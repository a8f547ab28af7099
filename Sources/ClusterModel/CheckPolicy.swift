/// What an operator wants of one check.
package struct CheckPolicy: Sendable, Hashable, Codable {
    package enum Severity: String, Sendable, Hashable, Codable, CaseIterable {
        /// What it finds must be fixed.
        case fail
        /// A finding is only a warning.
        case warn
        /// The check is not run.
        case off
    }

    package var severity: Severity
    /// Whether a run that fixes findings may fix this one.
    package var fix: Bool

    package init(severity: Severity = .fail, fix: Bool = true) {
        self.severity = severity
        self.fix = fix
    }
}
