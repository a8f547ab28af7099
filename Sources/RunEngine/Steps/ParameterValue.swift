package import ClusterModel
package import RemoteShell

/// A type that a `Parameter` can have; an enum of strings only has to name this protocol and `CaseIterable`.
package protocol ParameterValue: Codable, Sendable {
    static var parameterType: ParameterType { get }
    /// Any value; it stands for a required parameter while the declaration is read, and no step ever runs with it.
    static var placeholder: Self { get }
    /// Reads the form that plans have; nil when it is not valid.
    init?(parameter: JSONValue)
    /// The form that plans have.
    var parameter: JSONValue { get }
}

extension ParameterValue {
    package init?(parameter: JSONValue) {
        guard let value = try? parameter.decode(Self.self) else { return nil }
        self = value
    }

    package var parameter: JSONValue { (try? JSONValue(encoding: self)) ?? .null }
}

extension ParameterValue where Self: CaseIterable & RawRepresentable<String> {
    package static var parameterType: ParameterType { .choice(allCases.map(\.rawValue)) }
    package static var placeholder: Self { allCases[allCases.startIndex] }
}

extension RemoteCommand.Privilege: ParameterValue {}

extension String: ParameterValue {
    package static var parameterType: ParameterType { .string }
    package static var placeholder: Self { "" }
}

extension [String]: ParameterValue {
    package static var parameterType: ParameterType { .strings }
    package static var placeholder: Self { [] }
}

extension Int: ParameterValue {
    package static var parameterType: ParameterType { .integer }
    package static var placeholder: Self { 0 }
}

extension Bool: ParameterValue {
    package static var parameterType: ParameterType { .boolean }
    package static var placeholder: Self { false }
}

extension KubernetesVersion: ParameterValue {
    package static var parameterType: ParameterType { .kubernetesVersion }
    package static var placeholder: Self { Self(0, 0, 0) }
}

extension Duration: ParameterValue {
    package static var parameterType: ParameterType { .duration }
    package static var placeholder: Self { .zero }

    package init?(parameter: JSONValue) {
        guard let value = parameter.stringValue.flatMap(parseDuration) else { return nil }
        self = value
    }

    package var parameter: JSONValue {
        let units: [(seconds: Int64, letter: String)] = [(86400, "d"), (3600, "h"), (60, "m")]
        let unit = units.first { components.seconds.isMultiple(of: $0.seconds) } ?? (1, "s")
        return .string("\(components.seconds / unit.seconds)\(unit.letter)")
    }
}

extension Optional: ParameterValue where Wrapped: ParameterValue {
    package static var parameterType: ParameterType { Wrapped.parameterType }
    package static var placeholder: Self { nil }

    package init?(parameter: JSONValue) {
        let value = Wrapped(parameter: parameter)
        guard value != nil || parameter == .null else { return nil }
        self = value
    }

    package var parameter: JSONValue { map(\.parameter) ?? .null }
}
