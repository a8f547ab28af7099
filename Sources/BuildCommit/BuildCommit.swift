/// The commit that the program was built from.
///
/// It has a module of its own so that a new commit compiles nothing else again.
package enum BuildCommit {
    /// Twelve digits, and `+changed` for a checkout with uncommitted changes; nil for sources outside of git.
    package static var id: String? { recordedCommit().isEmpty ? nil : recordedCommit() }
}
