import ClusterModel
import Journal
import RunEngine

/// What a run says of its events in text: what is done and what goes wrong.
///
/// A stage is named once there is something to say of it, steps that have nothing to do are left out, and what stops all steps of a host
/// is reported once. The journal has all of it.
struct ProgressLines {
    struct Line: Equatable {
        let text: String
        /// Whether an operator should still find it on the terminal when the board has gone on.
        var isLasting = false
    }

    /// Also tells what is left out else.
    let isVerbose: Bool
    /// Steps of which the plan said already why they cannot be done.
    var foretold: Set<StepID> = []
    private var heading: Line?
    private var failures: Set<[String]> = []

    init(isVerbose: Bool) { self.isVerbose = isVerbose }

    /// The lines to print for an event; often none.
    mutating func take(_ event: RunEvent) -> [Line] {
        switch event {
        case .stageBegan(let index, let name, let hosts):
            let count = hosts > 1 ? " (\(hosts) hosts)" : ""
            heading = Line(text: "stage \(index + 1): \(name)\(count)", isLasting: true)
            return isVerbose ? headed([]) : []
        case .gate(_, let kind, let passed, let detail):
            return headed([Line(text: "  gate \(kind) \(passed ? "open" : "CLOSED"): \(detail)")])
        case .stepBegan(_, let host, let kind, let attempt):
            return headed([
                Line(text: "  \(host) \(kind) begins" + (attempt > 1 ? " (attempt \(attempt))" : ""))
            ])
        case .progress(_, let host, let text): return headed([Line(text: "  \(host) … \(text)")])
        case .stepEnded(let step, let host, let kind, let result, let message, let duration):
            let isFailure = result != .ok && result != .skipped
            let isForetold = result == .refused && foretold.contains(step)
            guard isVerbose || (!isForetold && isNews(result, host, message)) else { return [] }
            let time = duration > .zero ? " in \(duration.brief)" : ""
            let why = message.map { ": \($0)" } ?? ""
            return headed([Line(text: "  \(host) \(kind) \(result.rawValue)\(time)\(why)", isLasting: isFailure)])
        case .recovered(let step, let detail):
            return headed([Line(text: "  \(step.text) looked at again: \(detail)", isLasting: true)])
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

    /// The lines, after the name of their stage when nothing was said of it yet.
    private mutating func headed(_ lines: [Line]) -> [Line] {
        defer { heading = nil }
        return (heading.map { [$0] } ?? []) + lines
    }
}
