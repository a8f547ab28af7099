import ClusterModel
import RunEngine

/// The duties that the hosts of one stage give up, and the steps, gates and stages that this stands for.
struct TakeOut {
    /// A duty with the parameters that the runbook gave it.
    struct Entry {
        let duty: Duty
        let given: [String: JSONValue]
        let location: SourceLocation

        func step(_ call: Duty.Call) -> StepCall {
            let own = given.filter { call.settable.contains($0.key) }
            let parameters = call.parameters.merging(own) { _, given in given }
            return StepCall(kind: call.kind, parameters: parameters, onlyOn: duty.hosts, location: location)
        }

        var hasGates: Bool { given[Duty.gateParameter] != .bool(false) }
    }

    let rules: TakeOutRules
    /// In the order of the rules, whatever order the runbook has.
    let entries: [Entry]
    let location: SourceLocation

    /// The steps of a host's turn; `first` run while it is still in service.
    ///
    /// The wait of hooks may be long, so it comes before all checks, such as that of a maintenance window.
    func steps(_ first: [StepCall], around own: [StepCall]) -> [StepCall] {
        let checks = entries.flatMap { $0.duty.checks.map($0.step) }
        let measure = StepCall(kind: rules.measure.kind, parameters: rules.measure.parameters, location: location)
        let leave = entries.flatMap { $0.duty.leave.map($0.step) }
        let comeBack = entries.reversed().flatMap { $0.duty.comeBack.map($0.step) }
        let inService = [hook(rules.hooks.wait)] + first + checks + [measure, hook(rules.hooks.before)]
        return inService + leave + own + comeBack + [hook(rules.hooks.after)]
    }

    private func hook(_ kind: String) -> StepCall {
        StepCall(kind: kind, parameters: ["duties": .array(entries.map { .string($0.duty.name) })], location: location)
    }

    /// A gate that the stage names itself takes the place of a duty's gate of the same kind.
    func gates(besides own: [StepCall]) -> [StepCall] {
        let ofDuties = entries.filter(\.hasGates).flatMap { entry in
            entry.duty.gates.map { StepCall(kind: $0, onlyOn: entry.duty.gatedHosts, location: entry.location) }
        }
        return ofDuties.filter { gate in !own.contains { $0.kind == gate.kind } } + own
    }

    /// The stages of a runbook, with those that their `takeOut` adds.
    static func expanded(_ written: [(stage: RunbookStage, takeOut: TakeOut?)]) -> [RunbookStage] {
        let names = Set(written.map(\.stage.name))
        func unique(_ name: String) -> String { names.contains(name) ? "\(name) (takeOut)" : name }

        // The added stages serve all that take hosts out, so they have the conditions that those share.
        let all = written.filter { $0.takeOut != nil }.map(\.stage.conditions)
        let shared = (all.first ?? []).filter { name in all.allSatisfy { $0.contains(name) } }

        var stages: [RunbookStage] = []
        var cleanedUp: Set<String> = []
        for (stage, takeOut) in written {
            for entry in takeOut?.entries ?? [] {
                guard let leftovers = entry.duty.leftovers, cleanedUp.insert(entry.duty.name).inserted else { continue }
                var cleanUp = RunbookStage(
                    name: unique(leftovers.name),
                    selector: entry.duty.hosts,
                    pace: .serial([.count(1)]),
                    steps: [entry.step(leftovers.call)],
                    location: entry.location
                )
                cleanUp.conditions = shared
                stages.append(cleanUp)
            }
            stages.append(stage)
        }
        guard let last = written.compactMap(\.takeOut).last else { return stages }
        var report = RunbookStage(
            name: unique(last.rules.report.name),
            selector: HostName.controller.text,
            steps: [StepCall(kind: last.rules.report.call.kind, location: last.location)],
            isPreparation: true,
            location: last.location
        )
        report.conditions = shared
        return stages + [report]
    }
}
