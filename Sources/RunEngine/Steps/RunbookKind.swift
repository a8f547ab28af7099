package import ClusterModel

/// What a runbook can name after `uses:`: a step or a gate, with `@Parameter` properties.
package protocol RunbookKind: Decodable, Sendable {
    /// The permanent name: runbooks, plans and journals refer to it.
    static var kind: String { get }
    /// One line for editors and the reference.
    static var summary: String { get }
    /// Parameters that runbooks may give, and that have no effect; none by default.
    static var ignoredParameters: [ParameterSignature] { get }
    /// Has the defaults, and placeholders for required parameters; the compiler provides it.
    init()
}

extension RunbookKind {
    package static var ignoredParameters: [ParameterSignature] { [] }

    /// The kind as runbooks see it, read from its properties.
    package static var signature: KindSignature {
        let parameters = Mirror(reflecting: Self()).children.compactMap { child in
            // A wrapped property is stored under its name with an underscore in front.
            child.label.flatMap { (child.value as? any DeclaredParameter)?.signature(name: String($0.dropFirst())) }
        }
        var signature = KindSignature(kind: kind, summary: summary, parameters: parameters)
        signature.ignored = ignoredParameters
        return signature
    }

    /// Makes it from the parameters of a runbook or a plan.
    ///
    /// - Throws: `OperatorMessage` with code `invalidInput` for a missing or ill-typed one.
    package init(parameters: [String: JSONValue], signature: KindSignature = Self.signature) throws {
        var values = signature.addingDefaults(to: parameters)
        for parameter in signature.parameters where values[parameter.name] == nil {
            if parameter.isRequired {
                throw OperatorMessage(.invalidInput, at: Self.kind, "needs the parameter '\(parameter.name)'")
            }
            values[parameter.name] = .null
        }
        do { self = try JSONValue.object(values).decode(Self.self) } catch {
            throw OperatorMessage(.invalidInput, at: Self.kind, (error as? OperatorMessage)?.event ?? "\(error)")
        }
    }
}

extension KindSignature {
    /// The values under their present names, with defaults.
    ///
    /// Plans record these, so that a later release with other defaults still runs the plan that was read.
    func addingDefaults(to given: [String: JSONValue]) -> [String: JSONValue] {
        var values = given
        for parameter in parameters where values[parameter.name] == nil {
            let former = parameter.formerName.flatMap { values.removeValue(forKey: $0) }
            values[parameter.name] = former ?? parameter.defaultValue
        }
        return values
    }
}
