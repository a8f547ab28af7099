import ClusterModel
import RunEngine

/// `hook.before`: the operator's command before a host leaves service.
struct RunBeforeHook: HookStep {
    static let kind = "hook.before"
    static let summary = "Run the 'before' commands of the inventory's hooks"
    static let stepClass = StepClass.guarded
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .preparation, pairing: .opens(name)) }

    @Parameter("only the hook of this name; empty for all") var name = ""
    @Parameter("the duties that the host stops") var duties = HostDuty.allCases.map(\.rawValue)

    static func command(of hook: HostHook) -> HostHook.Command? { hook.before }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try decide(onCommand: "before", facts)
    }

    func perform(_ context: StepContext) async throws -> RunShell.Output {
        try await runOnce(
            command: "before",
            context,
            state: "The host has not left service, but the command may have done a part of its work"
        )
    }

    func probe(_ context: StepContext) async throws -> Probe<RunShell.Output> { lostOutcome }
}
