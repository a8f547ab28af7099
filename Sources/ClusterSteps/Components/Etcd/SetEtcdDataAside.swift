import ClusterModel
import RunEngine

/// `etcd.set-aside`: renames a stopped member's data, so that it can start empty, or from a backup; never deletes it.
///
/// A data directory that is a mount point cannot be renamed ("Device or resource busy"), so its content is moved within its
/// file system. The old data keeps its owner and mode, and its name contains the run. A separate log directory is renamed too:
/// the data and its log are useless without each other, and new data cannot use an old log.
struct SetEtcdDataAside: Step {
    static let kind = "etcd.set-aside"
    static let summary = "Rename the data of a stopped member; nothing is deleted"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    struct Output: Codable, Sendable {
        /// Where the old data is; empty when there was none.
        let path: String
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdInstallation(paths: target.cluster.paths), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await facts.read(EtcdInstallation(paths: facts.cluster.paths), on: target.name)
        guard found.form != .none, !found.dataDirectory.isEmpty else {
            return .blocked(OperatorMessage(.refused, "it is not known where its etcd keeps its data"))
        }
        guard !found.isLogMountPoint else {
            // etcd's wal.Create removes the directory, and renames one that it made beside it.
            return .blocked(
                OperatorMessage(
                    .refused,
                    "its write-ahead log's directory \(found.walDirectory) is a mount point, which neither Rollbook nor etcd "
                        + "can rename: a member without data could not create its log there",
                    state: "Nothing was changed",
                    next:
                        "stop this member, move its log into a folder \(found.walDirectory)/wal, set --wal-dir to that, start it"
                )
            )
        }
        let data = found.dataDirectory
        let moved = found.isMountPoint ? "\(data)/member" : data
        let place = found.isMountPoint ? "\(data)/.before-RUN/" : "\(data).before-RUN"
        let log = found.walDirectory.hasPrefix(moved + "/") ? "" : found.walDirectory
        let size = found.hasData ? byteCount(found.dataBytes) : "nothing there now"
        return .change([
            PlannedChange(
                "keep its data aside as \(place)\(log.isEmpty ? "" : ", and its log as \(log).before-RUN") (\(size))",
                commands: [found.isMountPoint ? "mv \(data)/member \(place)member" : "mv \(data) \(place)"]
                    + (log.isEmpty ? [] : ["mv \(log) \(log).before-RUN"])
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let printed = try await EtcdScript.run(
            Script.setEtcdDataAside,
            with: [context.run.text],
            in: context,
            deadline: .seconds(120)
        )
        return Output(path: printed.split(separator: "\n").last.map(String.init) ?? "")
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "setting data aside again changes nothing")
    }

    /// Moves the data back, unless the run has removed its member from the list, which makes the data useless.
    func undo(_ output: Output, _ context: StepContext) async throws {
        guard !output.path.isEmpty, try !EtcdSurvivors.isOff(context) else { return }
        _ = try await EtcdScript.run(
            Script.setEtcdDataAsideUndo,
            with: [output.path],
            in: context,
            part: "undo",
            deadline: .seconds(120)
        )
    }

}
