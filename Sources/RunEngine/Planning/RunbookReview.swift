package import ClusterModel

/// The mistakes in a runbook that its loader cannot see, and that a plan would find only when it is needed.
///
/// It contacts no host.
package struct RunbookReview {
    package private(set) var diagnostics: [Diagnostic] = []

    private let runbook: WholeRunbook
    private let registry: StepRegistry
    private let views: StepServices
    private let cluster: Cluster?

    /// `views` has the files beside the runbook.
    ///
    /// Without `cluster`, the names of hosts cannot be checked.
    package init(_ runbook: WholeRunbook, registry: StepRegistry, views: StepServices, cluster: Cluster?) {
        self.runbook = runbook
        self.registry = registry
        self.views = views
        self.cluster = cluster
        for stage in runbook.stages {
            review(selectorOf: stage)
            for call in stage.steps { review(call, in: stage, isGate: false) }
            for call in stage.require + stage.gates { review(call, in: stage, isGate: true) }
        }
    }

    private mutating func review(selectorOf stage: RunbookStage) {
        guard !stage.selector.contains("${") else {
            return review(references: Self.inputs(in: .string(stage.selector)), in: stage, at: stage.location)
        }
        let place = "stage '\(stage.name)'"
        do {
            let selector = try HostSelector(stage.selector)
            guard let cluster else {
                for name in selector.hostNames { review(unknownHost: name, at: stage.location, place) }
                return
            }
            _ = try selector.hosts(in: cluster)
        } catch {
            add(.error, "\(place): \(error)", at: stage.location)
        }
    }

    private mutating func review(unknownHost name: String, at location: SourceLocation, _ place: String) {
        let isValidName = isSafeName(name.lowercased())
        // master1 is one letter away from masters, and is a usual name of a host.
        let group = name.last?.isNumber == true ? nil : nearest(to: name, among: HostSelector.groups)
        guard isValidName, group == nil else {
            let suggestion =
                group.map { "did you mean '\($0)'?" } ?? "the groups are \(HostSelector.groups.joined(separator: ", "))"
            return add(.error, "\(place): '\(name)' is not a group of hosts", at: location, suggestion)
        }
        add(
            .warning,
            "\(place): '\(name)' must be a host of the inventory",
            at: location,
            "add --inventory FILE to check that"
        )
    }

    private mutating func review(_ call: StepCall, in stage: RunbookStage, isGate: Bool) {
        let signature = isGate ? registry.gateSignatures[call.kind] : registry.stepSignatures[call.kind]
        let scripts = signature?.parameters.filter { $0.type == .script }.map(\.name) ?? []
        let values = JSONValue.array(call.parameters.filter { !scripts.contains($0.key) }.map(\.value))
        guard !Self.texts(in: values).contains(where: { $0.contains("${") }) else {
            // The other parameters can be judged only together with those that a plan fills in.
            return review(references: Self.inputs(in: values), in: stage, at: call.location)
        }
        let parameters = signature?.addingDefaults(to: call.parameters) ?? call.parameters
        do {
            if isGate {
                _ = try registry.gate(call.kind, parameters)
            } else {
                _ = try registry.step(
                    call.kind,
                    registry.stepType(call.kind).completed(parameters, at: call.location, views)
                )
            }
        } catch {
            let message = (error as? any OperatorMessageConvertible)?.operatorMessage
            let file = message?.place.flatMap { $0.hasPrefix(call.location.file) ? nil : "\($0): " } ?? ""
            add(
                .error,
                "\(call.kind): \(file)\(message?.event ?? "its file is not valid")",
                at: call.location,
                message?.next
            )
        }
    }

    private mutating func review(references: Set<String>, in stage: RunbookStage, at location: SourceLocation) {
        for name in references.sorted() where stage.inputDefaults[name] == nil && !stage.conditions.contains(name) {
            guard let input = runbook.inputs.first(where: { $0.name == name || $0.name == stage.formerNames[name] })
            else {
                let message = "the included stage '\(stage.name)' needs the input '\(name)'"
                add(.error, message, at: location, "declare it under 'inputs:' of the runbook that includes it")
                continue
            }
            guard !input.isRequired, input.defaultValue == nil else { continue }
            add(
                .warning,
                "a plan fails unless the input '\(name)' is given",
                at: location,
                "give it a default, or 'required: true'"
            )
        }
    }

    /// A stage that takes hosts out of service repeats its parameters in several steps.
    private mutating func add(
        _ severity: Diagnostic.Severity,
        _ message: String,
        at location: SourceLocation,
        _ suggestion: String? = nil
    ) {
        guard !diagnostics.contains(where: { $0.message == message }) else { return }
        diagnostics.append(Diagnostic(severity, at: location, message, suggestion: suggestion))
    }

    private static func texts(in value: JSONValue) -> [String] {
        value.stringValue.map { [$0] } ?? (value.arrayValue ?? []).flatMap(texts)
    }

    private static func inputs(in value: JSONValue) -> Set<String> {
        Set(texts(in: value).flatMap { $0.matches(of: /\$\{inputs\.(\w+)\}/) }.map { String($0.1) })
    }
}
