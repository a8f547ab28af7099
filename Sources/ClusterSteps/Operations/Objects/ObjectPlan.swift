import ClusterModel

/// The difference between some objects of a backup and the live cluster, as one action for each, in an order that works.
struct ObjectPlan {
    enum Action: Hashable {
        case create(JSONValue)
        /// With the live object's version in it, so that a later change is not lost.
        case overwrite(JSONValue, diff: [String])
        /// Reserves a PV whose PVC was deleted for the restored PVC.
        case reserve(JSONValue)
        /// An earlier run restored it before its owner.
        case repairOwners
        /// An earlier run was stopped before it gave the fields back to their managers.
        case repairManagers
        case same
        case differs(in: [String], why: String)
        case leaveOut(LeftOut)
        /// The cluster lacks it, and it is not created.
        case missing(why: String)
    }

    struct Entry {
        let object: ClusterObject
        var action: Action
        var remark: String?
        /// A note that the run's summary repeats.
        var warning: String?
    }

    let graph: ObjectGraph
    var entries: [Entry] = []

    init(_ all: [ClusterObject], live: LiveObjects.Value, overwrites: Bool) throws(OperatorMessage) {
        graph = ObjectGraph(all)
        try Self.requireSafeVolumes(of: graph.candidates, live)
        for object in all.sorted(by: { ($0.rank, $0.label) < ($1.rank, $1.label) }) {
            entries.append(Entry(object: object, action: try action(on: object, live, overwrites: overwrites)))
        }
        let missing = followNeeds(live)
        try pairClaimsWithVolumes(live)
        returnVolumesToLostClaims(live)
        try requireUnusedStorage(live)
        for index in entries.indices { entries[index].noteWhatIsLost() }
        entries += missing
    }

    private func action(
        on object: ClusterObject,
        _ live: LiveObjects.Value,
        overwrites: Bool
    ) throws(OperatorMessage) -> Action {
        if live.objects[object.path] == nil, let advice = graph.adviceOnOuterOwner(of: object) {
            return .missing(why: advice)
        }
        if let why = graph.reasonToLeaveOut(object) { return .leaveOut(why) }
        if Self.awaitsAdoption(object, live) { return .create(object.forCreating) }
        guard let present = live.objects[object.path] else { return try action(onMissing: object, live) }
        let action = try Self.action(on: present, toBe: object, overwrites: overwrites)
        guard action == .same else { return action }
        let hasOwnerHere = object.owners.compactMap(graph.owner).contains { graph.reasonToLeaveOut($0) == nil }
        if hasOwnerHere, present.isRestoredWithoutOwners { return .repairOwners }
        return object.managedFields(for: present) == nil ? .same : .repairManagers
    }

    private func action(onMissing object: ClusterObject, _ live: LiveObjects.Value) throws(OperatorMessage) -> Action {
        try requireServed(object, live)
        guard !object.isNamed else { return .create(object.forCreating) }
        // A Deployment that was not restored has changed since the backup, and must not get pods of an old version.
        if let present = graph.pausedDeployment(of: object).flatMap({ live.objects[$0.path] }),
            !present.isRestored || present["spec", "paused"] != .bool(true)
        {
            return .leaveOut(.leftToOperator(of: "Deployment"))
        }
        if let field = object.dataSource?.field, graph.all.contains(where: { $0.isOf("persistentvolumeclaims") }) {
            return .missing(
                why: "its operator may overwrite the volumes from \(field): create it yourself without that field "
                    + "(rollbook backups kubectl shows it). Name it in --objects only if you accept that"
            )
        }
        return .create(object.forCreating)
    }

    /// An earlier attempt has created the namespace, and Kubernetes has put its own account `default` in the place of the backup's.
    private static func awaitsAdoption(_ object: ClusterObject, _ live: LiveObjects.Value) -> Bool {
        guard object.isDefaultAccount, !object.forCreating.isBlankAccount else { return false }
        return live.objects[object.path]?.isBlankAccount == true
            && live.objects["/api/v1/namespaces/\(object.namespace ?? "")"]?.isRestored == true
    }

