import ClusterModel

/// An object that another object needs in order to work, inside or outside its namespace.
struct ObjectNeed: Hashable {
    /// Only its name and its place.
    let object: ClusterObject
    /// False if the user can work without it, like a PVC whose storage class is only a name.
    let isRequired: Bool

    fileprivate enum Kind: String {
        case serviceAccount = "serviceaccounts", secret = "secrets", configMap = "configmaps", service = "services"
        case claim = "persistentvolumeclaims", node = "nodes"
        case priorityClass = "priorityclasses.scheduling.k8s.io", runtimeClass = "runtimeclasses.node.k8s.io"
        case storageClass = "storageclasses.storage.k8s.io", ingressClass = "ingressclasses.networking.k8s.io"
        case role = "roles.rbac.authorization.k8s.io", clusterRole = "clusterroles.rbac.authorization.k8s.io"

        var resource: ServedResource {
            let name = rawValue.prefix { $0 != "." }
            return ServedResource(
                group: String(rawValue.dropFirst(name.count + 1)),
                version: "v1",
                name: String(name),
                isNamespaced: [.serviceAccount, .secret, .configMap, .service, .claim, .role].contains(self)
            )
        }
    }
}

extension ClusterObject {
    var needs: [ObjectNeed] {
        let spec = value["spec"]
        switch resource.fullName {
        case "pods":
            return needs(ofPod: spec)
        case "deployments.apps", "daemonsets.apps", "replicasets.apps", "replicationcontrollers", "jobs.batch":
            return needs(ofPod: spec?["template", "spec"])
        case "cronjobs.batch":
            return needs(ofPod: spec?["jobTemplate", "spec", "template", "spec"])
        case "statefulsets.apps":
            return needs(ofPod: spec?["template", "spec"]) + needsOfStatefulSet
        case "persistentvolumeclaims":
            return optionalNeed(.storageClass, spec?["storageClassName"])
        case "persistentvolumes":
            return nodes(in: spec?["nodeAffinity", "required"])
        case "serviceaccounts":
            return each(value["imagePullSecrets"]) { optionalNeed(.secret, $0["name"]) }
        case "ingresses.networking.k8s.io":
            return optionalNeed(.ingressClass, spec?["ingressClassName"])
                + each(spec?["tls"]) { optionalNeed(.secret, $0["secretName"]) }
        case "rolebindings.rbac.authorization.k8s.io", "clusterrolebindings.rbac.authorization.k8s.io":
            return need(
                value["roleRef", "kind"]?.stringValue == "Role" ? .role : .clusterRole,
                value["roleRef", "name"]
            )
        default:
            return []
        }
    }

    /// Of a ClusterRoleBinding: the paths of the service accounts that it gives rights to.
    var boundAccounts: [String] {
        guard isOf("clusterrolebindings.rbac.authorization.k8s.io") else { return [] }
        return (value["subjects"]?.items ?? []).filter { $0["kind"]?.stringValue == "ServiceAccount" }.map {
            "/api/v1/namespaces/\($0["namespace"]?.stringValue ?? "")/serviceaccounts/\(Self.escaped($0["name"]?.stringValue ?? ""))"
        }
    }

    /// Why a needed object is only reported and not restored: restoring it would affect the whole cluster.
    ///
    /// Nil for an object that is restored.
    var reasonToOnlyName: String? {
        let command = "--objects \(label) restores it"
        if isOf("nodes") { return "it has left the cluster since the backup" }
        if resource.group == "rbac.authorization.k8s.io", !resource.isNamespaced {
            return "it gives rights in the whole cluster: \(command)"
        }
        let isDefault = (value["metadata", "annotations"]?.entries ?? [:]).contains {
            $0.key.hasSuffix("/is-default-class") && $0.value == .string("true")
        }
        return isDefault || value["globalDefault"] == .bool(true)
            ? "it was the default of the whole cluster: \(command)" : nil
    }

