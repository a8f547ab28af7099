package import ClusterModel

/// A condition on facts.
package protocol Gate: RunbookKind {
    func facts(in cluster: Cluster) -> [FactRequest]
    func evaluate(_ facts: any FactReader) async throws -> GateVerdict
    /// The verdict of a gate that depends on the plan or on what the run did, such as that the changed nodes are Ready.
    ///
    /// By default the same as `evaluate(_:)`.
    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict
}

extension Gate {
    package func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        try await evaluate(facts)
    }
}

/// What a gate may know besides facts.
package struct GateOccasion: Sendable {
    /// Hosts of the batch that has just ended, in the order of the inventory; nil when a plan is made or a stage is about to begin.
    package let batch: [HostName]?
    /// Hosts that an operator left out of the plan (`--without`).
    package let without: [HostName]
    /// Hosts that the plan has steps on; nil where it has none on any, and so is about the whole cluster.
    package let planned: Set<HostName>?
    /// Nil while a plan is made.
    let history: RunHistory?
    /// Whether the comparison of health is going to wait for the pods of this batch.
    package let comparesApplications: Bool

    package init(after batch: [HostName]? = nil, without: [HostName] = [], planned: Set<HostName> = []) {
        self.init(after: batch, without: without, planned: planned, history: nil)
    }

    init(
        after batch: [HostName]?,
        without: [HostName],
        planned: Set<HostName>,
        history: RunHistory?,
        comparesApplications: Bool = false
    ) {
        self.batch = batch
        self.without = without
        self.planned = planned.isEmpty ? nil : planned
        self.history = history
        self.comparesApplications = comparesApplications
    }

    /// What is known of the run's steps of these kinds so far, in plan order.
    ///
    /// - Throws: when a recorded output cannot be read back.
    package func results(of kinds: String...) throws -> [StepResult] {
        try history?.results(ofKinds: Set(kinds), before: nil, through: .max) ?? []
    }
}

package enum GateVerdict: Sendable, Hashable {
    /// The condition holds; `remarks` are warnings that the operator should still see.
    case open(detail: String, remarks: [String])
    /// It does not hold; the message names what it waits for.
    case closed(OperatorMessage)
    /// The condition does not hold, and waiting cannot change that: a wrong version, a missing file.
    case refused(OperatorMessage)
    /// It does not hold for at least one reason, and a plan lists each with its own next step.
    case findings([OperatorMessage], isFinal: Bool, remarks: [String])

    /// Why it does not hold, in one message; nil when it is open.
    package var refusal: OperatorMessage? {
        switch self {
        case .open: nil
        case .closed(let message), .refused(let message): message
        case .findings(let messages, _, _): OperatorMessage(refusingFor: messages)
        }
    }

    package var isFinal: Bool {
        switch self {
        case .open, .closed: false
        case .refused: true
        case .findings(_, let isFinal, _): isFinal
        }
    }

    /// Closed, or refused if an operator has to act first.
    package static func closed(_ message: OperatorMessage, isFinal: Bool) -> GateVerdict {
        isFinal ? .refused(message) : .closed(message)
    }
}

extension OperatorMessage {
    /// Operators read no more next steps than this; the others appear once the first are done.
    private static let mostNextSteps = 3

    /// One message for several reasons.
    package init(refusingFor reasons: [OperatorMessage]) {
        self.init(
            .refused,
            reasons.map(\.event).joined(separator: "; "),
            state: reasons.first?.state,
            next: reasons.compactMap(\.next).uniqued.prefix(Self.mostNextSteps).joined(separator: "; ")
        )
    }
}

extension GateVerdict {
    /// Messages mask the logins of URLs themselves.
    var withLoginsMasked: GateVerdict {
        switch self {
        case .open(let detail, let remarks):
            .open(detail: detail.withLoginsMasked, remarks: remarks.map(\.withLoginsMasked))
        case .findings(let messages, let isFinal, let remarks):
            .findings(messages, isFinal: isFinal, remarks: remarks.map(\.withLoginsMasked))
        case .closed, .refused: self
        }
    }
}
