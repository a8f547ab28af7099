/// What is known about single kinds: which objects must not come back, and what of the others must not.
extension ClusterObject {
    /// Says from which backup an object was restored.
    static let mark = "rollbook.io/restored"

    /// Why an object of a namespace is not restored unless it is named; nil for one that is.
    func reasonToLeaveOut(among all: [ClusterObject]) -> String? {
        if isNamed || isNeededOnly { return nil }
        if value.isBeingDeleted { return "it was being deleted" }
        if let controller {
            let kind = controller["kind"]?.text ?? "controller"
            // A controller would make a new claim with an empty volume, or a new password for the old data.
            let isIrreplaceable = isOf("secrets") || (isOf("persistentvolumeclaims") && kind != "Pod")
            if !isIrreplaceable { return "its \(kind) makes it again" }
        }
        if isOf("configmaps"), name == "kube-root-ca.crt" { return "Kubernetes makes it again" }
        if isOf("endpoints"),
            all.contains(where: { $0.isOf("services") && $0.name == name && $0.value["spec", "selector"] != nil })
        {
            return "its Service makes it again"
        }
        if isOf("volumesnapshots.snapshot.storage.k8s.io"), value["spec", "source", "persistentVolumeClaimName"] != nil
        {
            return "it would be a new snapshot under the old name"
        }
        return hasFinished ? "it had finished, and would run again" : nil
    }

    private var hasFinished: Bool {
        if isOf("pods") { return ["Succeeded", "Failed"].contains(value["status", "phase"]?.text) }
        guard isOf("jobs.batch") else { return false }
        return (value["status", "conditions"]?.items ?? []).contains {
            ["Complete", "Failed"].contains($0["type"]?.text) && $0["status"]?.text == "True"
        }
    }

    /// The object as its author would write it.
    ///
    /// Owners come later: the garbage collector deletes what names one that is gone.
    var forCreating: ObjectValue {
        var object = value
        object["status"] = nil
        let kept = ["name", "namespace", "labels", "annotations", "finalizers"]
        object["metadata"] = .fields((value["metadata"]?.entries ?? [:]).filter { kept.contains($0.key) })
        object["metadata", "annotations", Self.mark] = nil
        switch resource.fullName {
        case "deployments.apps":
            object["metadata", "annotations", "deployment.kubernetes.io/revision"] = nil
        case "daemonsets.apps":
            object["metadata", "annotations", "deprecated.daemonset.template.generation"] = nil
        case "persistentvolumeclaims":
            // With these, a claim whose volume does not name its new UID counts as lost.
            object["metadata", "annotations", "pv.kubernetes.io/bind-completed"] = nil
            object["metadata", "annotations", "pv.kubernetes.io/bound-by-controller"] = nil
        case "persistentvolumes":
            object = object.reservedByNameOnly
        case "pods":
            object["spec", "nodeName"] = nil
            object["spec", "ephemeralContainers"] = nil
        case "jobs.batch" where value["spec", "manualSelector"] != .bool(true):
            object["spec", "selector"] = nil
            for label in ["controller-uid", "batch.kubernetes.io/controller-uid"] {
                object["metadata", "labels", label] = nil
                object["spec", "template", "metadata", "labels", label] = nil
            }
        case "secrets" where value["type"]?.text == "kubernetes.io/service-account-token":
            // The token names the account's old UID; Kubernetes issues a new one.
            object["data"] = nil
            object["metadata", "annotations", "kubernetes.io/service-account.uid"] = nil
        default: break
        }
        for key in ["labels", "annotations"] where object["metadata", key]?.entries.isEmpty == true {
            object["metadata", key] = nil
        }
        return object
    }

