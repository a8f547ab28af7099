import ClusterModel
import Journal
import RunEngine
import Synchronization

/// A run's progress: plain, timed lines on standard error, or one JSON event a line on standard output.
final class ProgressView: Sendable {
    private let format: OutputFormat
    private let isQuiet: Bool
    private let time: any TimeSource
    private let count = Mutex(0)
    /// Whether the output still has a reader, as far as is known.
    private let isRead = Mutex(true)
    private let screen = Mutex<LiveScreen?>(nil)
    private let lines: Mutex<ProgressLines>

    init(format: OutputFormat, isQuiet: Bool, isVerbose: Bool = false, time: any TimeSource) {
        self.format = format
        self.isQuiet = isQuiet
        self.time = time
        lines = Mutex(ProgressLines(isVerbose: isVerbose))
    }

    /// Remembers the blocked steps of the plan that was shown, so that their reasons are not repeated during the run.
    func follow(_ plan: Plan) {
        let blocked = plan.steps.filter { if case .blocked = $0.decision { true } else { false } }
        lines.withLock { $0.foretold = Set(blocked.map(\.id)) }
    }

    /// Shows the run on a board that is redrawn in place, until `endLive`.
    func beginLive(_ board: LiveBoard, inColour: Bool) {
        let view = LiveScreen(board, inColour: inColour, time: time)
        screen.withLock { $0 = view }
        Terminal.lend(to: view)
        view.begin()
    }

    /// Removes the board, if there is one, however the run ended.
    func endLive() {
        guard let view = screen.withLock({ $0.take() }) else { return }
        Terminal.lend(to: nil)
        view.end()
    }

    /// Shows a signal on the board, if there is one, until the running steps have ended.
    func stop(_ signal: RunInterrupted.Signal) { screen.withLock { $0 }?.stop(signal) }

    /// Shows an event; returns true once, when the output turns out to have no reader any more.
    func show(_ event: RunEvent) -> Bool {
        guard isRead.withLock({ $0 }), !write(event) else { return false }
        return isRead.withLock { isRead in
            defer { isRead = false }
            return isRead
        }
    }

    /// False when it could not be written.
    private func write(_ event: RunEvent) -> Bool {
        if format == .json { return writeJSON(event) }
        guard !isQuiet else { return true }
        let clock = time.now.description.dropFirst(11).prefix(8)
        let view = screen.withLock { $0 }
        let shown = lines.withLock { $0.take(event, at: time.uptime) }.filter { view == nil || $0.isLasting }
        let texts = shown.map { "\(clock) \($0.text)".escapedOnOneLine }
        if let view { return view.take(event, leaving: texts) }
        return texts.allSatisfy { Terminal.error($0) }
    }

    private func writeJSON(_ event: RunEvent) -> Bool {
        let number = count.withLock { held in
            held += 1
            return held
        }
        var fields: [String: JSONValue] = [
            "v": .integer(1), "n": .integer(Int64(number)), "t": .string(time.now.description),
        ]
        switch event {
        case .stageBegan(let index, let name, let hosts):
            fields["event"] = .string("stage.began")
            fields["stage"] = .string(name)
            fields["index"] = .integer(Int64(index + 1))
            fields["hosts"] = .integer(Int64(hosts))
        case .gate(let stage, let kind, let passed, let detail):
            fields["event"] = .string("gate")
            fields["stage"] = .string(stage)
            fields["kind"] = .string(kind)
            fields["passed"] = .bool(passed)
            fields["detail"] = .string(detail)
        case .stepBegan(let step, let host, let kind, let attempt):
            fields["event"] = .string("step.began")
            fields.merge(["step": .string(step.text), "host": .string(host.text), "kind": .string(kind)]) { $1 }
            fields["attempt"] = .integer(Int64(attempt))
        case .progress(let step, let host, let text):
            fields["event"] = .string("step.progress")
            fields.merge(["step": .string(step.text), "host": .string(host.text), "text": .string(text)]) { $1 }
        case .stepEnded(let step, let host, let kind, let result, let message, let duration):
            fields["event"] = .string("step.ended")
            fields.merge(["step": .string(step.text), "host": .string(host.text), "kind": .string(kind)]) { $1 }
            fields["result"] = .string(result.rawValue)
            fields["message"] = message.map { .string($0) } ?? .null
            fields["durationMs"] = .integer(duration.milliseconds)
        case .recovered(let step, let detail):
            fields["event"] = .string("step.recovered")
            fields.merge(["step": .string(step.text), "detail": .string(detail)]) { $1 }
        case .stopping(let signal):
            fields["event"] = .string("stopping")
            fields["signal"] = .string(signal.rawValue)
        }
        do { try JSONAnswer.print(.object(fields)) } catch { return false }
        return true
    }
}
