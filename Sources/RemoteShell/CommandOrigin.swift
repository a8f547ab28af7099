package import ClusterModel

/// What the commands of a task are sent for, so that sudo's log on the host can say it.
package enum CommandOrigin {
    /// The command that the operator typed, such as `health`.
    @TaskLocal package static var command: String?
    @TaskLocal package static var run: RunID?
    @TaskLocal package static var step: StepID?

    /// A run says more than the command that has started or resumed it.
    static var labels: [String] {
        guard let run else { return command.map { ["command=\($0)"] } ?? [] }
        return ["run=\(run)"] + (step.map { ["step=\($0)"] } ?? [])
    }
}

/// Keeps the text of scripts, because sudo's log has only their digests.
package protocol ScriptArchive: Sendable {
    /// Returns the digest under which the script can be found.
    func keep(_ script: String) -> String
}
