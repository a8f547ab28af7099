package import ClusterModel
package import RunEngine

/// `confirm`: an operator answers a question before the run goes on.
///
/// In an unattended run, planning refuses this step unless the answer was given in advance.
package struct Confirm: Step {
    package static let kind = "confirm"
    package static let summary = "An operator answers before the run continues"
    package static let stepClass = StepClass.read

    package init() {}

    @Parameter("the name for answering in advance: --answer name=yes") package var name: String
    @Parameter("the question to ask") package var question: String
    @Parameter("how long to wait for the answer") package var timeout = Duration.minutes(15)
    /// Who answered yes beforehand; filled in when the plan is made.
    package var answeredBy: String?

    package struct Output: Codable, Sendable {
        package let answer: String
        package let by: String
        package let at: UTCMoment
        package let beforehand: Bool
    }

    package static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let name = parameters["name"]?.stringValue ?? ""
        guard !name.isEmpty, name.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "=") }) else {
            throw refusal(location, kind, "name must be one word")
        }
        let attendance = try views.get((any Attendance).self)
        guard let answer = attendance.answers[name] else { return parameters }
        guard answer else {
            throw OperatorMessage(.refused, at: "--answer \(name)", "answered with no", state: "Nothing was changed")
        }
        return parameters.merging(["answeredBy": .string(attendance.person)]) { $1 }
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host == nil else {
            return .blocked(OperatorMessage(.invalidInput, "the question is asked once; write on: controller"))
        }
        if let answeredBy {
            return .change([PlannedChange("answered with yes beforehand by \(answeredBy): \(question)")])
        }
        if let absence = try facts.view((any Attendance).self).absence { return .blocked(unattended(absence)) }
        return .change([PlannedChange("ask, and wait \(timeout.brief) for the answer: \(question)")])
    }

    /// The error for a run in which no operator can be asked.
    package func unattended(_ absence: String) -> OperatorMessage {
        OperatorMessage(
            .refused,
            "cannot ask '\(question)': \(absence)",
            state: "Nothing was changed",
            next: "run it on a terminal without --yes, or answer beforehand: --answer \(name)=yes"
        )
    }

    package func perform(_ context: StepContext) async throws -> Output {
        if let answeredBy {
            return Output(answer: "yes", by: answeredBy, at: context.time.now, beforehand: true)
        }
        let attendance = try context.service((any Attendance).self)
        if let absence = attendance.absence { throw unattended(absence) }
        context.progress("waits for an answer: \(question)")
        guard let answer = try await attendance.ask(question, within: timeout) else {
            throw OperatorMessage(
                .deadline,
                "no answer to '\(question)' within \(timeout.brief)"
            ).continued(by: .resume(when: "to be asked again"))
        }
        guard answer else {
            throw OperatorMessage(
                .refused,
                "\(attendance.person) answered '\(question)' with no"
            ).continued(by: .resume(when: "to be asked again", or: .abandon(why: "To roll back what was done")))
        }
        return Output(answer: "yes", by: attendance.person, at: context.time.now, beforehand: false)
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> { .notDone(detail: "it is asked again") }
}

/// The operator at the terminal, if there is one; the composition root provides it.
package protocol Attendance: Sendable {
    /// Answers given beforehand, by the names of the questions.
    var answers: [String: Bool] { get }
    /// Why no operator can be asked; nil if an operator is present.
    var absence: String? { get }
    /// Who answers, for the journal.
    var person: String { get }
    /// Asks until there is a clear answer; nil when there was none in time.
    func ask(_ question: String, within limit: Duration) async throws -> Bool?
}
