import ArgumentParser
import ClusterModel
import ClusterSteps
import Journal
import RunEngine

/// The run that upgrades to the next minor version, after the previous run is done.
///
/// It is an ordinary `rollbook run`, with a plan, a backup and a journal of its own, so an operator can always type it as well.
struct FollowingRun: Codable, Sendable {
    private static let noteKind = "hops.follow"

    private let versions: [String]
    /// The arguments that determine the plan.
    private let request: [String]

    /// Nil if no minor version is left.
    init?(after plan: Plan, of runbook: Runbook) {
        guard let hop = NextMinor(after: plan, of: runbook) else { return nil }
        let name = plan.bindings.runbookFile ?? plan.runbook
        versions = hop.versions
        let without = plan.without ?? []
        let planned = plan.hosts.map(\.name)
        let wasLimited = plan.cluster.hosts.contains { !planned.contains($0.name) && !without.contains($0.name) }
        var request = [name]
        request += hop.inputs.sorted { $0.key < $1.key }.flatMap { ["--set", "\($0)=\($1)"] }
        request += without.flatMap { ["--without", $0.text] }
        request += wasLimited ? ["--on", planned.map(\.text).joined(separator: ":")] : []
        request += (plan.skipped ?? []).flatMap { ["--skip", $0] }
        self.request = request
    }

    /// Nil unless that run was started as part of an upgrade across several minor versions.
    init?(notedIn run: RecordedRun) throws {
        for record in run.records {
            guard case .note(let note) = record.event, note.kind == Self.noteKind else { continue }
            self = try note.detail.decode(Self.self)
            return
        }
        return nil
    }

    /// A note for the previous run's journal, so that `resume` continues as `run` would have.
    var note: Note { get throws { Note(kind: Self.noteKind, detail: try JSONValue(encoding: self)) } }

    private var command: String { (["rollbook", "run"] + request.map(\.asShellWord)).joined(separator: " ") }

    func announce() {
        Terminal.error(
            "rollbook: still to come: \(versions.joined(separator: ", ")). Next: \(command)".escapedOnOneLine
        )
    }

    func start(_ cluster: ClusterOptions, _ progress: ProgressOptions, asks: Bool) async throws {
        if let signal = SignalWatcher.shared.received {
            throw OperatorMessage(
                signal.exitCode,
                "the signal \(signal.rawValue) came before the upgrade to \(versions.joined(separator: ", "))",
                state: "The previous upgrade is done",
                next: command
            )
        }
        guard try !asks || Surroundings.current().asksOnTerminal else {
            throw OperatorMessage(
                .refused,
                "there is no terminal to ask whether to continue with \(versions.joined(separator: ", "))",
                state: "The previous upgrade is done",
                next: "\(command) --yes"
            )
        }
        if !cluster.state.quiet { announce() }
        var run = try RunCommand.parse(request)
        (run.cluster, run.progress, run.yes) = (cluster, progress, !asks)
        guard let following = try await run.runOneMinor() else { return }
        // A part of the cluster fell behind in the meantime. That may happen again, so nothing is repeated unasked.
        guard following.versions.count < versions.count else {
            throw OperatorMessage(
                .partial,
                "the upgrade before \(versions[0]) had to be run again",
                next: following.command
            )
        }
        try await following.start(cluster, progress, asks: asks)
    }
}