    /// Why a live object is not overwritten with this one; nil where it can be.
    func reasonToKeep(_ live: ObjectValue) -> String? {
        if isStorage { return "storage is never overwritten" }
        if isOf("pods") || isOf("jobs.batch") { return "it cannot be changed; delete it first" }
        guard isOf("statefulsets.apps") else { return nil }
        let deletesClaims = [value, live].contains {
            $0["spec", "persistentVolumeClaimRetentionPolicy", "whenScaled"]?.text == "Delete"
        }
        let hasOtherPods = ["replicas", "ordinals"].contains { value["spec", $0] != live["spec", $0] }
        return deletesClaims && hasOtherPods
            ? "with whenScaled: Delete, other replicas could delete claims; scale it yourself first" : nil
    }

    /// The live object with this one's content.
    ///
    /// What makes it the same object stays, and so does a Service's address.
    func overwriting(_ live: ObjectValue) -> ObjectValue {
        var object = forCreating
        for key in ["uid", "resourceVersion", "ownerReferences", "finalizers"] {
            object["metadata", key] = live["metadata", key]
        }
        if isOf("services"), object["spec", "clusterIP"] != nil, live["spec", "clusterIP"] != nil {
            for key in ["clusterIP", "clusterIPs"] { object["spec", key] = live["spec", key] }
        }
        return object
    }

    /// Whether it must not be created while the other one is missing.
    ///
    /// A claim would wait in vain without its volume, a controller would make an empty claim in place of a missing one,
    /// and an operator a new password in place of a missing Secret.
    func mustFollow(_ other: ClusterObject) -> Bool {
        (other.isStorage && other.rank < rank) || (other.isOf("secrets") && resource.isCustom)
    }

    /// Of a volume: where its claim is in the API.
    var claimPath: String? {
        guard isOf("persistentvolumes"), let namespace = value["spec", "claimRef", "namespace"]?.text,
            let name = value["spec", "claimRef", "name"]?.text
        else { return nil }
        return "/api/v1/namespaces/\(namespace)/persistentvolumeclaims/\(Self.escaped(name))"
    }

    /// What others need comes first, and what restricts pods comes before pods.
    ///
    /// Custom resources follow the workloads, one of which may be their webhook. A new quota refuses all until it is counted.
    var rank: Int {
        let first = [
            "customresourcedefinitions.apiextensions.k8s.io", "namespaces", "persistentvolumes", "serviceaccounts",
            "secrets",
            "configmaps", "persistentvolumeclaims",
        ]
        if let place = first.firstIndex(of: resource.fullName) { return place }
        if isOf("resourcequotas") { return first.count + 3 }
        if resource.isCustom { return first.count + 2 }
        let makesPods = ["apps", "batch"].contains(resource.group) || isOf("pods") || isOf("replicationcontrollers")
        return first.count + (makesPods ? 1 : 0)
    }
}

extension ObjectValue {
    var isRestored: Bool { self["metadata", "annotations", ClusterObject.mark] != nil }

    var isRestoredWithoutOwners: Bool { isRestored && self["metadata", "ownerReferences"] == nil }

    /// A ServiceAccount as Kubernetes makes it in a new namespace.
    var isBlankAccount: Bool {
        Set(entries.keys).isSubset(of: ["apiVersion", "kind", "metadata"]) && self["metadata", "annotations"] == nil
            && self["metadata", "labels"] == nil
    }

    /// A volume that the next claim of its old claim's name binds to, and no other.
    var reservedByNameOnly: ObjectValue {
        var volume = self
        volume["spec", "claimRef", "uid"] = nil
        volume["spec", "claimRef", "resourceVersion"] = nil
        return volume
    }

    /// A Service that gets whatever address and node ports are free.
    var withoutAllocations: ObjectValue {
        var service = self
        if self["spec", "clusterIP"]?.text != "None" {
            service["spec", "clusterIP"] = nil
            service["spec", "clusterIPs"] = nil
        }
        service["spec", "healthCheckNodePort"] = nil
        service["spec", "ports"] = self["spec", "ports"].map { ports in
            .list(ports.items.map { .fields($0.entries.filter { $0.key != "nodePort" }) })
        }
        return service
    }
}
