import ClusterModel
import RunEngine

/// `wait.until`: runs a script on a host repeatedly until it gives the expected answer.
///
/// The script only reads. If the host stops answering, the step keeps trying until the timeout.
struct WaitUntil: Step {
    static let kind = "wait.until"
    static let summary = "Wait until a script succeeds on a host"
    static let stepClass = StepClass.read

    @Parameter("a script that only reads; repeated until it exits with 0", as: .script) var run: String
    @Parameter("the script's $1, $2, …") var arguments: [String] = []
    @Parameter("what the script must also print, ignoring surrounding white space") var equals: String?
    @Parameter("what the step waits for, as shown in plans") var `for`: String?
    @Parameter("the time between two tries") var every = Duration.seconds(5)
    @Parameter("how long to wait in total") var timeout = Duration.minutes(5)
    @Parameter("the user that runs the script") var `as` = RemoteCommand.Privilege.root

    struct Output: Codable, Sendable {
        /// The last answer, shortened.
        let answer: String
        let questions: Int
    }

    private var pause: Duration { max(.seconds(1), every) }
    private var purpose: String { self.for ?? equals.map { "the answer '\($0)'" } ?? "its script to end with 0" }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else {
            return .blocked(OperatorMessage(.invalidInput, "this step runs on hosts, not on the admin machine"))
        }
        return .change([
            PlannedChange(
                "wait for \(purpose), \(timeout.brief) at most",
                commands: run.split(separator: "\n").map(String.init)
                    + (arguments.isEmpty ? [] : ["with \(arguments.joined(separator: " "))"])
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let line = ["timeout", "60"] + OperatorScript(run).commandLine(arguments)
        let command = RemoteCommand(Script.runOperatorScript, line, as: self.as)
        var questions = 0
        return try await context.wait(
            within: timeout,
            every: pause,
            failure: "still waiting for \(purpose)",
            then: .resume(when: "to wait again")
        ) {
            questions += 1
            let problem: String
            do {
                let result = try await context.connection.run(command, limits: CommandLimits(deadline: .seconds(75)))
                let answer = Self.trimmed(result.output.text)
                if result.succeeded, equals == nil || equals == answer {
                    return .done(Output(answer: String(answer.prefix(1000)), questions: questions))
                }
                let reason = Self.brief(result.errorOutput.text)
                let failure = "it ended with \(result.exitCode)" + (reason.isEmpty ? "" : ": \(reason)")
                problem = result.succeeded ? "it printed '\(Self.brief(answer))'" : failure
            } catch let error as TransportError
                where error.mayPass
            {
                guard error.kind != .cancelled else { throw error }
                await context.reconnect()
                problem = error.event
            }
            return .notYet(problem, next: "")
        }
    }

    private static func trimmed(_ text: String) -> String {
        let isBlank: (Character) -> Bool = { $0.isWhitespace }
        let head = text.drop(while: isBlank)
        return String(head.reversed().drop(while: isBlank).reversed())
    }

    private static func brief(_ text: String) -> String {
        let line = text.split(separator: "\n").last.map(String.init) ?? ""
        return line.count <= 80 ? line : line.prefix(79) + "…"
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "the script runs again") }
}