    private func needs(ofPod spec: JSONValue?) -> [ObjectNeed] {
        guard let spec else { return [] }
        var found = need(.priorityClass, spec["priorityClassName"]) + need(.runtimeClass, spec["runtimeClassName"])
        // Kubernetes makes the account `default`.
        let account = spec["serviceAccountName"] ?? .string("default")
        found += need(.serviceAccount, account, isRequired: account.stringValue != "default")
        found += each(spec["imagePullSecrets"]) { optionalNeed(.secret, $0["name"]) }
        found += each(spec["volumes"]) { volume in
            reference(.configMap, volume["configMap"]) + reference(.secret, volume["secret"], by: "secretName")
                + need(.claim, volume["persistentVolumeClaim", "claimName"])
                + each(volume["projected", "sources"]) {
                    reference(.configMap, $0["configMap"]) + reference(.secret, $0["secret"])
                }
        }
        for container in (spec["containers"]?.items ?? []) + (spec["initContainers"]?.items ?? []) {
            found += each(container["envFrom"]) {
                reference(.configMap, $0["configMapRef"]) + reference(.secret, $0["secretRef"])
            }
            found += each(container["env"]) {
                reference(.configMap, $0["valueFrom", "configMapKeyRef"])
                    + reference(.secret, $0["valueFrom", "secretKeyRef"])
            }
        }
        // A restored pod is scheduled again.
        if !isOf("pods") { found += optionalNeed(.node, spec["nodeName"]) }
        found += optionalNeed(.node, spec["nodeSelector", Self.hostnameLabel])
        return found + nodes(in: spec["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"])
    }

    /// Without its PVCs, a StatefulSet would start on new, empty volumes.
    private var needsOfStatefulSet: [ObjectNeed] {
        let first = value["spec", "ordinals", "start"]?.number ?? 0
        let ordinals = first..<(first + max(0, value["spec", "replicas"]?.number ?? 1))
        return optionalNeed(.service, value["spec", "serviceName"])
            + each(value["spec", "volumeClaimTemplates"]) { template in
                optionalNeed(.storageClass, template["spec", "storageClassName"])
                    + ordinals.flatMap {
                        optionalNeed(
                            .claim,
                            .string("\(template["metadata", "name"]?.stringValue ?? "")-\(name)-\($0)")
                        )
                    }
            }
    }

    private static let hostnameLabel = "kubernetes.io/hostname"

    /// The one node that a node selector allows.
    private func nodes(in selector: JSONValue?) -> [ObjectNeed] {
        guard let terms = selector?["nodeSelectorTerms"]?.items, terms.count == 1 else { return [] }
        return each(terms[0]["matchExpressions"]) { rule in
            guard rule["key"]?.stringValue == Self.hostnameLabel, rule["operator"]?.stringValue == "In",
                let names = rule["values"]?.items,
                names.count == 1
            else { return [] }
            return optionalNeed(.node, names[0])
        }
    }

    private func each(_ list: JSONValue?, _ needs: (JSONValue) -> [ObjectNeed]) -> [ObjectNeed] {
        (list?.items ?? []).flatMap(needs)
    }

    private func reference(_ kind: ObjectNeed.Kind, _ source: JSONValue?, by key: String = "name") -> [ObjectNeed] {
        need(kind, source?[key], isRequired: source?["optional"] != .bool(true))
    }

    private func optionalNeed(_ kind: ObjectNeed.Kind, _ name: JSONValue?) -> [ObjectNeed] {
        need(kind, name, isRequired: false)
    }

    private func need(_ kind: ObjectNeed.Kind, _ name: JSONValue?, isRequired: Bool = true) -> [ObjectNeed] {
        guard let name, name.stringValue?.isEmpty == false else { return [] }
        var metadata = ["name": name]
        if kind.resource.isNamespaced { metadata["namespace"] = namespace.map(JSONValue.string) }
        return [
            ObjectNeed(
                object: ClusterObject(.object(["metadata": .object(metadata)]), of: kind.resource),
                isRequired: isRequired
            )
        ]
    }
}

extension ObjectGraph {
    /// The objects that run again if their root is restored, which excludes old ReplicaSets and finished Jobs.
    var runnable: [ClusterObject] {
        all.filter { object in
            switch reasonToLeaveOut(object) {
            case nil: true
            case .leftToOperator:
                !object.hasFinished && object.value["spec", "replicas"]?.number != 0
                    && reasonToLeaveOut(root(of: object)) == nil
            default: false
            }
        }
    }
}
