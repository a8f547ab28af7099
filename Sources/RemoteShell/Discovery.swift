/// A read-only script whose result several facts need, such as how to reach the host's etcd (Format.md, section 2).
///
/// A probe batch runs it once, and gives its output to the probes in a shell variable. If the script fails, that variable is empty,
/// and each probe looks for itself. Commands that change a host use no discovery, so no change relies on an earlier result.
package struct Discovery: Sendable, Hashable {
    let variable: String
    let command: RemoteCommand
    let isKept: Bool

    /// With `isKept`, the result travels to the admin machine, so it must have no secrets.
    ///
    /// The next batch of the session then starts the script with that result in the variable, and the script checks whether it
    /// still holds.
    package init(_ variable: StaticString, _ script: StaticString, _ arguments: [String] = [], isKept: Bool) {
        self.variable = variable.description
        command = RemoteCommand(script, arguments)
        self.isKept = isKept
    }

    /// Sets the variable.
    ///
    /// The earlier result is the first argument after `others`, and the discovery's own values follow.
    func lines(after others: Int) -> String {
        """
        # discovery \(variable)
        discover() {
        \(command.script)
        }
        \(variable)=${\(others + 1)}
        \(variable)=$(discover\(command.references(after: others + 1)) </dev/null 2>/dev/null) || \(variable)=

        """
    }
}
