package import ClusterModel

/// All step and gate kinds by their permanent names.
package struct StepRegistry: KindCatalogue {
    private var steps: [String: any Step.Type] = [:]
    private var gates: [String: any Gate.Type] = [:]

    package private(set) var stepSignatures: [String: KindSignature] = [:]
    package private(set) var gateSignatures: [String: KindSignature] = [:]
    package var checks: [(kind: String, stage: String)] = []
    package var takeOut: TakeOutRules?
    package var routes: (any RouteFinder)?
    package var layout: (any LayoutCheck)?
    /// Predicts who will notice a plan, from the facts that its steps were decided on.
    package var forecast: (@Sendable (Plan, FactCache) async -> DowntimeForecast?)?

    package init() {}

    /// - Precondition: no kind is registered twice.
    package mutating func register(_ type: any Step.Type) {
        precondition(steps.updateValue(type, forKey: type.kind) == nil, "a kind has one implementation")
        stepSignatures[type.kind] = type.signature
    }

    /// - Precondition: no kind is registered twice.
    package mutating func register(_ type: any Gate.Type) {
        precondition(gates.updateValue(type, forKey: type.kind) == nil, "a kind has one implementation")
        gateSignatures[type.kind] = type.signature
    }

    package func stepType(_ kind: String) throws -> any Step.Type {
        guard let type = steps[kind] else {
            throw OperatorMessage(.stale, at: kind, "this build of Rollbook has no step of that kind")
        }
        return type
    }

    package func step(_ kind: String, _ parameters: [String: JSONValue]) throws -> any Step {
        let type = try stepType(kind)
        return try type.init(parameters: parameters, signature: stepSignatures[kind] ?? type.signature)
    }

    package func gate(_ kind: String, _ parameters: [String: JSONValue]) throws -> any Gate {
        guard let type = gates[kind] else {
            throw OperatorMessage(.stale, at: kind, "this build of Rollbook has no gate of that kind")
        }
        return try type.init(parameters: parameters, signature: gateSignatures[kind] ?? type.signature)
    }

}
