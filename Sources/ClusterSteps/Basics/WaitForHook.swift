import ClusterModel
import RunEngine

/// `hook.wait`: waits for the operator's condition before a host leaves service.
struct WaitForHook: HookStep {
    static let kind = "hook.wait"
    static let summary = "Wait for the 'waitFor' conditions of the inventory's hooks"
    static let stepClass = StepClass.read
    var traits: StepTraits { StepTraits(Self.stepClass, purpose: .preparation, expires: true) }

    @Parameter("only the hook of this name; empty for all") var name = ""
    @Parameter("the duties that the host stops") var duties = HostDuty.allCases.map(\.rawValue)

    static func command(of hook: HostHook) -> HostHook.Command? { hook.waitFor }

    private var ignoredName: String { HostHook.ignoredName(of: name) }
    private var ignoredNote: String { "the condition of hook \(name) is ignored" }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if facts.ignored.names.contains(ignoredName) { return .warning(ignoredNote) }
        return try change("wait for the condition", in: target.cluster)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        if context.facts.ignored.names.contains(ignoredName) { return StepNote(ignoredNote) }
        let command = try command(in: context.cluster)
        let wait = try WaitUntil(parameters: [
            "run": .string(#"cd / && exec env "$@""#),
            "arguments": .array(try invocation(of: command, context).map(JSONValue.string)),
            "for": .string("the condition of hook \(name)"),
            "timeout": command.timeout.parameter,
        ])
        do { _ = try await wait.perform(command.context(context)) } catch let late as OperatorMessage
            where late.code == .deadline
        {
            throw OperatorMessage(
                .deadline,
                late.event,
                state: "The host has not left service"
            ).continued(by: .resume(when: "to wait again", or: .ignore(ignoredName, why: "To continue without it")))
        }
        return StepNote()
    }

    func probe(_ context: StepContext) async throws -> Probe<StepNote> { .notDone(detail: "the step only reads") }
}
