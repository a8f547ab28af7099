import ClusterModel
import Journal
import SystemPackage

extension StateDirectory {
    /// The folder that has runs already.
    static func known(at path: String) throws -> StateDirectory {
        guard let folder = try existing(at: FilePath(path)) else {
            throw OperatorMessage(
                .usage,
                at: path,
                "there are no runs here",
                next: "name another folder with --state-dir, or start a run: rollbook run RUNBOOK"
            )
        }
        return folder
    }

    /// The folder of the run an operator named.
    func run(named text: String) throws -> RunFolder {
        guard let run = RunID(text) else {
            throw OperatorMessage(.usage, at: text, "is not a valid run id", next: "rollbook runs")
        }
        guard let folder = try existingRun(run) else {
            throw OperatorMessage(.usage, at: text, "there is no such run", next: "rollbook runs")
        }
        return folder
    }
}
