import ClusterModel
import RunEngine

/// `shell.run`: an operator's own script, for work that no step kind covers.
///
/// Nothing is ever pasted into a script: values reach it as `$1`, `$2`, …, and braces keep their shell meaning. A script that changes
/// something needs a `probe` that finds out whether the change was made. Such a script runs under an operation record, and the probe
/// finally decides whether it worked.
struct RunShell: Step {
    static let kind = "shell.run"
    static let summary = "A script of your own"
    static let stepClass = StepClass.guarded

    @Parameter("what runs on the host, in /bin/sh unless it needs another program", as: .script) var script: String
    @Parameter("the script's $1, $2, …") var arguments: [String] = []
    @Parameter("false if the script only reads; otherwise a probe is needed") var changes = true
    @Parameter("read-only script: exit 0 when there is nothing to do (any more), 1 when there is", as: .script)
    var probe: String?
    @Parameter("a rollback script, which must be safe to run twice", as: .script) var undo: String?
    @Parameter("true: script and undo run on the admin machine, as the operator; the probe still runs on the host")
    var onAdminMachine: Bool?
    @Parameter("the user that runs the script") var `as` = RemoteCommand.Privilege.root
    @Parameter("how long to wait for the script to finish") var timeout = Duration.minutes(5)
    @Parameter("true if it interrupts what the host serves", formerly: "takesHostAway") var disruptive = false

    struct Output: Codable, Sendable {
        let output: String
        let errorOutput: String
    }

    var traits: StepTraits {
        let reversal: Reversal =
            isReading ? .nothingToUndo : undo == nil ? .irreversible(reason: "its script names no undo") : .undoable
        return StepTraits(
            isReading ? .read : Self.stepClass,
            reversal,
            isDisruptive: disruptive
        )
    }

    /// The probe can test anything, so any earlier step can give this step work to do.
    var subjects: [StepSubject] { isReading ? [] : [.anything] }

    private var isReading: Bool { !changes }
    private var isLocal: Bool { onAdminMachine == true }

    /// The context whose connection leads to where the script runs.
    private func place(_ context: StepContext) throws -> StepContext {
        isLocal ? try context.onAdminMachine() : context
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        question.map { [FactRequest($0, on: target.name)] } ?? []
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else {
            return .blocked(
                OperatorMessage(
                    .invalidInput,
                    "this step needs a host in its stage; onAdminMachine then runs its script here"
                )
            )
        }
        let lines = script.split(separator: "\n").map(String.init)
        let plan = PlannedChange(
            (isReading ? "run a script that only reads" : "run a script") + (isLocal ? ", on the admin machine" : ""),
            commands: lines + (arguments.isEmpty ? [] : ["with \(arguments.joined(separator: " "))"])
        )
        guard let question else {
            return isReading
                ? .change([plan])
                : .blocked(OperatorMessage(.invalidInput, "the script needs a probe, or 'changes: false'"))
        }
        switch try await facts.read(question, on: target.name) {
        case .done: return .noop("its probe says there is nothing to do")
        case .notDone: return .change([plan])
        case .cannotTell(let why): return .blocked(OperatorMessage(.refused, "its probe cannot tell: \(why)"))
        }
    }

    func perform(_ context: StepContext) async throws -> Output {
        if isReading { return try await read(context) }
        let outcome = try await place(context).guardedOutcome(operation(script, context), deadline: timeout)
        guard outcome.exitCode == 0 else {
            throw OperatorMessage(.stepFailed, "the script ended with \(outcome.exitCode): \(outcome.lastLine)")
        }
        let finding = try await ask(context)
        guard finding == .done else {
            throw OperatorMessage(.stepFailed, "the script ended with 0, but its probe says \(finding.displayName)")
        }
        return Output(output: outcome.text, errorOutput: outcome.errorText)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        switch try await ask(context) {
        case .done:
            .done(
                output: Output(output: "", errorOutput: ""),
                detail: "its probe says it is done"
            )
        case .notDone: .notDone(detail: "its probe says it is not done")
        case .cannotTell(let why): .cannotTell(detail: "its probe cannot tell: \(why)")
        }
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        guard let undo else { throw StepFault("a script without undo is never undone") }
        let outcome = try await place(context).guardedOutcome(operation(undo, context), deadline: timeout)
        guard outcome.exitCode == 0 else {
            throw OperatorMessage(.stepFailed, "the undo ended with \(outcome.exitCode): \(outcome.lastLine)")
        }
    }

    private func read(_ context: StepContext) async throws -> Output {
        let result = try await place(context).connection.run(
            command(script),
            limits: CommandLimits(deadline: timeout, isFixed: true)
        )
        guard result.succeeded else {
            throw OperatorMessage(
                .stepFailed,
                "the script ended with \(result.exitCode): \(result.errorOutput.lastLine)"
            )
        }
        return Output(output: result.output.text, errorOutput: result.errorOutput.text)
    }

    private var question: ShellProbe? {
        probe.map { ShellProbe(script: $0, arguments: arguments, privilege: self.as) }
    }

    private func ask(_ context: StepContext) async throws -> ShellProbe.Value {
        guard let question else { return .cannotTell("there is no probe") }
        return try await context.facts.read(question, on: context.target.name)
    }

    private func command(_ text: String) -> RemoteCommand {
        OperatorScript(text).command(arguments, as: self.as)
    }

    /// The operation record is started as root, so the script must switch to the login user.
    private func operation(_ text: String, _ context: StepContext) -> RemoteCommand {
        guard self.as == .login, !isLocal, let user = context.target.host?.ssh.user else { return command(text) }
        return RemoteCommand(Script.runShellLoginRunner, [user] + OperatorScript(text).commandLine(arguments))
    }
}

extension OperationOutcome {
    /// Where an operator's script most likely says why it failed.
    var lastLine: String {
        let line = (errorText.isEmpty ? text : errorText).split(separator: "\n").last
        // The message must fit into a record of the journal.
        return line.map { String($0.prefix(1000)) } ?? "it printed nothing"
    }
}

/// The result of a script's probe: exit code 0 is done, 1 is not done, and any other code is no answer.
struct ShellProbe: Fact {
    enum Value: Codable, Sendable, Hashable {
        case done, notDone
        case cannotTell(String)

        var displayName: String {
            switch self {
            case .done: "it is done"
            case .notDone: "it is not done"
            case .cannotTell(let why): "nothing clear (\(why))"
            }
        }
    }

    static let name = "shell.probe"

    let script: String
    let arguments: [String]
    let privilege: RemoteCommand.Privilege

    var command: RemoteCommand {
        OperatorScript(script).command(arguments, as: privilege)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        switch answer.exitCode {
        case 0: .done
        case 1: .notDone
        default: .cannotTell("it ended with \(answer.exitCode)")
        }
    }

    /// Earlier steps of the same run may change the answer, so it never makes a plan stale; the probe runs again later.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}
