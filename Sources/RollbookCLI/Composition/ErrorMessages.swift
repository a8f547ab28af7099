package import ClusterModel
package import Journal
package import RemoteShell
package import RunEngine

// Errors of the lower modules, as the command line reports them.

extension JournalError: OperatorMessageConvertible {
    package var operatorMessage: OperatorMessage { message }
}

extension TransportError: OperatorMessageConvertible {
    package var operatorMessage: OperatorMessage { message }
}

extension FactFailure: OperatorMessageConvertible {
    package var operatorMessage: OperatorMessage { message }
}

extension StepFault: OperatorMessageConvertible {
    package var operatorMessage: OperatorMessage { OperatorMessage(.fault, description) }
}

extension CommandEnding {
    /// After the errors of an input file were printed.
    init(_ diagnostics: [Diagnostic]) {
        // Without the line itself, which may hold the address of a webhook.
        let problems = diagnostics.filter { $0.severity == .error }.map {
            OperatorMessage(.invalidInput, at: "\($0.location.file):\($0.location.line)", $0.message)
        }
        self.init(code: .invalidInput, problems: problems)
    }
}
