import ClusterModel

/// Ends a command whose answer or messages were printed already.
struct CommandEnding: Error {
    let code: ExitCode
    /// What was printed, for notifications.
    var problems: [OperatorMessage] = []
}
