import ClusterModel
import ClusterSteps
import Manifests
import RunEngine
import SSHTransport

extension RunSession {
    /// Makes the plan, and makes it again while a passing condition would refuse it; hosts are only read.
    func plan(
        _ entry: RunbookSource.Entry,
        inputs: GivenInputs,
        scope: ScopeOptions,
        checks: CheckOptions,
        isUnattended: Bool
    ) async throws -> Plan {
        func report(_ stage: PlannedStage, _ gate: PlannedGate) {
            let why = gate.closed?.event ?? ""
            _ = view.progress.show(.gate(stage: stage.name, kind: gate.kind, passed: false, detail: why))
        }
        func announce(_ conditions: [OperatorMessage]) {
            guard !view.isQuiet, let first = conditions.first else { return }
            let place = first.place.map { "\($0): " } ?? ""
            Terminal.error("rollbook: checking again: \(place)\(first.event)".escapedOnOneLine)
        }
        return try await Planner.patiently(
            time: surroundings.time,
            isUnattended: isUnattended,
            tell: report,
            announce: announce
        ) {
            try await planOnce(entry, inputs: inputs, scope: scope, checks: checks)
        }
    }

    private func planOnce(
        _ entry: RunbookSource.Entry,
        inputs: GivenInputs,
        scope: ScopeOptions,
        checks: CheckOptions
    ) async throws -> Plan {
        let selector: HostSelector?
        do { selector = try scope.on.map { try HostSelector($0) } } catch {
            throw OperatorMessage(.usage, at: "--on", "\(error)")
        }
        let facts = FactCache(
            cluster: context.cluster,
            connections: context.connections,
            parallel: context.parallel,
            time: surroundings.time
        )
        let find: @Sendable (String) throws -> Runbook = { [source] in try source.find($0).runbook }
        let kinds = try WholeRunbook(entry.runbook, including: find).kinds
        let skipped = try checks.skipped(of: kinds)
        let views = try self.views(inputs: inputs.values)
        var request = Planner.Request(
            runbook: entry.runbook,
            inputs: inputs.values,
            bindings: currentBindings(of: entry),
            program: Version.build,
            moment: surroundings.time.now,
            limit: selector,
            without: try scope.left(of: context.cluster),
            skipped: skipped,
            files: RunbookFolder(surroundings: surroundings),
            findBackup: { [localBackups, context] alias, without in
                try await localBackups.find(
                    alias,
                    for: BackupUse(ofKinds: kinds),
                    without: without,
                    facts.reader(of: context.cluster)
                )
            }
        )
        request.flags = inputs.flags
        func made(of cluster: Cluster) async throws -> Plan {
            let planner = Planner(cluster: cluster, registry: registry, facts: facts, views: views, includes: find)
            return try await planner.plan(request)
        }
        var plan = try await made(of: context.cluster)
        // The facts may show etcd members on hosts that have no etcd role in the inventory.
        let placed = await context.cluster.placingEtcd(by: facts)
        if placed != context.cluster { plan = try await made(of: placed) }
        try person.check(answersAreAskedIn: plan)
        return plan
    }

    func currentBindings(of entry: RunbookSource.Entry) -> PlanBindings {
        PlanBindings(
            inventory: context.inventory.digest,
            runbook: entry.runbook.digest,
            knownHosts: context.hostKeys.digest,
            runbookFile: entry.isNamedFile ? entry.path.map(surroundings.absolute) : nil
        )
    }
}
