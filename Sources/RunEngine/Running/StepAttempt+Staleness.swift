import ClusterModel

extension StepAttempt {
    /// A plan that was made for another state, and what would be decided now.
    struct Stale {
        let message: OperatorMessage
        let decision: Decision
        /// No fact is known to have changed, but this build finds nothing to do where the build that made the plan found a change.
        var isDoneAlready = false
    }

    /// Reads again what the decision relied on; nil when all of it is as it was.
    ///
    /// The plan of another build may rely on facts, or on fields of them, that this one does not read. What both read is compared, and
    /// for the rest the step has to decide again that it may act.
    func staleness() async -> Stale? {
        guard !planned.preconditions.isEmpty else { return nil }
        let (decision, reader) = await decideAtItsTurn()
        var isPartlyCompared = false
        for wanted in planned.preconditions {
            let found = reader.preconditions.first { $0.host == wanted.host && $0.fact == wanted.fact }?.value
            // The plans of earlier releases have the logins of URLs.
            if found == wanted.value.withLoginsMasked { continue }
            let failure = reader.failures.first { $0.host == wanted.host && $0.fact == wanted.fact }
            if found == nil, let failure {
                let message = failure.message.completed(place: place, state: "Nothing was sent")
                return Stale(message: message, decision: decision)
            }
            guard executor.isPlanOfAnotherBuild, found?.agreesInCommonFields(with: wanted.value) ?? true else {
                let what = "\(wanted.fact) of \(wanted.host)\(wanted.value.change(to: found))"
                return Stale(message: stale(what), decision: decision)
            }
            isPartlyCompared = true
        }
        guard isPartlyCompared else { return nil }
        switch decision {
        case .unknown: return nil
        case .change(let changes):
            // Builds may differ in their words, but not in the lines that they change.
            guard case .change(let shown) = planned.decision, shown.flatMap(\.diff) != changes.flatMap(\.diff) else {
                return nil
            }
            return Stale(
                message: stale("the step would now change other lines than the plan shows"),
                decision: decision
            )
        case .noop(let reason), .warning(let reason, _):
            return Stale(message: stale(reason), decision: decision, isDoneAlready: true)
        case .blocked(let message), .blockedUntil(_, let message):
            return Stale(message: message.completed(place: place, state: "Nothing was sent"), decision: decision)
        }
    }

    private func stale(_ what: String) -> OperatorMessage {
        OperatorMessage(.stale, at: place, "plan is stale: \(what)", state: "Nothing was sent", next: "plan again")
    }
}

extension JSONValue {
    /// Whether two records, or two lists of records, are equal in the fields that both have.
    ///
    /// A mapping whose keys are data has to be equal as a whole: one inside a record, and one of paths. Records without a common field
    /// say different things, such as that a file is missing and what it holds.
    func agreesInCommonFields(with other: JSONValue) -> Bool {
        switch (self, other) {
        case (.array(let own), .array(let others)):
            own.count == others.count && zip(own, others).allSatisfy { $0.agreesInCommonFields(with: $1) }
        case (.object(let own), .object(let others)) where Self.areRecordsOfOneKind(own, others):
            own.allSatisfy { name, value in
                guard let theirs = others[name] else { return true }
                return value.objectValue == nil ? value.agreesInCommonFields(with: theirs) : value == theirs
            }
        default: self == other
        }
    }

    private static func areRecordsOfOneKind(_ one: [String: JSONValue], _ other: [String: JSONValue]) -> Bool {
        let names = Set(one.keys)
        return !names.isDisjoint(with: other.keys) && !names.contains { $0.hasPrefix("/") }
    }

    /// How a fact's value has changed, as the end of a sentence about that fact.
    ///
    /// A mapping of paths may have hundreds, so only those that differ are named.
    fileprivate func change(to found: JSONValue?) -> String {
        guard let old = objectValue, let new = found?.objectValue,
            case let paths = Set(old.keys).union(new.keys), paths.allSatisfy({ $0.hasPrefix("/") })
        else { return " was \(brief), \(found.map { "is \($0.brief)" } ?? "no longer exists")" }
        let changed = paths.filter { old[$0] != new[$0] }.sorted()
        let more = changed.count > 3 ? " and \(changed.count - 3) more" : ""
        return ": \(changed.prefix(3).joined(separator: ", "))\(more) changed since the plan was made"
    }

    /// Short text for a message: the value itself, cut when long.
    private var brief: String {
        let text = String(decoding: CanonicalJSON.bytes(of: self), as: UTF8.self)
        return text.count <= 120 ? text : text.prefix(117) + "…"
    }
}
