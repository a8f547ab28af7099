import ClusterModel
import Journal

/// A stage bound to its hosts, with its steps and gates created, for the planner to decide.
struct StageDraft {
    let source: RunbookStage
    let hosts: [Host]
    /// Whether the stage has hosts before any are left out.
    let isForHosts: Bool
    private(set) var batches: [[HostName]]
    let cap: Int
    let maxFailures: Int?
    private(set) var steps: [StepDraft]
    /// Why its hosts are not in the inventory's order; nil when they are.
    private(set) var order: String?
    let require: [ResolvedGate]
    let gates: [ResolvedGate]
    let requireFacts: [FactRequest]
    /// What each host's steps cannot share with another host of its batch.
    private let exclusiveUses: [HostName: Set<String>]

    init(
        _ stage: RunbookStage,
        index: Int,
        cluster: Cluster,
        registry: StepRegistry,
        inputs: InputValues,
        views: StepServices,
        allowed: Set<HostName>,
        without: [HostName],
        skipped: Set<String>,
        report: Runbook.Report
    ) throws {
        let selected = try Self.select(stage, inputs, in: cluster)
        hosts = selected.hosts.filter { allowed.contains($0.name) }
        isForHosts = !selected.hosts.isEmpty
        source = stage
        let targets =
            hosts.enumerated().map {
                StepTarget(host: $1, cluster: cluster, without: without, isFirst: $0 == 0, report: report)
            }
            + (selected.controller ? [StepTarget(host: nil, cluster: cluster, without: without, report: report)] : [])
        maxFailures = stage.maxFailures?.hosts(of: targets.count)

        var narrowed: [String: Set<HostName>] = [:]
        for selector in Set((stage.steps + stage.gates).compactMap(\.onlyOn)) {
            narrowed[selector] = Set(try HostSelector(selector).hosts(in: cluster).map(\.name))
        }
        func isFor(_ host: HostName, _ call: StepCall) -> Bool {
            call.onlyOn.flatMap { narrowed[$0] }?.contains(host) ?? true
        }

        var drafts: [StepDraft] = []
        var used: [String: Int] = [:]
        for var target in targets {
            target.plannedHosts = targets.count
            for call in stage.steps where !skipped.contains(call.kind) && isFor(target.name, call) {
                let type = try registry.stepType(call.kind)
                let written = try type.completed(
                    try inputs.substitute(call, for: target, registry.stepSignatures[call.kind]),
                    at: call.location,
                    views
                )
                for parameters in try type.instances(of: written, on: target) {
                    let base = "\(index + 1).\(target.name).\(call.kind)"
                    let count = used[base, default: 0] + 1
                    used[base] = count
                    let text = count == 1 ? base : "\(base)-\(count)"
                    guard let id = StepID(text) else {
                        throw OperatorMessage(.invalidInput, at: call.kind, "'\(text)' cannot name a step")
                    }
                    let step = try registry.step(call.kind, parameters)
                    drafts.append(
                        StepDraft(id: id, stage: index, target: target, call: call, parameters: parameters, step: step)
                    )
                }
            }
        }
        steps = drafts
        exclusiveUses = Dictionary(grouping: drafts, by: \.target.name).mapValues { own in
            Set(own.compactMap { $0.step.exclusiveUse(in: cluster) })
        }
        (batches, cap) = Self.batches(of: targets.map(\.name), in: stage, hosts, exclusiveUses)
        func resolve(_ calls: [StepCall]) throws -> [ResolvedGate] {
            try calls.map { call in
                let target = StepTarget(host: nil, cluster: cluster)
                let parameters = try inputs.substitute(call, for: target, registry.gateSignatures[call.kind])
                return ResolvedGate(
                    kind: call.kind,
                    parameters: parameters,
                    gate: try registry.gate(call.kind, parameters)
                )
            }
        }
        require = try resolve(stage.require)
        gates = try resolve(
            stage.gates.filter { gate in gate.onlyOn == nil || targets.contains { isFor($0.name, gate) } }
        )
        requireFacts = require.flatMap { $0.gate.facts(in: cluster) }.filter { !without.contains($0.host) }
    }

    /// Whether the parameters leave the stage nothing to do; steps that only support other steps, such as a drain, do not count.
    var hasNothingToApply: Bool {
        let own = steps.map(\.step).filter { $0.traits.purpose == nil }
        return !own.isEmpty && own.allSatisfy(\.hasNothingToApply)
    }

