/// A read-only script whose result several facts need, such as how to reach the host's etcd (Format.md, section 2).
///
/// A probe batch runs it once, and gives its output to the probes in a shell variable. If the script fails, that variable is empty,
/// and each probe looks for itself. Commands outside of a batch always do, so no change relies on an earlier result.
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
}
