import ClusterModel
import Journal

/// The advice about the run itself, which depends on how it has stopped.
extension Executor {
    /// The message with its continuation written out: only a held run can be resumed or abandoned.
    func advising(_ message: OperatorMessage, after result: RunEnd.Result) -> OperatorMessage {
        guard let continuation = message.continuation else { return message }
        let next: [String?]
        switch continuation {
        case .resume(let when, let alternative) where result == .held:
            let command = nextCommand(after: [message])
            next = [message.next, "\(when): \(command)" + (alternative.map { ". \(sentence(for: $0))" } ?? "")]
        case .resume(let when, _):
            next = [message.next, "\(when): \(wayAfterEnd)"]
        case .abandon where result == .held:
            next = [["rollbook abandon \(run)", message.next].compactMap(\.self).joined(separator: ", then ")]
        case .abandon:
            next = [message.next]
        }
        let text = next.compactMap(\.self).joined(separator: "; ")
        return OperatorMessage(
            message.code,
            at: message.place,
            message.event,
            state: message.state,
            next: text.isEmpty ? nil : text
        )
    }

    /// The one command that a held run goes on with.
    func nextCommand(after problems: [OperatorMessage]) -> String {
        if isAbandoning || problems.contains(where: { $0.continuation == .abandon }) {
            return "rollbook abandon \(run)"
        }
        return "rollbook resume \(run)" + problems.compactMap(\.retriedStep).map { " --retry \($0)" }.joined()
    }

    private func sentence(for alternative: Continuation.Alternative) -> String {
        switch alternative {
        case .ignore(let name, let why): "\(why), add --ignore \(name)"
        case .abandon(let why): "\(why): rollbook abandon \(run)"
        }
    }

    private var wayAfterEnd: String {
        let hasOutage = plan.steps.contains { !$0.decision.isNothingToDo && traits(of: $0)?.isOutage == true }
        return hasOutage
            ? "do this step by hand, because this run has ended, and a new one would repeat the outage"
            : "start a new run, because this one has ended"
    }
}
