import ClusterModel
import RunEngine

/// `certificates.recover-authorities`: replaces a master's expired or damaged CAs.
///
/// The step copies a valid CA from another master. If there is none, it signs the old certificate again with new dates, so that the
/// valid certificates of that CA keep working. Masters take turns, so only the first master signs.
struct RecoverAuthorities: RepeatableStep {
    static let kind = "certificates.recover-authorities"
    static let summary = "Replace a master's expired or damaged CAs"
    static let stepClass = StepClass.idempotent
    var subjects: [StepSubject] { [.thing("damaged certificates")] }

    private typealias DamagedFile = (name: String, problem: String, source: Host?)

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    private func repairs(
        _ facts: any FactReader,
        on target: StepTarget
    ) async throws -> [DamagedFile] {
        let now = try facts.now
        let state = try await facts.certificates(on: target.name)
        let broken = state.authorities.filter { $0.problem(at: now) != nil }
        guard !broken.isEmpty else { return [] }
        let others = await SharedReading(facts, of: target.otherMasters) { _ in PKIState(facts.cluster.paths) }.known
        return try broken.map { authority in
            let problem = authority.problem(at: now) ?? ""
            let source = others.first { $0.value[authority.name].map { $0.problem(at: now) == nil } ?? false }?.host
            guard source != nil || authority.condition == .sound else {
                throw OperatorMessage.refusal(
                    "\(problem), and no master has a good copy or its key",
                    next: "put a valid \(authority.path) on one master"
                )
            }
            // A self-signed intermediate CA would no longer chain to its root, and clients that trust the root would reject it.
            if source == nil, state.intermediates.contains(authority.name) {
                throw OperatorMessage.refusal(
                    "\(problem), and another CA has signed it",
                    next: "have that CA sign the same key again, and put the result at \(authority.path) on one master"
                )
            }
            return (authority.name, problem, source)
        }
    }

    /// The plan says this too, because a second attempt finds the CA valid and says nothing.
    private func advice(after repairs: [DamagedFile]) -> String? {
        guard repairs.contains(where: { $0.name == "ca" && $0.source == nil }) else { return nil }
        return "ca.crt is new: hand out kubeconfigs again, and restart pods that use the API"
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let repairs = try await repairs(facts, on: target)
        var changes = repairs.map { _, problem, source in
            PlannedChange(
                "the CA \(problem): "
                    + (source.map { "copy it from \($0.name)" } ?? "install a new one with the same key, for ten years")
            )
        }
        if let advice = advice(after: repairs) { changes.append(PlannedChange("afterwards, " + advice)) }
        return changes.isEmpty ? .noop("its CAs are valid") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let paths = context.cluster.paths
        let repairs = try await repairs(context.facts, on: context.target)
        for (name, _, source) in repairs {
            try await context.output(
                of: paths.command(Script.recoverAuthority, [context.run.text, name, source == nil ? "new" : "copy"])
            )
            if let source { try await context.copy(["key", "crt"].map { "\(paths.pki)/\(name).\($0)" }, from: source) }
        }
        try await waitUntilValid(repairs.map(\.name), context)
        return StepNote(advice(after: repairs))
    }

    /// A renewed CA is valid from its host's time, which may be a minute ahead; until then the next master would reject the CA.
    private func waitUntilValid(_ names: [String], _ context: StepContext) async throws {
        try await context.wait(
            within: .seconds(90),
            failure: "a certificate is still not valid",
            next: "rollbook plan certificates-recover"
        ) {
            let state = try await context.freshFacts().certificates(on: context.target.name)
            return names.lazy.compactMap { state[$0]?.problem(at: context.time.now) }.first
        }
    }
}
