import BuildCommit

/// The version of the program; the formats it reads and writes have versions of their own.
enum Version {
    static let number = "0.1.0"
    static let program = "rollbook \(number)"
    static let commit = BuildCommit.id
    /// As plans and journals name it; releases share a number, so only the commit tells them apart.
    static let build = "\(program) (\(commit ?? "unknown commit"))"
}
