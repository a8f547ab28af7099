import BackupStore
import ClusterModel
import RunEngine

/// `objects.restore`: restores a namespace, or named objects, from a backup while the cluster runs.
///
/// The step deletes nothing. The plan relies only on the objects that it changes, and never stores their content.
struct RestoreObjects: RepeatableStep {
    static let kind = "objects.restore"
    static let summary = "Create a namespace's objects, or named ones, as a backup has them"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(reason: "deleting the objects again could delete their volumes")

    @Parameter("the backup's id") var backup: String
    @Parameter("the namespace; without objects, all of it") var namespace = ""
    @Parameter("single objects, as TYPE/NAME") var objects: [String] = []
    @Parameter("true: replace objects that exist and differ") var overwrite = false
    @Parameter("true: accept a backup whose CA differs from the cluster's") var otherCA = false
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""
    @Parameter("how long to retry objects that wait for a webhook or a CRD") var timeout = Duration.minutes(3)

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let names = (parameters["objects"]?.arrayValue ?? []).compactMap(\.stringValue)
        _ = try ObjectSelection(namespace: parameters["namespace"]?.stringValue ?? "", objects: names)
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] { KubernetesAPI.facts(in: target.cluster) }

    private func saved(_ facts: any FactReader) async throws -> ObjectsInBackup {
        try await ObjectsInBackup(backup, namespace: namespace, objects: objects, identity: identity, facts)
    }

    /// Two clusters may have the same id, and each would treat the other's Secrets and volumes as its own.
    private func requireOwnBackup(_ facts: any FactReader, _ target: StepTarget) async throws {
        guard !otherCA else { return }
        let manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        do { try await UnboundFacts(facts).requireOwn(manifest, for: target) } catch {
            throw OperatorMessage(
                .security,
                at: backup,
                error.message.event,
                state: "Nothing was changed",
                next: "if that cluster is gone, and this one was created in its place, add --other-ca"
            )
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try await requireOwnBackup(facts, target)
        let entries = try await saved(facts).plan(overwrites: overwrite, facts).entries
        let differing = entries.filter(\.isWorthAWarning)
        guard entries.contains(where: \.isChange) else {
            if differing.isEmpty { return .noop("the cluster has all of it, as the backup does") }
            return .warning("nothing is restored; " + differing.map(\.line).joined(separator: "; "))
        }
        let lines = entries.flatMap { entry -> [String] in
            switch entry.action {
            case .create, .reserve, .repairOwners, .repairManagers: ["+ \(entry.line)"]
            case .overwrite(_, let diff): ["  \(entry.line)"] + diff.map { $0.prefix(1) + "   " + $0.dropFirst() }
            case .same, .leaveOut(.notNeeded): []
            case .differs, .leaveOut: ["  \(entry.line)"]
            case .missing: ["- \(entry.line)"]
            }
        }
        let hasPVCs = entries.contains { $0.object.isOf("persistentvolumeclaims") }
        let changes = try ChangesSinceBackup(backup, identity: identity, for: .present, facts, target)
        let age = changes.outlook.age(of: changes.backup.started)
        let since = try await changes.reviewForObjects()
        return .change([
            PlannedChange(
                "restore \(entries.count(where: \.isChange)) objects\(namespace.isEmpty ? "" : " for the namespace \(namespace)") "
                    + "from backup \(backup), taken \(age.brief) ago"
                    + (hasPVCs ? "; the data in volumes is not in the backup" : ""),
                diff: lines + since
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await requireOwnBackup(context.freshFacts(), context.target)
        let saved = try await saved(context.facts)
        let plan = try await saved.plan(overwrites: overwrite, context.facts)
        let writer = ObjectWriter(api: saved.api, context: context, mark: backup)
        var remarks: [String: [String]] = [:]
        let changes = plan.entries.filter(\.isChange)
        var failures = try await inRounds(changes, &remarks, context) { try await writer.apply($0) }
        try await letOperatorsAdoptPVCs(of: plan, writer)
        // Include the objects that an earlier attempt created.
        let owned = plan.entries.filter { entry in
            switch entry.action {
            case .leaveOut, .missing: false
            default: !entry.object.owners.isEmpty && failures[entry.object.label] == nil
            }
        }
        failures.merge(try await inRounds(owned, &remarks, context) { try await writer.repairOwners(of: $0.object) }) {
            $1
        }
        let written = changes.filter { failures[$0.object.label] == nil }
        failures.merge(
            try await inRounds(written, &remarks, context) { try await writer.repairManagers(of: $0.object) }
        ) {
            $1
        }

        let moved = try await movedNodePorts(of: written.map(\.object), writer)
        guard failures.isEmpty else {
            throw OperatorMessage(
                .partial,
                "not restored: "
                    + (failures.sorted { $0.key < $1.key }.map { "\($0): \($1)" } + moved).joined(separator: "; "),
                state: "What was restored until then stays",
                next: "remove the cause, then run objects-restore again: it does only what is left"
            )
        }
        let note = note(on: plan.entries, remarks)
        guard moved.isEmpty else {
            throw OperatorMessage(
                .partial,
                moved.joined(separator: "; "),
                state: note.note,
                next:
                    "point the clients at the new port; or free the old one (kubectl get services -A shows who has it), "
                    + "and set it with kubectl -n \(namespace) edit service. Then run objects-restore again, to check the pods"
            )
        }
        return note
    }

    /// The pods of such a Service are ready, and still no client reaches them.
    private func movedNodePorts(of objects: [ClusterObject], _ writer: ObjectWriter) async throws -> [String] {
        var moved: [String] = []
        for service in objects where service.isOf("services") && !service.value.nodePorts.isEmpty {
            let now = try await writer.live(at: service.path)?.nodePorts ?? []
            for (old, new) in zip(service.value.nodePorts, now) where old != new {
                moved.append("\(service.label) has the node port \(new), because \(old) was not available")
            }
        }
        return moved
    }

    /// Waits for operators such as CloudNativePG, which finds its old data only in PVCs without an owner.
    ///
    /// The first status of the operator's resource shows that it has checked the PVCs.
    private func letOperatorsAdoptPVCs(of plan: ObjectPlan, _ writer: ObjectWriter) async throws {
        let claims = plan.entries.filter { $0.isChange && $0.object.isOf("persistentvolumeclaims") }
        let owners = claims.compactMap { $0.object.controller.flatMap(plan.graph.owner) }
            .filter { $0.resource.isCustom && $0.value["status"] != nil }.uniqued
        guard !owners.isEmpty else { return }
        try await writer.context.linger(upTo: min(timeout, .minutes(1))) {
            for owner in owners {
                guard let live = try await writer.live(at: owner.path), live["status"] == nil else { continue }
                return "the operator of \(owner.label) has not written a status"
            }
            return nil
        }
        try await writer.context.time.sleep(for: .seconds(2))
    }

    private func note(on entries: [ObjectPlan.Entry], _ remarks: [String: [String]]) -> StepNote {
        func line(_ entry: ObjectPlan.Entry) -> String {
            ([entry.line + (entry.isChange ? "; done" : "")] + (remarks[entry.object.label] ?? [])).joined(
                separator: "; "
            )
        }
        var notable = entries.filter { remarks[$0.object.label] != nil }.map {
            "\($0.object.label): \(remarks[$0.object.label]?.listed ?? "")"
        }
        // A namespace in use has many changed objects, and their warnings must not push out the other notes.
        let warnings = entries.filter(\.isWorthAWarning)
        notable += warnings.prefix(5).map(\.line)
        if warnings.count > 5 { notable.append("\(warnings.count - 5) more warnings are in rollbook show") }
        let orders = entries.count {
            $0.object.resource.isCustom && [.leaveOut(.finished), .leaveOut(.restoresData)].contains($0.action)
        }
        if orders > 0 { notable.append("\(orders) custom resources were left out, since they would run again") }
        var note = StepNote(
            (["\(counted(entries.count(where: \.isChange), "object")) restored from \(backup)"] + notable).joined(
                separator: "; "
            )
        )
        note.details = entries.filter { $0.action != .leaveOut(.notNeeded) }.map(line)
        return note
    }

    /// Tries all entries in order, and retries the entries that may only have come too early.
    ///
    /// Returns the reasons for failures, by the objects' labels.
    private func inRounds(
        _ entries: [ObjectPlan.Entry],
        _ remarks: inout [String: [String]],
        _ context: StepContext,
        _ attempt: (ObjectPlan.Entry) async throws -> ObjectWriter.Outcome
    ) async throws -> [String: String] {
        var failures: [String: String] = [:]
        var waiting = entries
        var refused: [ClusterObject] = []
        var end: Duration?
        while !waiting.isEmpty {
            var early: [ObjectPlan.Entry] = []
            for entry in waiting {
                let object = entry.object
                context.progress(object.label)
                let outcome: ObjectWriter.Outcome
                if let missing = refused.first(where: object.mustFollow) {
                    outcome = .refused("it was not tried without \(missing.label)")
                } else if let missing = early.map(\.object).first(where: object.mustFollow) {
                    outcome = .notYet("it waits for \(missing.label)")
                } else {
                    outcome = try await attempt(entry)
                }
                switch outcome {
                case .done(let remark):
                    failures[object.label] = nil
                    if let remark { remarks[object.label] = ((remarks[object.label] ?? []) + [remark]).uniqued }
                case .notYet(let why):
                    failures[object.label] = why
                    early.append(entry)
                case .refused(let why):
                    failures[object.label] = why
                    refused.append(object)
                }
            }
            end = end ?? context.time.uptime + timeout
            guard !early.isEmpty, let end, context.time.uptime < end else { break }
            waiting = early
            try await context.time.sleep(for: .seconds(2))
        }
        return failures
    }
}
