import ClusterModel
import RunEngine

/// `service.state`: what systemd says of a unit.
struct ServiceState: Fact {
    struct Value: Codable, Sendable, Hashable {
        /// Such as `loaded`, `not-found`, `masked`, or `new` where only the file is there.
        let load: String
        /// Such as `active`, `inactive`, `failed` or `activating`.
        let active: String
        /// Such as `enabled`, `disabled` or `static`; empty for a unit that is not there.
        let file: String

        var isRunning: Bool { ["active", "activating", "reloading", "refreshing"].contains(active) }
        var isEnabled: Bool { file == "enabled" || file == "enabled-runtime" }
    }

    static let name = "service.state"

    let unit: String

    init(_ unit: String) { self.unit = unit }

    var command: RemoteCommand {
        RemoteCommand(
            Script.serviceState,
            [unit]
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        var values: [Substring: Substring] = [:]
        for line in answer.text.split(separator: "\n") {
            let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if parts.count == 2 { values[parts[0]] = parts[1] }
        }
        guard let load = values["LoadState"], let active = values["ActiveState"] else {
            let said = String(decoding: answer.errorOutput, as: UTF8.self).split(separator: "\n").last.map(String.init)
            throw OperatorMessage(.refused, "systemd does not answer: \(said ?? "it ended with \(answer.exitCode)")")
        }
        let isNew = load == "not-found" && values["OnDisk"] != nil
        return Value(
            load: isNew ? "new" : String(load),
            active: String(active),
            file: String(values["UnitFileState"] ?? "")
        )
    }

    /// A unit that is starting counts as running.
    func bound(_ value: Value) throws -> JSONValue? {
        .object(["load": .string(value.load), "running": .bool(value.isRunning), "file": .string(value.file)])
    }
}
