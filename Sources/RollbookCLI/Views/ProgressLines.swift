import ClusterModel
import Journal
import RunEngine

/// A run's events as lines of text: what is done and what goes wrong.
///
/// A stage is named before its first line, steps with nothing to do are left out, and a failure that stops all steps of a host is reported
/// once. The journal has every event.
struct ProgressLines {
    struct Line: Equatable {
        let text: String
        /// Whether the line stays on the terminal above the live board.
        var isLasting = false
    }

    /// An unchanged line of a wait only shows that the run is alive.
    private static let repetition = Duration.seconds(30)

    /// Whether to print the events that are normally left out.
    let isVerbose: Bool
    /// Steps that the plan already showed as blocked.
    var foretold: Set<StepID> = []
    /// The headings that are not printed yet, by the number of their stage; some stages run at the same time.
    private var headings: [Int: Line] = [:]
    private var newestStage = 0
    private var failures: Set<[String]> = []
    /// What each step that waits has said last, and when that was printed.
    private var waits: [StepID: (text: String, printed: Duration)] = [:]

    init(isVerbose: Bool) { self.isVerbose = isVerbose }

    /// The lines to print for an event; often none.
    mutating func take(_ event: RunEvent, at uptime: Duration = .zero) -> [Line] {
        switch event {
        case .stageBegan(let index, let name, let hosts):
            let count = hosts > 1 ? " (\(hosts) hosts)" : ""
            newestStage = index + 1
            headings[newestStage] = Line(text: "stage \(index + 1): \(name)\(count)", isLasting: true)
            return isVerbose ? headed([]) : []
        case .gate(_, let kind, let passed, let detail):
            return headed([Line(text: "  gate \(kind) \(passed ? "open" : "CLOSED"): \(detail)")])
        case .stepBegan(let step, let host, let kind, let attempt):
            let again = attempt > 1 ? " (attempt \(attempt))" : ""
            return headed([Line(text: "  \(host) \(kind) begins\(again)")], of: step)
        case .progress(let step, let host, let text):
            if let last = waits[step], last.text == text, uptime - last.printed < Self.repetition { return [] }
            waits[step] = (text, uptime)
            return headed([Line(text: "  \(host) … \(text)")], of: step)
        case .stepEnded(let step, let host, let kind, let result, let message, let duration):
            let isFailure = result != .ok && result != .skipped
            let isForetold = result == .refused && foretold.contains(step)
            guard isVerbose || (!isForetold && isNews(result, host, message)) else { return [] }
            let time = duration > .zero ? " in \(duration.brief)" : ""
            let why = message.map { ": \($0)" } ?? ""
            return headed(
                [Line(text: "  \(host) \(kind) \(result.rawValue)\(time)\(why)", isLasting: isFailure)],
                of: step
            )
        case .recovered(let step, let detail):
            return headed([Line(text: "  \(step.text) checked again: \(detail)", isLasting: true)], of: step)
        case .stopping(let signal):
            return [Line(text: "stopping after SIG\(signal.rawValue): no new step begins", isLasting: true)]
        }
    }

    private mutating func isNews(_ result: StepOutcome.Result, _ host: HostName, _ message: String?) -> Bool {
        switch result {
        case .ok, .failed, .unknown: true
        case .skipped: false
        case .refused: failures.insert([host.text, message ?? ""]).inserted
        }
    }

    /// The lines, after their stage's heading if that was not printed yet.
    private mutating func headed(_ lines: [Line], of step: StepID? = nil) -> [Line] {
        let stage = step.flatMap { Int($0.text.prefix { $0 != "." }) } ?? newestStage
        return (headings.removeValue(forKey: stage).map { [$0] } ?? []) + lines
    }
}
