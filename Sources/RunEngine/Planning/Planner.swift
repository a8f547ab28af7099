package import ClusterModel
import Journal

/// Makes plans out of a runbook, a cluster and facts.
///
/// The planner only reads, and cannot change a host.
package struct Planner: Sendable {
    private(set) var cluster: Cluster
    private let registry: StepRegistry
    let facts: FactCache
    private(set) var views: StepServices
    private let includes: @Sendable (String) throws -> Runbook

    /// `views` are read-only views of the admin machine for `decide`; `includes` finds a runbook that another one includes.
    package init(
        cluster: Cluster,
        registry: StepRegistry,
        facts: FactCache,
        views: StepServices,
        includes: @escaping @Sendable (String) throws -> Runbook
    ) {
        self.cluster = cluster
        self.registry = registry
        self.facts = facts
        self.views = views
        self.includes = includes
    }

    /// Computes the plan.
    ///
    /// - Throws: `OperatorMessage` with code `invalidInput` or `usage` when runbook, inputs and inventory do not fit,
    ///   and with `refused` if the cluster lacks what the runbook needs. All else that hosts say becomes part of the plan.
    package func plan(_ request: Request) async throws -> Plan {
        let whole = try WholeRunbook(request.runbook, including: includes)
        let inputs = try InputValues(
            whole,
            given: request.inputs,
            flags: request.flags,
            in: cluster,
            files: request.files
        )
        let ignored = IgnoredNames(among: inputs.values)
        try ignored.requireKnown(in: cluster)
        var planner = self
        planner.views.add(ignored)
        let without = try request.without + hostsLeftOut(by: inputs)
        let notes = try await planner.adoptLayout(needing: whole.needs, for: request.runbook.name, without: without)
        return try await planner.plan(request, of: whole, with: inputs, without: without, layout: notes)
    }

    /// Refuses before any step is decided, because steps would give many wrong reasons on a cluster that they do not fit.
    private mutating func adoptLayout(
        needing needs: [ClusterNeed],
        for runbook: String,
        without: [HostName]
    ) async throws -> [String] {
        guard !needs.isEmpty, let layout = registry.layout else { return [] }
        await facts.prefetch(layout.facts(for: needs, in: cluster).filter { !without.contains($0.host) })
        let reader = RecordingFactReader(cluster: cluster, cache: facts, views: views)
        do {
            let found = try await layout.check(needs, without: without, reader)
            cluster = found.cluster
            return found.notes
        } catch { throw error.completed(place: runbook) }
    }

    private func plan(
        _ request: Request,
        of whole: WholeRunbook,
        with given: InputValues,
        without: [HostName],
        layout: [String]
    ) async throws -> Plan {
        var inputs = given
        try await inputs.pinBackups(of: whole) { try await request.findBackup($0, without) }
        for input in whole.inputs { try await findHops(of: input, in: &inputs, without: without) }
        var drafts = try draft(
            whole.stages.filter(inputs.want),
            inputs: inputs,
            limit: request.limit,
            without: without,
            skipped: request.skipped,
            report: request.runbook.report
        )
        try request.limit?.requireHosts(in: drafts)
        await facts.prefetch(wantedFacts(of: drafts))
        for index in drafts.indices {
            await drafts[index].putLast(RecordingFactReader(cluster: cluster, cache: facts, views: views))
        }

        let occasion = GateOccasion(
            without: without,
            planned: Set(drafts.lazy.flatMap(\.hosts).map(\.name))
        )
        var stages: [PlannedStage] = []
        var steps: [PlannedStep] = []
        var changes = PlannedSubjects()
        for (index, draft) in drafts.enumerated() {
            stages.append(
                PlannedStage(
                    name: draft.source.name,
                    onFailure: draft.source.onFailure,
                    batches: draft.batches,
                    order: draft.order,
                    parallel: draft.cap,
                    maxFailures: draft.maxFailures,
                    require: try await gates(draft.require, evaluate: draft.source.isDeferred ? nil : occasion),
                    gates: try await gates(draft.gates, evaluate: nil),
                    comparesHealth: whole.comparesHealth && draft.source.comparesHealth ? true : nil,
                    withPrevious: index > 0 && draft.runs(with: drafts[index - 1], in: whole) ? true : nil
                )
            )
            var decided: [PlannedStep] = []
            await readAhead(for: draft)
            for step in draft.steps {
                decided.append(
                    changes.check(
                        try await decide(step, after: changes.kinds, isDeferred: draft.source.isDeferred),
                        step.step
                    )
                )
            }
            steps += Self.pruningUnneededPreparations(decided, draft.steps.map(\.step.traits))
        }
        steps = Self.withoutVainStages(steps, drafts.map(\.source.isPreparation))
        let touched = try await hosts(of: drafts)
        let comparison = PlannedComparison(
            except: inputs.removedHosts(of: whole, in: cluster),
            recovery: whole.isRecovery ? true : nil
        )
        var plan = Plan(
            v: Plan.formatVersion,
            program: request.program,
            createdAt: request.moment,
            runbook: request.runbook.name,
            report: request.runbook.report,
            inputs: inputs.asGiven,
            bindings: request.bindings.adding(whole.digests),
            cluster: cluster,
            hosts: touched,
            without: without.isEmpty ? nil : cluster.hosts.map(\.name).filter(without.contains),
            skipped: request.skipped.isEmpty ? nil : request.skipped.sorted(),
            health: whole.comparesHealth ? comparison : nil,
            layout: layout.isEmpty ? nil : layout,
            stages: stages,
            steps: steps
        )
        plan.downtime = await registry.forecast?(plan, facts)
        return plan
    }

    /// A plan covers one minor version: the state for a later upgrade is not known until the first has run.
    private func findHops(of input: RunbookInput, in inputs: inout InputValues, without: [HostName]) async throws {
        let named = try inputs.namedHops(of: input)
        guard !named.isEmpty, let routes = registry.routes else { return }
        await facts.prefetch(routes.facts(in: cluster).filter { !without.contains($0.host) })
        let reader = RecordingFactReader(cluster: cluster, cache: facts, views: views)
        inputs.pin(try await routes.hops(through: named, without: without, reader), to: input)
    }

    /// The facts that the stages need, each once, starting with each host's identity.
    private func wantedFacts(of drafts: [StageDraft]) -> [FactRequest] {
        var wanted: [FactRequest] = []
        var seen: Set<FactRequest> = []
        func add(_ requests: [FactRequest]) { wanted += requests.filter { seen.insert($0).inserted } }
        for draft in drafts { add(draft.hosts.map { FactRequest(HostIdentity(), on: $0.name) }) }
        for draft in drafts where !draft.source.isDeferred {
            var calls: Set<StepCall> = []
            for step in draft.steps {
                add(step.step.facts(on: step.target))
                if calls.insert(step.call).inserted { add(step.step.sharedFacts(in: cluster)) }
            }
            add(draft.requireFacts)
        }
        return wanted
    }

    /// Reads what a stage's steps ask for only once they know other facts, for all hosts at the same time.
    ///
    /// The decisions themselves are made in order afterwards, because one may depend on what an earlier step changes.
    private func readAhead(for draft: StageDraft) async {
        guard !draft.source.isDeferred else { return }
        let steps = draft.steps.filter { type(of: $0.step).readsWhileDeciding }
        _ = await steps.concurrentMap(limit: facts.parallel) { try? await decide($0, after: [], isDeferred: false) }
    }

    private func hostsLeftOut(by inputs: InputValues) throws -> [HostName] {
        try inputs.leftOut.map { name, input in
            if let host = cluster.host(called: name) { return host.name }
            let hint = nearest(to: name, among: cluster.hosts.map(\.name.text)).map { "; did you mean '\($0)'?" } ?? ""
            throw OperatorMessage(.usage, at: inputs.place(of: input), "the inventory has no host \(name)\(hint)")
        }
    }

    private func hosts(of drafts: [StageDraft]) async throws -> [PlannedHost] {
        let names = Set(drafts.lazy.flatMap(\.hosts).map(\.name))
        var planned: [PlannedHost] = []
        for host in cluster.hosts where names.contains(host.name) {
            let reader = RecordingFactReader(cluster: cluster, cache: facts, views: views)
            do {
                let identity = try await reader.read(HostIdentity(), on: host.name)
                planned.append(PlannedHost(name: host.name, machineID: identity.machineID, unreachable: nil))
            } catch {
                planned.append(PlannedHost(name: host.name, machineID: nil, unreachable: error.message))
            }
        }
        return planned
    }

    /// Decides a step from the current facts; `fixed` are the kinds for which the plan already has a step with something to do.
    private func decide(_ draft: StepDraft, after fixed: Set<String>, isDeferred: Bool) async throws -> PlannedStep {
        let reader = RecordingFactReader(cluster: cluster, cache: facts, views: views)
        let decision: Decision
        if let reason = await draft.step.reasonToLeaveToAnother(facts.reader(of: cluster), on: draft.target) {
            decision = .noop(reason)
        } else if isDeferred {
            decision = draft.step.reasonToSkip(in: cluster).map(Decision.noop) ?? .unknown(until: "its turn comes")
        } else {
            decision = await TroubleWatch(reader).decision(of: draft.step, on: draft.target)
        }
        let traits = draft.step.traits
        let outlook: PlannedStep.Outlook =
            switch decision {
            case .noop(let reason): .noop(reason: reason)
            case .warning(let reason, let next): .warning(reason: reason, next: next)
            case .change(let changes): .change(changes)
            case .unknown(let step): .unknown(until: step)
            case .blockedUntil(let kind, _) where fixed.contains(kind): .unknown(until: kind)
            case .blocked(let message), .blockedUntil(_, let message):
                .blocked(message.completed(place: "\(draft.target.name)/\(draft.call.kind)"))
            }
        return PlannedStep(
            id: draft.id,
            stage: draft.stage,
            host: draft.target.name,
            kind: draft.call.kind,
            parameters: draft.parameters,
            stepClass: traits.stepClass,
            reversal: traits.reversal,
            takesHostAway: draft.step.disrupts(draft.target) ? true : nil,
            outage: traits.isOutage ? true : nil,
            decision: outlook,
            preconditions: outlook.isDecidedLater ? [] : reader.preconditions
        )
    }

    /// A decision, with everything that can be thrown on the way turned into `blocked`.
    static func decision(of step: any Step, _ reader: any FactReader, _ target: StepTarget) async -> Decision {
        do { return try await step.decide(reader, on: target).withLoginsMasked } catch let failure as FactFailure {
            return .blocked(failure.message)
        } catch let failure as any OperatorMessageConvertible {
            return .blocked(failure.operatorMessage)
        } catch {
            return .blocked(OperatorMessage(.fault, "\(error)"))
        }
    }

    private func draft(
        _ stages: [RunbookStage],
        inputs: InputValues,
        limit: HostSelector?,
        without: [HostName],
        skipped: Set<String>,
        report: Runbook.Report
    ) throws -> [StageDraft] {
        var allowed = Set(cluster.hosts.map(\.name))
        do { if let limit { allowed.formIntersection(try limit.hosts(in: cluster).map(\.name)) } } catch {
            throw OperatorMessage(.usage, at: "--on", "\(error)")
        }
        for name in without where cluster.host(named: name) == nil {
            throw OperatorMessage(.usage, at: "--without", "the inventory has no host \(name)")
        }
        allowed.subtract(without)
        var drafts: [StageDraft] = []
        for stage in stages {
            let draft = try StageDraft(
                stage,
                index: drafts.count,
                cluster: cluster,
                registry: registry,
                inputs: inputs.seen(by: stage),
                views: views,
                allowed: allowed,
                without: without,
                skipped: skipped,
                report: report
            )
            if !draft.hasNothingToApply { drafts.append(draft) }
        }
        return drafts
    }
}