    /// Whether the stage runs together with `other`, the stage before it in the plan.
    ///
    /// The plan may have left out a stage between them, and the runbook says nothing about the one before that.
    func runs(with other: StageDraft, in runbook: WholeRunbook) -> Bool {
        guard source.runsWithPrevious, canOverlap, other.canOverlap else { return false }
        return zip(runbook.stages, runbook.stages.dropFirst()).contains { $0 == other.source && $1 == source }
    }

    private var canOverlap: Bool {
        guard case .parallel = source.pace, source.onFailure == .continue, maxFailures == nil else { return false }
        return require.isEmpty && gates.isEmpty && !source.comparesHealth
            && !steps.contains { $0.step.traits.changesHost }
    }

    /// In a serial stage, moves the hosts that a step wants to be last to the end.
    mutating func putLast(_ facts: any FactReader) async {
        guard case .serial = source.pace, batches.count > 1 else { return }
        var reasons: [HostName: String] = [:]
        for draft in steps where reasons[draft.target.name] == nil {
            reasons[draft.target.name] = await draft.step.reasonToBeLast(facts, on: draft.target)
        }
        let names = batches.flatMap(\.self)
        let last = names.filter { reasons[$0] != nil }
        let turns = names.filter { reasons[$0] == nil } + last
        guard turns != names else { return }
        order = last.map { "\($0) last: \(reasons[$0] ?? "")" }.joined(separator: ", ")
        (batches, _) = Self.batches(of: turns, in: source, hosts, exclusiveUses)
        let own = Dictionary(grouping: steps, by: \.target.name)
        steps = turns.flatMap { own[$0] ?? [] }
        for index in steps.indices { steps[index].target.isFirst = steps[index].target.name == turns.first }
    }

    private static func select(
        _ stage: RunbookStage,
        _ inputs: InputValues,
        in cluster: Cluster
    ) throws -> (hosts: [Host], controller: Bool) {
        do {
            let selector = try HostSelector(try inputs.substitute(stage.selector))
            return (try selector.hosts(in: cluster), selector.picksController)
        } catch {
            // If the selector comes from an input, the operator must fix it, not the runbook's author.
            let isGiven = stage.selector.contains("${inputs.")
            throw OperatorMessage(isGiven ? .usage : .invalidInput, at: "stage '\(stage.name)'", "\(error)")
        }
    }

    private static func batches(
        of names: [HostName],
        in stage: RunbookStage,
        _ hosts: [Host],
        _ exclusiveUses: [HostName: Set<String>]
    ) -> ([[HostName]], Int) {
        switch stage.pace {
        case .parallel(let cap):
            return (names.isEmpty ? [] : [names], cap ?? 0)
        case .serial(let sizes):
            var batches: [[HostName]] = []
            let groups = hosts.reduce(into: [HostName: String]()) { $0[$1.name] = $1.labels[stage.groupLabel ?? ""] }
            let totals = Dictionary(grouping: names) { groups[$0] }.mapValues(\.count)
            var rest = names[...]
            var remaining = sizes[...]
            while !rest.isEmpty {
                let share = remaining.popFirst() ?? sizes.last ?? .count(1)
                var room = totals.mapValues { max(1, share.hosts(of: $0)) }
                var batch: [HostName] = []
                var inUse: Set<String> = []
                for name in rest where room[groups[name]] != 0 && inUse.isDisjoint(with: exclusiveUses[name] ?? []) {
                    inUse.formUnion(exclusiveUses[name] ?? [])
                    room[groups[name], default: 0] -= 1
                    batch.append(name)
                    if batch.count >= share.hosts(of: names.count) { break }
                }
                batches.append(batch)
                let taken = Set(batch)
                // Most batches are the next hosts in order; a search of all others for each would be quadratic.
                rest =
                    rest.starts(with: batch)
                    ? rest.dropFirst(batch.count) : ArraySlice(rest.filter { !taken.contains($0) })
            }
            return (batches, 0)
        }
    }
}

/// One step of a draft.
struct StepDraft {
    let id: StepID
    let stage: Int
    var target: StepTarget
    let call: StepCall
    let parameters: [String: JSONValue]
    let step: any Step
}

/// One gate with its parameters filled in.
struct ResolvedGate {
    let kind: String
    let parameters: [String: JSONValue]
    let gate: any Gate
}

extension HostSelector {
    /// Refuses a `--on` that leaves no host in any stage: the run would do nothing there, and end with 0.
    func requireHosts(in drafts: [StageDraft]) throws(OperatorMessage) {
        guard drafts.contains(where: \.isForHosts), drafts.allSatisfy(\.hosts.isEmpty) else { return }
        throw OperatorMessage(
            .usage,
            at: "--on \(text)",
            "the runbook has no stage for these hosts",
            state: "Nothing was contacted",
            next: "see its stages with rollbook runbooks show"
        )
    }
}
