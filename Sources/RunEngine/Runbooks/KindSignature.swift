package import ClusterModel

/// The type of a runbook input or of a step parameter.
package enum ParameterType: Sendable, Hashable {
    case string
    case integer
    case boolean
    /// `90s`, `10m`, `2h`: a whole number and one unit.
    case duration
    case kubernetesVersion
    case choice([String])
    case strings
    /// A shell script: its `${…}` belong to the shell, and Rollbook substitutes nothing.
    case script

    /// The word used in runbooks and messages.
    package var word: String {
        switch self {
        case .string: "string"
        case .integer: "integer"
        case .boolean: "boolean"
        case .duration: "duration"
        case .kubernetesVersion: "kubernetesVersion"
        case .choice(let words): "one of " + words.joined(separator: ", ")
        case .strings: "list of strings"
        case .script: "shell script"
        }
    }

    /// What an error message says was expected: `'soon' is not a valid duration, such as 90s, 10m or 2h`.
    var expectation: String {
        switch self {
        case .string, .strings, .script: "a valid \(word)"
        case .integer: "a whole number, such as 3"
        case .boolean: "true or false"
        case .duration: "a valid duration, such as 90s, 10m or 2h"
        case .kubernetesVersion: "a valid Kubernetes version, such as 1.32.4"
        case .choice(let words): words.count == 1 ? words[0] : "one of " + words.joined(separator: ", ")
        }
    }
}

/// One parameter of a step or gate kind, as runbooks give it under `with:`.
package struct ParameterSignature: Sendable, Hashable {
    package let name: String
    package let type: ParameterType
    package let isRequired: Bool
    package let summary: String
    /// Nil where it has no default.
    package var defaultValue: JSONValue?
    /// The name that older runbooks and plans use.
    package var formerName: String?

    package init(_ name: String, _ type: ParameterType, required: Bool = false, _ summary: String) {
        self.name = name
        self.type = type
        isRequired = required
        self.summary = summary
    }
}

/// What a kind looks like from a runbook: its name and parameters.
package struct KindSignature: Sendable, Hashable {
    package let kind: String
    package let summary: String
    package let parameters: [ParameterSignature]
    /// Parameters that runbooks may give, and that have no effect.
    package var ignored: [ParameterSignature] = []

    package init(kind: String, summary: String, parameters: [ParameterSignature]) {
        self.kind = kind
        self.summary = summary
        self.parameters = parameters
    }
}

/// All kinds a runbook may use; what a loader needs to check one without knowing any step.
package protocol KindCatalogue: Sendable {
    var stepSignatures: [String: KindSignature] { get }
    var gateSignatures: [String: KindSignature] { get }
    /// The step kinds that `checks: all` stands for, in order, each with the name of its stage.
    var checks: [(kind: String, stage: String)] { get }
    /// What `takeOut` stands for; nil if the catalogue cannot take hosts out of service.
    var takeOut: TakeOutRules? { get }
}

extension KindCatalogue {
    /// The signature of `checks: all`: every parameter that any check has.
    package var allChecks: KindSignature {
        let byName = Dictionary(grouping: checks.flatMap { stepSignatures[$0.kind]?.parameters ?? [] }, by: \.name)
        let parameters = byName.values.compactMap(\.first).sorted { $0.name < $1.name }
        return KindSignature(
            kind: "checks",
            summary: "One stage for each of preflight's checks.",
            parameters: parameters
        )
    }
}
