import ClusterModel

/// Why an object of a namespace is not restored unless it is named.
enum LeftOut: Hashable {
    case wasBeingDeleted
    /// A built-in controller is known to recreate the object.
    case madeAgain(by: String)
    /// The owner is a custom resource, so it is unknown what its Kubernetes operator does.
    case leftToOperator(of: String)
    case withItsOwner
    case finished
    /// A request to restore data, finished or not.
    case restoresData
    case newSnapshot
    case notNeeded

    var text: String {
        switch self {
        case .wasBeingDeleted: "it was being deleted"
        case .madeAgain(let maker): "\(maker) makes it again"
        case .leftToOperator(let kind): "it is left to its \(kind)"
        case .withItsOwner: "its owner is left out too"
        case .finished: "it had finished, and would run again"
        case .restoresData: "it is a request to restore data, and would run again"
        case .newSnapshot: "it would be a new snapshot under the old name"
        case .notNeeded: "no restored object needs it"
        }
    }
}

extension ObjectGraph {
    /// The resources that each kind of built-in controller recreates.
    private static let products: [String: [String]] = [
        "Deployment": ["replicasets.apps"], "ReplicaSet": ["pods"], "ReplicationController": ["pods"],
        "StatefulSet": ["pods", "controllerrevisions.apps"], "DaemonSet": ["pods", "controllerrevisions.apps"],
        "CronJob": ["jobs.batch"], "Job": ["pods"], "Node": ["pods"],
        "Service": ["endpointslices.discovery.k8s.io"], "Endpoints": ["endpointslices.discovery.k8s.io"],
        "Pod": ["persistentvolumeclaims", "resourceclaims.resource.k8s.io"],
    ]

    /// The objects that are looked up in the live cluster.
    var candidates: [ClusterObject] { all.filter { reasonToLeaveOut($0) == nil } }

    /// Nil for an object that is restored where it is missing.
    func reasonToLeaveOut(_ object: ClusterObject) -> LeftOut? { reasonToLeaveOut(object, depth: 0) }

    private func reasonToLeaveOut(_ object: ClusterObject, depth: Int) -> LeftOut? {
        if object.isNamed || object.isNeededOnly || object.isOf("namespaces") { return nil }
        if object.value.isBeingDeleted { return .wasBeingDeleted }
        if pausedDeployment(of: object) != nil { return nil }
        if let maker = builtInMaker(of: object) { return .madeAgain(by: maker) }
        if depth < Self.longestChain, let reason = reasonFromOwners(of: object, depth: depth) { return reason }
        if object.restoresData { return .restoresData }
        if object.takesSnapshot { return .newSnapshot }
        // Some operators call a running database "Completed".
        return object.hasFinished && !serving.contains(object.path) ? .finished : nil
    }

    /// What to do about a running workload whose controller is a custom resource outside of the namespace; nil for any other object.
    func adviceOnOuterOwner(of object: ClusterObject) -> String? {
        guard serving.contains(object.path), case .leftToOperator(let kind) = reasonToLeaveOut(object),
            let controller = object.controller, owner(controller) == nil, let name = controller["name"]?.stringValue
        else { return nil }
        let group = controller["apiVersion"]?.stringValue?.prefix { $0 != "/" } ?? ""
        return "it is left to the \(kind) \(name), which is in no namespace. "
            + "If that is gone too, restore it with --objects \(kind.lowercased()).\(group)/\(name)"
    }

    /// The paused Deployment that owns a ReplicaSet with pods, and so would not recreate it.
    func pausedDeployment(of object: ClusterObject) -> ClusterObject? {
        guard object.isOf("replicasets.apps"), object.value["spec", "replicas"]?.number != 0,
            let deployment = object.controller.flatMap(owner), deployment.isOf("deployments.apps"),
            deployment.controller == nil, deployment.value["spec", "paused"] == .bool(true)
        else { return nil }
        return deployment
    }

    private func builtInMaker(of object: ClusterObject) -> String? {
        if object.isMadeByKubernetes { return "Kubernetes" }
        if object.isOf("endpoints"),
            all.contains(where: { $0.isOf("services") && $0.name == object.name && $0.value["spec", "selector"] != nil }
            )
        {
            return "its Service"
        }
        guard let controller = object.controller, !isCustom(controller), let kind = controller["kind"]?.stringValue,
            Self.products[kind]?.contains(object.resource.fullName) == true
        else { return nil }
        return "its \(kind)"
    }

