import ArgumentParser
import ClusterModel
import ClusterSteps
import FoundationEssentials
import Journal
import RunEngine

/// `plan RUNBOOK`: the dry run; nothing on any host is changed.
struct PlanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Show what a runbook would do now; changes nothing on any host.",
        discussion: """
            Exit code 0: it can be executed; 13: a part of it is blocked; 10: no host can be reached. With --check, 15: there is
            something to do. Each runbook has flags of its own: rollbook plan NAME --help.
            """
    )

    @Argument(help: "Runbook name, or a YAML file.") var runbook: String
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var inputs: InputOptions
    @OptionGroup var answers: AnswerOptions
    @OptionGroup var scope: ScopeOptions
    @OptionGroup var checks: CheckOptions
    @Option(help: "Also write the plan to this new file, for `rollbook apply`.") var out: String?
    @Option(help: "Also write the results as JUnit XML to this new file: one suite per host, one case per step.")
    var junit: String?
    @Flag(help: "Exit with 15 if there is something to do.") var check = false

    func run() async throws {
        let surroundings = try Surroundings.current()
        let entry = try RunbookSource(surroundings, registry: .shipped).find(runbook)
        let given = try inputs.given(to: entry.runbook)
        let context = try ClusterContext.load(cluster, surroundings)
        let view = RunView(cluster.state, surroundings)
        // Another operator may execute the plan, on a terminal, so `apply` checks later whether questions can be answered.
        let person = PersonAtTerminal(planningOnly: surroundings, answers: try answers.answers())
        let session = try RunSession(context, stateOption: cluster.state.stateDir, view: view, person: person)
        let plan = try await session.plan(entry, inputs: given, scope: scope, checks: checks, isUnattended: false)
        await context.connections.close()
        let bytes = try plan.bytes()
        let id = ContentHash(of: bytes).text
        let text = out != nil || cluster.state.format == .json ? try SavedPlan.text(of: bytes, id: id) : []
        if let out { try store(text, at: surroundings.absolute(out)) }
        if let junit { try store(Array(JUnitReport(plan).text.utf8), at: surroundings.absolute(junit)) }
        if cluster.state.format == .json {
            try Terminal.machineAnswer(String(decoding: text, as: UTF8.self))
        } else {
            let earlier = session.usualDuration(of: plan)
            Terminal.answer(PlanView(plan: plan, id: id, detail: view.planDetail, earlier: earlier).text)
            if let out { Terminal.answer("Stored as \(out). Execute exactly this with: rollbook apply \(out)") }
        }
        RunView.showObstacles(of: plan)
        let code = plan.exitCode(isCheck: check)
        if code != .done { throw CommandEnding(code: code) }
    }

    /// A plan names machines and files; it is kept private, and never written over another file.
    private func store(_ bytes: [UInt8], at path: String) throws {
        guard !FileManager.default.fileExists(atPath: path) else {
            throw OperatorMessage(
                .refused,
                at: path,
                "there is such a file already",
                next: "choose another name"
            )
        }
        do {
            try Data(bytes).write(to: URL(filePath: path), options: .withoutOverwriting)
        } catch {
            throw OperatorMessage(.storage, at: path, "cannot write it: \(error)")
        }
    }
}