    private static func action(
        on live: JSONValue,
        toBe object: ClusterObject,
        overwrites: Bool
    ) throws(OperatorMessage) -> Action {
        // A PV may be in deletion; that is checked together with its PVC.
        guard !live.isBeingDeleted || (object.isOf("persistentvolumes") && object.isNeededOnly) else {
            throw .refusal(
                "\(object.label) is being deleted in the cluster, and cannot be recreated until it is gone",
                next:
                    "kubectl \(object.namespace.map { "-n \($0) " } ?? "")describe \(object.label) shows what blocks it"
            )
        }
        if object.isNeededOnly { return .same }
        // A controller keeps the object up to date, so the backup's copy is just older. But data may have been replaced with new data.
        let isData = object.isOf("secrets") || object.isOf("configmaps") || object.isStorage
        if object.controller != nil, !object.isNamed, !isData { return .same }
        let wanted = object.overwriting(live)
        let difference = ObjectDifference(from: ClusterObject(live, of: object.resource).overwriting(live), to: wanted)
        if difference.paths.isEmpty { return .same }
        if let why = object.reasonToKeep(live) { return .differs(in: difference.paths, why: why) }
        guard overwrites else { return .differs(in: difference.paths, why: "--overwrite would replace it") }
        return .overwrite(wanted, diff: difference.lines(hidingValues: object.isOf("secrets")))
    }

    /// A custom resource may have its CRD created before it.
    private func requireServed(_ object: ClusterObject, _ live: LiveObjects.Value) throws(OperatorMessage) {
        guard live.unserved.contains(object.collection) else { return }
        let isComing = entries.contains { entry in
            guard case .create = entry.action else { return false }
            return entry.object.isOf("customresourcedefinitions.apiextensions.k8s.io")
                && entry.object.name == object.resource.fullName
        }
        if isComing { return }
        throw .refusal(
            "the cluster no longer serves \(object.resource.fullName) in \(object.resource.apiVersion), the version of \(object.label)",
            next: "restore the others with --objects …, and convert this one by hand: rollbook backups export"
        )
    }
}

extension ObjectPlan.Entry {
    var isChange: Bool {
        switch action {
        case .create, .overwrite, .reserve, .repairOwners, .repairManagers: true
        case .same, .differs, .leaveOut, .missing: false
        }
    }

    /// After the run, the cluster has it as the backup does.
    var endsAsSaved: Bool { isChange || action == .same }

    /// The cluster stays unlike the backup, in a way that an operator should know of.
    var isWorthAWarning: Bool {
        switch action {
        case .differs, .missing: true
        case .create, .overwrite, .reserve, .repairOwners, .repairManagers, .same, .leaveOut: warning != nil
        }
    }

    fileprivate mutating func noteWhatIsLost() {
        guard case .create = action else { return }
        warning = warning ?? object.warningOnCreation
        if object.resource.isCustom, object.resource.hasStatusSubresource,
            object.value["status"]?.entries.isEmpty == false
        {
            remark = "its status is not restored, so its operator treats it as new"
        }
    }

    /// What a plan and a report say of it.
    var line: String {
        let what =
            switch action {
            case .create: "create"
            case .overwrite: "overwrite"
            case .reserve: "reserve for its restored PVC"
            case .repairOwners: "restore its owners"
            case .repairManagers: "restore its managedFields"
            case .same: "is there"
            case .differs(let paths, let why):
                "stays, and differs in \(paths.prefix(4).listed)\(paths.count > 4 ? ", …" : ""); \(why)"
            case .leaveOut(let why): "left out: \(why.text)"
            case .missing(let why): "is missing; \(why)"
            }
        return (["\(object.label): \(what)"] + [remark, warning].compactMap(\.self)).joined(separator: "; ")
    }
}
