import BuildCommit

/// The version of Rollbook; the formats it reads and writes have versions of their own.
enum Version {
    static let number = "0.3.0"
    static let program = "rollbook \(number)"
    static let commit = BuildCommit.id
    /// The build as plans and journals name it, with the commit, because builds share a version number.
    static let build = "\(program) (\(commit ?? "unknown commit"))"
}
