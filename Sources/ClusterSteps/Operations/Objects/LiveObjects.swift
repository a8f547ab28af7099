import ClusterModel
import RunEngine

/// The live objects at the API paths of some backed-up objects.
///
/// The value contains Secrets, so it is never stored in a plan.
struct LiveObjects: ChangingFact {
    static let name = "kubernetes.objects"
    let api: KubernetesAPI
    /// Paths of collections in a namespace, and of single objects outside of one.
    let paths: [String]
    /// The paths of the objects that matter; a collection has others too.
    let wanted: Set<String>
    /// Collections of which every object matters.
    var whole: Set<String> = []

    private static let volumes = ServedResource(
        group: "",
        version: "v1",
        name: "persistentvolumes",
        isNamespaced: false
    )

    struct Value: Codable, Sendable, Hashable {
        /// By path.
        var objects: [String: JSONValue] = [:]
        /// Collections that the cluster does not serve.
        var unserved: [String] = []

        var volumes: [ClusterObject] { items(of: LiveObjects.volumes, in: nil) }

        func items(of resource: ServedResource, in namespace: String?) -> [ClusterObject] {
            let start = resource.path(in: namespace) + "/"
            return objects.filter { $0.key.hasPrefix(start) }.sorted { $0.key < $1.key }.map {
                ClusterObject($0.value, of: resource)
            }
        }
    }

    var command: RemoteCommand { api.command(Script.liveObjects, with: paths, limit: .seconds(60)) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        // Not `lines`: texts may hold line separators of Unicode.
        let rows = answer.output.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
        guard rows.count == paths.count + 1, rows.last == "end" else { throw IncompleteAnswer(section: "objects") }
        var found = Value()
        for (path, row) in zip(paths, rows) {
            if row == "absent" {
                if !wanted.contains(path) { found.unserved.append(path) }
                continue
            }
            guard row.hasPrefix("found "), let value = try? JSONValue(json: String(row.dropFirst(6))) else {
                let why = row.hasPrefix("failed ") ? String(row.dropFirst(7)) : "the answer is not JSON"
                throw OperatorMessage(.refused, "\(path) cannot be read: \(why)", next: "rollbook health")
            }
            if wanted.contains(path) { found.objects[path] = value }
            for item in value["items"]?.items ?? [] {
                let own = path + "/" + ClusterObject.escaped(item["metadata", "name"]?.stringValue ?? "")
                if wanted.contains(own) || whole.contains(path) { found.objects[own] = item }
            }
        }
        return found
    }
}

extension LiveObjects {
    /// For a plan about these objects of a backup.
    init(for graph: ObjectGraph, through api: KubernetesAPI) {
        let ofOuterOwners = graph.all.filter { graph.adviceOnOuterOwner(of: $0) != nil }
        let objects =
            graph.candidates + ofOuterOwners + graph.runnable.flatMap(\.needs).filter(\.isRequired).map(\.object)
        // A PVC may still exist although its PV is gone.
        let claims = objects.compactMap(\.claimPath)
        // PVCs that are newer than the backup can be in danger too.
        let ofClaims = Set(objects.compactMap(\.namespace)).map { "/api/v1/namespaces/\($0)/persistentvolumeclaims" }
        let whole = Set(ofClaims + [Self.volumes.path()])
        let paths = objects.map { $0.namespace == nil && !$0.isStorage ? $0.path : $0.collection }
        self.init(
            api: api,
            paths: whole.union(paths).union(claims.filter { claim in !whole.contains { claim.hasPrefix($0) } })
                .sorted(),
            wanted: Set(objects.map(\.path) + claims),
            whole: whole
        )
    }
}

/// What a plan relies on: the objects that it creates are missing, and the objects that it changes keep their versions.
///
/// Other objects may change freely, as a leader's ConfigMap does every few seconds.
struct PlannedObjects: Fact {
    static let name = "kubernetes.planned-objects"
    let saved: [ClusterObject]
    let overwrites: Bool
    let live: LiveObjects

    var command: RemoteCommand { live.command }

    func parse(_ answer: ProbeBatch.Answer) throws -> LiveObjects.Value { try live.parse(answer) }

    func bound(_ value: LiveObjects.Value) throws -> JSONValue? {
        // A plan that is refused changes nothing, and the step says why.
        let changes = (try? ObjectPlan(saved, live: value, overwrites: overwrites))?.entries.filter(\.isChange) ?? []
        var marks: [String: JSONValue] = [:]
        for entry in changes {
            guard let object = value.objects[entry.object.path] else {
                marks[entry.object.path] = .string("absent")
                continue
            }
            // What has no generation, such as a Secret, has no status either that would change its version.
            let hasGeneration = object["metadata", "generation"] != nil || object["status"] != nil
            let version =
                hasGeneration
                ? object["metadata", "generation"]?.json : object["metadata", "resourceVersion"]?.stringValue
            marks[entry.object.path] = .string("\(object["metadata", "uid"]?.stringValue ?? "") \(version ?? "")")
        }
        return .object(marks)
    }
}
