/// What an operator wants of one check.
package struct CheckPolicy: Sendable, Hashable, Codable {
    package enum Severity: String, Sendable, Hashable, Codable, CaseIterable {
        /// What it finds must be fixed.
        case fail
        /// What it finds is said, and nothing more.
        case warn
        /// Not looked at.
        case off
    }

    package var severity: Severity
    /// Whether a run that is told to fix may fix this.
    package var fix: Bool

    package init(severity: Severity = .fail, fix: Bool = true) {
        self.severity = severity
        self.fix = fix
    }
}
