import BackupStore
import ClusterModel
import RunEngine

/// `objects.restore`: brings a namespace, or named objects, back from a backup while the cluster runs.
///
/// It deletes nothing. The plan relies on which of the objects exist, and in which versions; it never holds their content.
struct RestoreObjects: RepeatableStep {
    static let kind = "objects.restore"
    static let summary = "Create a namespace's objects, or named ones, as a backup has them"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(reason: "deleting the objects again could delete their volumes")

    @Parameter("the backup's id") var backup: String
    @Parameter("the namespace; without objects, all of it") var namespace = ""
    @Parameter("single objects, as TYPE/NAME") var objects: [String] = []
    @Parameter("true: replace objects that exist and differ") var overwrite = false
    @Parameter("true: take them from a backup with another CA than the cluster has") var otherCA = false
    @Parameter("the age identity file on the controller, for an encrypted backup") var identity = ""
    @Parameter("how long objects are tried again that wait for a webhook or a CRD") var timeout = Duration.minutes(3)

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

    private func plan(_ facts: any FactReader) async throws -> (plan: ObjectPlan, api: KubernetesAPI) {
        let manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        if identity.isEmpty, manifest.files.contains(where: { $0.encryption == .age }) {
            throw OperatorMessage(
                .refused,
                at: backup,
                "it is encrypted",
                next: "--set identity=/path/of/the/age/identity"
            )
        }
        let api = try await KubernetesAPI.chosen(UnboundFacts(facts))
        let selection = try ObjectSelection(namespace: namespace, objects: objects)
        let all: [ClusterObject]
        do {
            all = try await facts.view((any BackupContents).self).objects(
                selection,
                in: manifest.id,
                identity: identity.isEmpty ? nil : identity
            )
        } catch let error as BackupError {
            throw error.message
        }
        let live = try await facts.read(
            LiveObjects(of: ObjectPlan.candidates(among: all), through: api),
            on: api.master.name
        )
        return (try ObjectPlan(all, live: live, overwrites: overwrite), api)
    }

    /// Two clusters may have one id, and each would take the other's Secrets and volumes for its own.
    private func requireOwnBackup(_ facts: any FactReader, _ target: StepTarget) async throws {
        guard !otherCA else { return }
        let manifest = try facts.view((any RestoreOutlook).self).backup(backup).manifest
        do { try await UnboundFacts(facts).requireOwn(manifest, for: target) } catch {
            throw OperatorMessage(
                .security,
                at: backup,
                error.message.event,
                state: "Nothing was changed",
                next: "if that cluster is gone, and this one was created in its place, add --set otherCA=true"
            )
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try await requireOwnBackup(facts, target)
        let entries = try await plan(facts).plan.entries
        let differing = entries.filter(\.isWorthAWarning)
        guard entries.contains(where: \.isChange) else {
            if differing.isEmpty { return .noop("the cluster has all of it, as the backup does") }
            return .warning("nothing is restored; " + differing.map(\.line).joined(separator: "; "))
        }
        let lines = entries.flatMap { entry -> [String] in
            switch entry.action {
            case .create, .reserve, .repairOwners: ["+ \(entry.line)"]
            case .overwrite(_, let diff): ["  \(entry.line)"] + diff.map { $0.prefix(1) + "   " + $0.dropFirst() }
            case .differs, .leaveOut, .lost: ["  \(entry.line)"]
            case .same: []
            }
        }
        let hasClaims = entries.contains { $0.object.isOf("persistentvolumeclaims") }
        let outlook = try facts.view((any RestoreOutlook).self)
        let age = outlook.age(of: try outlook.backup(backup).manifest.started)
        return .change([
            PlannedChange(
                "restore \(entries.count(where: \.isChange)) objects\(namespace.isEmpty ? "" : " for the namespace \(namespace)") "
                    + "from backup \(backup), taken \(age.brief) ago"
                    + (hasClaims ? "; the data in volumes is not in the backup" : ""),
                diff: lines
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        try await requireOwnBackup(context.freshFacts(), context.target)
        let (plan, api) = try await plan(context.facts)
        let writer = ObjectWriter(api: api, context: context, mark: backup)
        var remarks: [String: [String]] = [:]
        let changes = plan.entries.filter(\.isChange)
        var failures = try await inRounds(changes, &remarks, context) { try await writer.apply($0) }
        // Also those that an earlier attempt has created.
        let owned = plan.entries.filter { entry in
            switch entry.action {
            case .leaveOut, .lost: false
            default: !entry.object.owners.isEmpty && failures[entry.object.label] == nil
            }
        }
        failures.merge(try await inRounds(owned, &remarks, context) { try await writer.repairOwners(of: $0.object) }) {
            $1
        }

        guard failures.isEmpty else {
            throw OperatorMessage(
                .partial,
                "not restored: " + failures.sorted { $0.key < $1.key }.map { "\($0): \($1)" }.joined(separator: "; "),
                state: "What was restored until then stays",
                next: "remove the cause, then run objects-restore again: it does only what is left"
            )
        }
        let notable = plan.entries.filter { remarks[$0.object.label] != nil }.map {
            "\($0.object.label): \(remarks[$0.object.label]?.listed ?? "")"
        }
        var note = StepNote((["\(changes.count) objects restored from \(backup)"] + notable).joined(separator: "; "))
        note.details = plan.entries.map {
            ([$0.line + ($0.isChange ? "; done" : "")] + (remarks[$0.object.label] ?? [])).joined(separator: "; ")
        }
        return note
    }

    /// Tries all entries in their order, and again those that may only be early.
    ///
    /// Returns why some failed, by their labels.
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
                    if let remark { remarks[object.label, default: []].append(remark) }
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
