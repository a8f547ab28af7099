package import ClusterModel

/// What `takeOut` of a stage stands for.
///
/// The loader expands it to ordinary steps, gates and stages, so plans and journals know nothing of it.
package struct TakeOutRules: Sendable {
    /// The duties in the order in which a host stops them; it resumes them in the reverse order.
    package let duties: [Duty]
    /// Starts to measure what clients notice, before a host stops any duty.
    package let measure: Duty.Call
    /// Ends the measuring, after the runbook's last stage.
    package let report: Duty.OwnStage
    /// The kinds of the steps that stand for the inventory's hooks; each gets the stage's duties as `duties`.
    package let hooks: (wait: String, before: String, after: String)

    package init(
        duties: [Duty],
        measure: Duty.Call,
        report: Duty.OwnStage,
        hooks: (wait: String, before: String, after: String)
    ) {
        self.hooks = hooks
        self.duties = duties
        self.measure = measure
        self.report = report
    }
}

/// Something that a host does for the cluster, and how it stops and resumes doing it.
package struct Duty: Sendable {
    /// A step of a duty.
    package struct Call: Sendable {
        package let kind: String
        package let parameters: [String: JSONValue]
        /// The parameters of the step that a runbook may set as parameters of the duty.
        package let settable: [String]

        package init(_ kind: String, with parameters: [String: JSONValue] = [:], settable: [String] = []) {
            self.kind = kind
            self.parameters = parameters
            self.settable = settable
        }
    }

    /// A step that gets a stage of its own, once in a runbook.
    package struct OwnStage: Sendable {
        package let name: String
        package let call: Call

        package init(_ name: String, _ call: Call) {
            self.name = name
            self.call = call
        }
    }

    package let name: String
    package let summary: String
    /// A selector of the hosts that have this duty; the other hosts of a stage get none of its steps.
    package let hosts: String
    /// Read-only steps that run before the host stops any duty.
    package let checks: [Call]
    package let leave: [Call]
    package let comeBack: [Call]
    /// Kinds of the gates that must open before the next batch.
    package let gates: [String]
    /// A selector: only a stage with one of these hosts gets the gates.
    package let gatedHosts: String
    /// Puts back what an earlier run left out of service, on all hosts with this duty, before the first one leaves.
    package let leftovers: OwnStage?

    package init(
        _ name: String,
        _ summary: String,
        hosts: String,
        checks: [Call] = [],
        leave: [Call],
        comeBack: [Call] = [],
        gates: [String],
        gatedHosts: String? = nil,
        leftovers: OwnStage? = nil
    ) {
        self.name = name
        self.summary = summary
        self.hosts = hosts
        self.checks = checks
        self.leave = leave
        self.comeBack = comeBack
        self.gates = gates
        self.gatedHosts = gatedHosts ?? hosts
        self.leftovers = leftovers
    }

    /// The parameter that every duty has.
    package static let gateParameter = "gate"

    /// The duty as runbooks see it; `steps` are the signatures of all step kinds.
    package func signature(_ steps: [String: KindSignature]) -> KindSignature {
        var parameters: [ParameterSignature] = []
        for call in leave + comeBack {
            for var parameter in steps[call.kind]?.parameters ?? [] where call.settable.contains(parameter.name) {
                parameter.defaultValue = call.parameters[parameter.name] ?? parameter.defaultValue
                if !parameters.contains(where: { $0.name == parameter.name }) { parameters.append(parameter) }
            }
        }
        var gate = ParameterSignature(Self.gateParameter, .boolean, "false: do not wait for its gates")
        gate.defaultValue = .bool(true)
        return KindSignature(kind: name, summary: summary, parameters: parameters + [gate])
    }
}