    private func reasonFromOwners(of object: ClusterObject, depth: Int) -> LeftOut? {
        guard !object.owners.isEmpty else { return nil }
        // A Kubernetes operator would create a new PVC with an empty volume, or a new password for the old data.
        if object.isOf("persistentvolumeclaims") { return nil }
        let isOfPods = object.owners.allSatisfy { $0["kind"]?.stringValue == "Pod" }
        if object.isOf("secrets"), !isOfPods { return nil }

        let ofOwners = object.owners.map { reference in
            owner(reference).flatMap { reasonToLeaveOut($0, depth: depth + 1) }
        }
        // A ConfigMap may be a Kubernetes operator's only record, for example of the addresses of Ceph's monitors.
        if object.isOf("configmaps"), object.owners.contains(where: isCustom) {
            return ofOwners.allSatisfy { $0 == .finished || $0 == .restoresData } ? .withItsOwner : nil
        }
        if let controller = object.controller, isCustom(controller) {
            return .leftToOperator(of: controller["kind"]?.stringValue ?? "controller")
        }
        return ofOwners.contains(nil) ? nil : .withItsOwner
    }

    /// For an owner that is not among the objects, only its API group shows whether it is a custom resource.
    private func isCustom(_ reference: JSONValue) -> Bool {
        if let known = owner(reference) { return known.resource.isCustom }
        let group = reference["apiVersion"]?.stringValue?.split(separator: "/").dropLast().first ?? ""
        return group.contains(".") && !group.hasSuffix(".k8s.io")
    }
}

/// The conventions of common operators, since Kubernetes has no standard way to mark a custom resource as a one-time request.
extension ClusterObject {
    /// Whether the object has finished, and would run again because it is restored without its status.
    var hasFinished: Bool {
        if isOf("pods") { return ["Succeeded", "Failed"].contains(value["status", "phase"]?.stringValue) }
        if isOf("jobs.batch") { return value.hasCondition("Complete", "Failed") }
        guard resource.isCustom, resource.hasStatusSubresource, !keepsRunning else { return false }
        let status = value["status"]?.entries ?? [:]
        let words = ["phase", "state", "status"].compactMap { status[$0]?.stringValue?.lowercased() }
        let ends = [
            "succeeded", "successful", "success", "complete", "completed", "finished", "done", "partiallyfailed",
        ]
        let times = [
            "completionTime", "completionTimestamp", "completedAt", "completed", "finishedAt", "finishTime",
            "stoppedAt",
        ]
        return value.hasCondition("Complete", "Completed", "Succeeded", "Finished", "Failed")
            || words.contains { ends.contains($0) || $0 == "failed" }
            || times.contains { status[$0]?.stringValue != nil }
    }

    /// A Rollout of Argo is `Completed` after each release, and a scheduled backup after each night.
    private var keepsRunning: Bool {
        let isScaled = ["replicas", "instances"].contains { value["spec", $0] != nil }
        let isServing = value.conditions.contains { ["Available", "Healthy"].contains($0["type"]?.stringValue) }
        return isScaled || isServing || value["spec", "schedule"] != nil
    }

    fileprivate var restoresData: Bool {
        resource.isCustom
            && ["Restore", "RestoreSession", "RestoreJob", "Recovery"].contains(where: resource.kind.hasSuffix)
    }

    fileprivate var takesSnapshot: Bool {
        if isOf("backups.velero.io") { return true }
        return isOf("volumesnapshots.snapshot.storage.k8s.io")
            && value["spec", "source", "persistentVolumeClaimName"] != nil
    }

    /// The field that tells an operator to fill volumes from a backup, such as `spec.bootstrapFrom`.
    ///
    /// Only the status, which is not restored, shows that this was already done.
    var dataSource: (field: String, value: JSONValue)? {
        guard resource.isCustom, resource.hasStatusSubresource else { return nil }
        var fields = [
            "bootstrapFrom", "bootstrap.recovery", "dataSource", "clone", "restore", "restoreFrom",
            "backups.pgbackrest.restore",
        ]
        if resource.kind == "ReplicationDestination" { fields.append("trigger") }
        for field in fields {
            let found = field.split(separator: ".").reduce(value["spec"]) { $0?[String($1)] }
            guard let found, !found.entries.isEmpty, found["enabled"] != .bool(false) else { continue }
            return ("spec.\(field)", found)
        }
        return nil
    }
}
