package import RemoteShell

/// The shell of the admin machine, which keeps operation records like a host.
///
/// Commands run as the user who runs Rollbook, whatever privilege they ask for.
package protocol AdminMachine: HostConnection {}

extension StepContext {
    /// This context with `connection` and `guarded` leading to the admin machine; the step is still about its host.
    package func onAdminMachine() throws -> StepContext {
        var context = self
        context.adminMachine = try service((any AdminMachine).self)
        return context
    }
}
