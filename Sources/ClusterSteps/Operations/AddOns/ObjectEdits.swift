import ClusterModel

/// Tells an operator's edits of an add-on's object from kubeadm's own changes, and combines the two.
enum ObjectEdits {
    /// A field in which the cluster's object is not as kubeadm writes it.
    struct Edit: Hashable {
        let path: [String]
        /// Nil if the field was removed.
        let value: JSONValue?
    }

    /// The edits, each at the highest level at which a whole value was added, removed or replaced.
    static func edits(of object: AddOn.Object) -> [Edit] {
        guard let live = object.live else { return [] }
        func essence(_ object: JSONValue?) -> JSONValue? { significant(object.map(comparable)) }
        return edits(at: [], live: essence(live), before: essence(object.before), written: essence(object.written))
    }

    private static func edits(at path: [String], live: JSONValue?, before: JSONValue?, written: JSONValue?) -> [Edit] {
        guard live != before, live != written else { return [] }
        let known = (before ?? written)?.objectValue
        // A label or annotation is named, even if kubeadm writes none.
        let isMetadata = path.contains("metadata")
        guard let own = live?.objectValue, known != nil || isMetadata else { return [Edit(path: path, value: live)] }
        return Set(own.keys).union((known ?? [:]).keys).sorted().flatMap { key in
            edits(at: path + [key], live: own[key], before: before?[key], written: written?[key])
        }
    }

    /// The cluster's object, with what has changed between the two versions of kubeadm, except for images.
    ///
    /// If an edit and kubeadm have changed the same field, the object stays as it is, because kubeadm's other changes may depend on that
    /// field: a probe may name a new port, for example.
    static func upgraded(_ object: AddOn.Object) -> JSONValue? {
        do {
            return try merged(object.live, from: object.before.map(comparable), to: comparable(object.written), key: "")
        } catch {
            return object.live
        }
    }

    private struct Conflict: Error {}

    private static func merged(
        _ live: JSONValue?,
        from before: JSONValue?,
        to written: JSONValue?,
        key: String
    ) throws -> JSONValue? {
        let old = significant(before, key: key)
        let new = significant(written, key: key)
        if new == old { return live }

        if let own = live?.objectValue, let fields = written?.objectValue {
            var result = own
            for key in Set(fields.keys).union((before?.objectValue ?? [:]).keys) {
                result[key] = try merged(own[key], from: before?[key], to: fields[key], key: key)
            }
            return .object(result)
        }
        if let own = byName(live), let items = byName(written), let oldItems = byName(before ?? .array([])) {
            let names = ((live?.arrayValue ?? []) + (written?.arrayValue ?? [])).compactMap { $0["name"]?.stringValue }
            return .array(
                try names.uniqued.compactMap { try merged(own[$0], from: oldItems[$0], to: items[$0], key: "") }
            )
        }

        let present = significant(live, key: key)
        if present == new { return live }
        if present == old { return written }
        throw Conflict()
    }

    /// The items of a list in which each has a name of its own, such as containers or ports; nil for any other value.
    private static func byName(_ list: JSONValue?) -> [String: JSONValue]? {
        guard let items = list?.arrayValue else { return nil }
        let named = items.compactMap { item in item["name"]?.stringValue.map { ($0, item) } }
        let unique = Dictionary(named) { first, _ in first }
        return unique.count == items.count ? unique : nil
    }

    /// An object without its status, the API server's bookkeeping, and its images.
    private static func comparable(_ object: JSONValue) -> JSONValue {
        var result = object
        result["status"] = nil
        result["metadata"] = .object(
            (object["metadata"]?.objectValue ?? [:]).filter { ["labels", "annotations"].contains($0.key) }
        )
        if let containers = object["spec", "template", "spec", "containers"]?.arrayValue {
            let imageless = containers.map { container in
                var container = container
                let isOfAddOn = AddOn.Name(rawValue: container["name"]?.stringValue ?? "") != nil
                if isOfAddOn { container["image"] = nil }
                return container
            }
            result["spec", "template", "spec", "containers"] = .array(imageless)
        }
        return result
    }

    /// Fields that the API server fills in, or that kubeadm takes over from the cluster.
    private static let uncomparedFields: Set = [
        "clusterIPs", "ipFamilies", "serviceAccount", "secrets", "replicas", "config.conf", "Corefile-backup",
        "deployment.kubernetes.io/revision", "deprecated.daemonset.template.generation",
    ]
    private static let uncomparedPrefixes = ["kubectl.kubernetes.io/", "kubeadm.kubernetes.io/", "rollbook.io/"]

    /// The API server's defaults for these kinds; a default that is missing here only shows as an edit, which is kept.
    private static let defaults: Set = [
        "apiGroup=rbac.authorization.k8s.io", "apiVersion=v1", "defaultMode=420", "dnsPolicy=ClusterFirst",
        "failureThreshold=3", "imagePullPolicy=IfNotPresent", "internalTrafficPolicy=Cluster",
        "ipFamilyPolicy=SingleStack", "maxSurge=0", "maxSurge=25%", "maxUnavailable=1", "periodSeconds=10",
        "progressDeadlineSeconds=600", "protocol=TCP", "readOnly=false", "restartPolicy=Always",
        "revisionHistoryLimit=10", "schedulerName=default-scheduler", "scheme=HTTP", "sessionAffinity=None",
        "successThreshold=1", "terminationGracePeriodSeconds=30", "terminationMessagePath=/dev/termination-log",
        "terminationMessagePolicy=File", "timeoutSeconds=1", "type=", "type=ClusterIP",
    ]

    /// A value without defaults and empty parts, in which lists of named items are mappings; nil if nothing is left.
    private static func significant(_ value: JSONValue?, key: String = "") -> JSONValue? {
        guard let value, value != .null else { return nil }
        if uncomparedFields.contains(key) || uncomparedPrefixes.contains(where: { key.hasPrefix($0) }) { return nil }
        if let fields = value.objectValue ?? byName(value) {
            var left: [String: JSONValue] = [:]
            for (key, field) in fields { left[key] = significant(field, key: key) }
            return left.isEmpty ? nil : .object(left)
        }
        if value.arrayValue == nil, defaults.contains("\(key)=\(value.inOneLine)") { return nil }
        return value
    }
}
