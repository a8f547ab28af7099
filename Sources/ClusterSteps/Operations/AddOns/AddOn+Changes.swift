import ClusterModel
import RunEngine

/// What an upgrade does to an add-on, and what it keeps.
extension AddOn {
    /// An object that the upgrade writes.
    struct Update: Sendable {
        let object: Object
        let new: JSONValue
    }

    /// The workload comes last, because its new pods need the other objects.
    var updates: [Update] {
        guard isUpgraded else { return [] }
        let others = objects.filter { $0.kind != name.workloadKind && $0.manager == nil }.compactMap { object in
            ObjectEdits.upgraded(object).map { new in
                // An object without a live version is new in this kubeadm.
                Update(
                    object: object,
                    new: object.live == nil ? object.written : Self.withMode(new, like: object.written)
                )
            }
        }
        let own = ObjectEdits.upgraded(workload).map { [Update(object: workload, new: withNewImage($0))] } ?? []
        return (others + own).filter { $0.new != $0.object.live }
    }

    /// An empty mode of kube-proxy gets `iptables` once kubeadm writes that, so that a later default does not change the backend.
    private static func withMode(_ object: JSONValue, like written: JSONValue) -> JSONValue {
        guard let own = object["data", "config.conf"]?.stringValue, (BlockYAML(own)["mode"] ?? "").isEmpty,
            let theirs = written["data", "config.conf"]?.stringValue, BlockYAML(theirs)["mode"] == "iptables"
        else { return object }
        var configuration = BlockYAML(own)
        configuration.set("mode", to: "iptables")
        var result = object
        result["data", "config.conf"] = .string(configuration.text)
        return result
    }

    private func withNewImage(_ workload: JSONValue) -> JSONValue {
        var result = workload
        let containers = (workload["spec", "template", "spec", "containers"]?.arrayValue ?? []).map { container in
            var container = container
            if container["name"] == .string(name.rawValue) { container["image"] = .string(newImage.text) }
            return container
        }
        result["spec", "template", "spec", "containers"] = .array(containers)
        return result
    }

    /// The plan's lines about what stays different from kubeadm's own add-on.
    func remarks(upgradingTo version: KubernetesVersion) -> [String] {
        let title = name.title
        let image = image(in: workload.live)
        let kept = edits.isEmpty ? [] : ["\(title) keeps its edits: \(edits.map(\.text).listed)"]
        return switch standing {
        case .upgraded: kept
        case .newer: ["\(title) keeps \(image.tag), unless kubeadm \(version) brings a newer version"] + kept
        case .removed: ["\(title) is not installed, and stays removed"]
        case .disabled: ["kubeadm-config disables \(title), so it stays as it is: upgrade it yourself"]
        case .managed(let tool): ["\(title) is managed by \(tool), so it stays as it is: upgrade it there"]
        case .ownImage: ["\(title) has an image of its own, so it stays as it is: upgrade it yourself"]
        }
    }

    /// What kubeadm would do to the add-on in an upgrade to 1.31 or earlier; nil if that loses nothing.
    var lossByOldKubeadm: String? {
        // These versions skip an add-on only if its ConfigMap is missing.
        guard objects.contains(where: { $0.kind == "ConfigMap" && $0.live != nil }) else { return nil }
        switch standing {
        case .removed: return "bring back \(name.title)"
        case .disabled, .managed, .ownImage, .newer: return "replace \(name.title) by its own"
        case .upgraded:
            let lost = edits.filter { !$0.isKeptByKubeadm }.map(\.text)
            return lost.isEmpty ? nil : "drop the edits of \(name.title): \(lost.listed)"
        }
    }

    private var edits: [(text: String, isKeptByKubeadm: Bool)] {
        var all: [(text: String, isKeptByKubeadm: Bool)] = []
        if hasOwnRepository { all.append(("the image \(image(in: workload.live).repository)", false)) }
        for object in [workload] + objects.filter({ $0.kind != name.workloadKind }) {
            let owner = object.kind == name.workloadKind ? "" : " of the \(object.kind) \(object.name)"
            if object.live == nil, object.before != nil { all.append(("no \(object.kind) \(object.name)", false)) }
            for edit in ObjectEdits.edits(of: object) {
                let field = edit.path.last ?? ""
                all.append((text(of: edit) + owner, field == "Corefile" || field.lowercased().hasSuffix("_proxy")))
            }
        }
        return all
    }

    /// Such as `resources.limits.memory 512Mi`.
    private func text(of edit: ObjectEdits.Edit) -> String {
        let pod = ["spec", "template", "spec"]
        let prefix = [pod + ["containers", name.rawValue], pod, ["spec"], ["data"]].first {
            edit.path.starts(with: $0) && edit.path.count > $0.count
        }
        let field = edit.path.dropFirst(prefix?.count ?? 0).joined(separator: ".")
        guard let value = edit.value else { return "no \(field)" }
        // Variables, annotations and files may hold credentials.
        let mayBeSecret = edit.path.contains { ["env", "annotations", "data"].contains($0) }
        let isScalar = value.objectValue == nil && value.arrayValue == nil
        return isScalar && !mayBeSecret ? "\(field) \(value.inOneLine)" : field
    }
}

extension AddOn.Update {
    /// A JSON patch that fails if another client has changed the object since it was read.
    var patch: JSONValue {
        let live = object.live ?? .null
        func operation(_ verb: String, _ path: [String], _ value: JSONValue?) -> JSONValue {
            var result = JSONValue.object(["op": .string(verb), "path": .string("/" + path.joined(separator: "/"))])
            result["value"] = value
            return result
        }
        // A workload's resourceVersion also changes with its status.
        let revision = ["metadata", live["metadata", "generation"] == nil ? "resourceVersion" : "generation"]
        let keys = Set((live.objectValue ?? [:]).keys).union((new.objectValue ?? [:]).keys).subtracting(["metadata"])
        let parts = [["metadata", "labels"], ["metadata", "annotations"]] + keys.sorted().map { [$0] }
        let changes = parts.filter { live.value(at: $0) != new.value(at: $0) }.map { path in
            operation(new.value(at: path) == nil ? "remove" : "add", path, new.value(at: path))
        }
        return .array([operation("test", revision, live.value(at: revision))] + changes)
    }
}
