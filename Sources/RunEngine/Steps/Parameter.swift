import ClusterModel

/// A parameter of a step or gate, as runbooks give it under `with:`.
///
///     @Parameter("only if a certificate expires within this time") var within = Duration.days(30)
///
/// Name, type, default, help, schema and validation all come from this line. Without a default it is required, unless its type is optional.
@propertyWrapper
package struct Parameter<Value: ParameterValue>: Decodable, Sendable {
    package let wrappedValue: Value
    private var help = ""
    private var type = Value.parameterType
    private var hasDefault = false
    private var formerName: String?

    /// Declares a parameter with a default; `formerly` is a name that is still accepted.
    package init(wrappedValue: Value, _ help: String, formerly: String? = nil) {
        self.wrappedValue = wrappedValue
        self.help = help
        hasDefault = true
        formerName = formerly
    }

    /// Declares a parameter without a default; `type` is `.script` for a string that runbooks substitute nothing into.
    package init(_ help: String, as type: ParameterType = Value.parameterType) {
        wrappedValue = Value.placeholder
        self.help = help
        self.type = type
    }

    package init(from decoder: any Decoder) throws {
        guard let value = Value(parameter: try JSONValue(from: decoder)) else {
            let name = decoder.codingPath.last?.stringValue ?? "a parameter"
            throw OperatorMessage(.invalidInput, "'\(name)' is not \(Value.parameterType.expectation)")
        }
        wrappedValue = value
    }
}

/// A `Parameter` of any type.
protocol DeclaredParameter {
    func signature(name: String) -> ParameterSignature
}

extension Parameter: DeclaredParameter {
    func signature(name: String) -> ParameterSignature {
        var signature = ParameterSignature(name, type, required: !hasDefault && wrappedValue.parameter != .null, help)
        if hasDefault, wrappedValue.parameter != .null { signature.defaultValue = wrappedValue.parameter }
        signature.formerName = formerName
        return signature
    }
}
