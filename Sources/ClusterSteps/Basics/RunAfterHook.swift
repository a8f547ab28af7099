import ClusterModel
import RunEngine

/// `hook.after`: the operator's command after a host is back in service.
struct RunAfterHook: HookStep {
    static let kind = "hook.after"
    static let summary = "Run the 'after' commands of the inventory's hooks"
    static let stepClass = StepClass.guarded
    static let isReversed = true
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .restoration, pairing: .closes(name)) }

    @Parameter("only the hook of this name; empty for all") var name = ""
    @Parameter("the duties that the host stops") var duties = HostDuty.allCases.map(\.rawValue)

    static func command(of hook: HostHook) -> HostHook.Command? { hook.after }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try decide(onCommand: "after", facts)
    }

    func perform(_ context: StepContext) async throws -> RunShell.Output {
        try await runOnce(command: "after", context, state: "What the hook changed for this host may still be in place")
    }

    func probe(_ context: StepContext) async throws -> Probe<RunShell.Output> { lostOutcome }
}
