import ClusterModel

/// The rules for individual kinds: which parts of an object are restored, and in which order.
extension ClusterObject {
    /// Says from which backup an object was restored.
    static let mark = "rollbook.io/restored"

    /// The field manager of newly written fields, until the backup's managers are restored.
    static let fieldManager = "rollbook-restore"

    /// The object as its author would write it.
    ///
    /// Owners are added later, because the garbage collector deletes an object whose owner is missing.
    var forCreating: JSONValue {
        var object = value
        if resource.hasStatusSubresource { object["status"] = nil }
        let kept = ["name", "namespace", "labels", "annotations", "finalizers"]
        object["metadata"] = .object((value["metadata"]?.entries ?? [:]).filter { kept.contains($0.key) })
        object["metadata", "annotations", Self.mark] = nil
        switch resource.fullName {
        case "deployments.apps":
            object["metadata", "annotations", "deployment.kubernetes.io/revision"] = nil
        case "daemonsets.apps":
            object["metadata", "annotations", "deprecated.daemonset.template.generation"] = nil
        case "persistentvolumeclaims":
            // With these annotations, a PVC counts as lost if its PV does not name the PVC's new UID.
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
        case "secrets" where value["type"]?.stringValue == "kubernetes.io/service-account-token":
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
    func reasonToKeep(_ live: JSONValue) -> String? {
        if isStorage { return "storage is never overwritten" }
        if isOf("pods") || isOf("jobs.batch") { return "it cannot be changed; delete it first" }
        if let dataSource, ClusterObject(live, of: resource).dataSource?.value != dataSource.value {
            return "with \(dataSource.field), its operator may overwrite the live data; change it yourself"
        }
        if isOf("configmaps"), controller != nil, !isNamed {
            return "its controller writes it; --overwrite replaces it only if you name it in --objects"
        }
        guard isOf("statefulsets.apps") else { return nil }
        let deletesClaims = [value, live].contains {
            $0["spec", "persistentVolumeClaimRetentionPolicy", "whenScaled"]?.stringValue == "Delete"
        }
        let hasOtherPods = ["replicas", "ordinals"].contains { value["spec", $0] != live["spec", $0] }
        return deletesClaims && hasOtherPods
            ? "with whenScaled: Delete, other replicas could delete PVCs; scale it yourself first" : nil
    }

    /// The live object with this one's content.
    ///
    /// The live object keeps its identity, its status and, for a Service, its address.
    func overwriting(_ live: JSONValue) -> JSONValue {
        var object = forCreating
        for key in ["uid", "resourceVersion", "ownerReferences", "finalizers"] {
            object["metadata", key] = live["metadata", key]
        }
        if !resource.hasStatusSubresource { object["status"] = live["status"] }
        if isOf("services"), object["spec", "clusterIP"] != nil, live["spec", "clusterIP"] != nil {
            for key in ["clusterIP", "clusterIPs"] { object["spec", key] = live["spec", key] }
        }
        return object
    }

    /// The `managedFields` that the live object should have: the backup's, and those of whatever has written to it since.
    ///
    /// Without them, the next server-side apply of Helm, Flux or Argo CD fails with a conflict. Nil if there is nothing to fix.
    func managedFields(for live: JSONValue) -> JSONValue? {
        func isOurs(_ entry: JSONValue) -> Bool { entry["manager"]?.stringValue == Self.fieldManager }
        let present = live["metadata", "managedFields"]?.items ?? []
        let saved = (value["metadata", "managedFields"]?.items ?? []).filter {
            $0["subresource"]?.stringValue != "status" && !isOurs($0)
        }
        guard present.contains(where: isOurs), !saved.isEmpty else { return nil }
        let later = present.filter { entry in
            !isOurs(entry)
                && !saved.contains { other in
                    ["manager", "operation", "subresource"].allSatisfy { entry[$0] == other[$0] }
                }
        }
        return .array(saved + later)
    }

    /// A warning about what the object does not get back when it is created.
    var warningOnCreation: String? {
        if let field = dataSource?.field { return "its operator may fill its volumes from \(field) again" }
        guard isOf("services"), value["spec", "type"]?.stringValue == "LoadBalancer" else { return nil }
        let annotations = Array((value["metadata", "annotations"]?.entries ?? [:]).values)
        let requests = (annotations + [value["spec", "loadBalancerIP"] ?? .null]).compactMap(\.stringValue)
            .flatMap { text in text.split { $0 == "," || $0 == " " } }
        let addresses = (value["status", "loadBalancer", "ingress"]?.items ?? [])
            .compactMap { ($0["ip"] ?? $0["hostname"])?.stringValue }.filter { !requests.contains(Substring($0)) }
        guard !addresses.isEmpty else { return nil }
        return "its external address was \(addresses.listed), and may change: to keep it, ask the load balancer for it "
            + "(MetalLB: the annotation metallb.io/loadBalancerIPs)"
    }

    /// Whether this object must not be created while `other` is missing.
    ///
    /// A PVC would wait forever without its PV, and a controller would create an empty PVC in place of a missing one. A Kubernetes operator
    /// would generate a new password or record for a missing Secret or ConfigMap. A namespace's labels apply when a pod starts.
    func mustFollow(_ other: ClusterObject) -> Bool {
        if other.isOf("namespaces") { return other.name == namespace }
        if other.isStorage { return other.rank < rank }
        return resource.isCustom && (other.isOf("secrets") || other.isOf("configmaps"))
    }

    /// For a PV, the API path of its PVC.
    var claimPath: String? {
        guard isOf("persistentvolumes"), let namespace = value["spec", "claimRef", "namespace"]?.stringValue,
            let name = value["spec", "claimRef", "name"]?.stringValue
        else { return nil }
        return "/api/v1/namespaces/\(namespace)/persistentvolumeclaims/\(Self.escaped(name))"
    }

    /// What others need comes first, and what restricts pods comes before pods.
    ///
    /// Custom resources follow the workloads, one of which may be their webhook. A new quota rejects everything until usage is counted.
    var rank: Int {
        let first = [
            "customresourcedefinitions.apiextensions.k8s.io", "namespaces", "storageclasses.storage.k8s.io",
            "persistentvolumes", "serviceaccounts", "secrets", "configmaps", "persistentvolumeclaims",
        ]
        if let place = first.firstIndex(of: resource.fullName) { return place }
        if isOf("resourcequotas") { return first.count + 3 }
        if resource.isCustom { return first.count + 2 }
        let makesPods = ["apps", "batch"].contains(resource.group) || isOf("pods") || isOf("replicationcontrollers")
        return first.count + (makesPods ? 1 : 0)
    }
}

extension JSONValue {
    /// The id of the backup that it was restored from.
    var restoredFrom: String? { self["metadata", "annotations", ClusterObject.mark]?.stringValue }

    var isRestored: Bool { restoredFrom != nil }

    var isRestoredWithoutOwners: Bool { isRestored && self["metadata", "ownerReferences"] == nil }

    /// A ServiceAccount as Kubernetes makes it in a new namespace.
    var isBlankAccount: Bool {
        Set(entries.keys).isSubset(of: ["apiVersion", "kind", "metadata"]) && self["metadata", "annotations"] == nil
            && self["metadata", "labels"] == nil
    }

    /// A PV that only the next PVC with the name of its old PVC can bind.
    var reservedByNameOnly: JSONValue {
        var volume = self
        volume["spec", "claimRef", "uid"] = nil
        volume["spec", "claimRef", "resourceVersion"] = nil
        return volume
    }

    /// A Service without those of its addresses and node ports whose fields the API server's refusal names.
    func withoutAllocations(namedIn refusal: String) -> JSONValue {
        var service = self
        if refusal.contains("spec.clusterIP"), self["spec", "clusterIP"]?.stringValue != "None" {
            service["spec", "clusterIP"] = nil
            service["spec", "clusterIPs"] = nil
        }
        // A taken port for health checks is an internal error, in which the field is two words.
        if refusal.contains(/(?i)healthCheck ?NodePort/) { service["spec", "healthCheckNodePort"] = nil }
        guard var ports = self["spec", "ports"]?.items else { return service }
        // TCP and UDP can share a node port, and the API server then names only the first.
        let taken = ports.indices.filter { refusal.contains("spec.ports[\($0)].nodePort") }.map {
            ports[$0]["nodePort"]
        }
        for index in ports.indices where taken.contains(ports[index]["nodePort"]) {
            ports[index]["nodePort"] = nil
        }
        service["spec", "ports"] = .array(ports)
        return service
    }

    /// Those of a Service, at which load balancers outside of the cluster may point.
    var nodePorts: [Int] {
        let ofPorts = (self["spec", "ports"]?.items ?? []).map { $0["nodePort"] }
        return (ofPorts + [self["spec", "healthCheckNodePort"]]).compactMap { $0?.number }
    }
}
