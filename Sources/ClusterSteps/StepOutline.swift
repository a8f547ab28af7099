package import RunEngine

/// What the reader of a plan should know of a step, besides its decision.
package struct StepOutline: Sendable {
    /// The part that a step has in taking a host out of service.
    package enum Part: Sendable { case leaving, comingBack }

    /// Nil for a step that is not part of taking a host out of service.
    ///
    /// The first change of such a step is the same on every host; further changes report what is special about this host.
    package let part: Part?
    /// The step's kind, with the name of its hook if it has one.
    package let title: String
    package let changesHost: Bool
    package let notice: String?
    package let losses: [String]
    /// Whether the unchanged lines of the step's diff are only a list of paths.
    package let listsPaths: Bool

    package init(_ planned: PlannedStep) {
        let step = try? StepRegistry.shipped.step(planned.kind, planned.parameters)
        let consequential = step as? any ConsequentialStep
        part = step?.traits.purpose == nil ? nil : Self.parts[planned.kind]
        title = planned.kind + ((step as? any HookStep).map { " (\($0.name))" } ?? "")
        changesHost = step?.traits.changesHost ?? true
        notice = consequential?.notice
        losses = consequential?.losses ?? []
        listsPaths = step is CollectFiles
    }

    private static let parts: [String: Part] = {
        let rules = TakeOutRules.shipped
        var parts = [rules.measure.kind: Part.leaving, rules.hooks.before: .leaving, rules.hooks.after: .comingBack]
        for duty in rules.duties {
            for call in duty.checks + duty.leave { parts[call.kind] = .leaving }
            for call in duty.comeBack { parts[call.kind] = .comingBack }
        }
        return parts
    }()
}
