import ClusterModel
import RunEngine

/// What the live cluster has in the places of some objects.
///
/// It holds Secrets, so a plan has only digests of it.
struct LiveObjects: Fact {
    static let name = "kubernetes.objects"
    let api: KubernetesAPI
    /// Paths of collections in a namespace, and of single objects outside of one.
    let paths: [String]
    /// The paths of the objects that matter; a collection has others too.
    let wanted: Set<String>

    struct Value: Codable, Sendable, Hashable {
        /// By path.
        var objects: [String: ObjectValue] = [:]
        /// Collections that the cluster does not serve.
        var unserved: [String] = []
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
            guard row.hasPrefix("found "), let value = try? ObjectValue(json: String(row.dropFirst(6))) else {
                let why = row.hasPrefix("failed ") ? String(row.dropFirst(7)) : "the answer is not JSON"
                throw OperatorMessage(.refused, "\(path) cannot be read: \(why)", next: "rollbook health")
            }
            if wanted.contains(path) { found.objects[path] = value }
            for item in value["items"]?.items ?? [] {
                let own = path + "/" + ClusterObject.escaped(item["metadata", "name"]?.text ?? "")
                if wanted.contains(own) { found.objects[own] = item }
            }
        }
        return found
    }

    /// Which objects are there, and whether they are still the same ones with the same `spec`.
    func bound(_ value: Value) throws -> JSONValue? {
        let marks = value.objects.map { path, object in
            // What has no generation, such as a Secret, has no status either that would change its version.
            let hasGeneration = object["metadata", "generation"] != nil || object["status"] != nil
            let version = object["metadata", hasGeneration ? "generation" : "resourceVersion"]
            return "\(path) \(object["metadata", "uid"]?.json ?? "") \(version?.json ?? "")"
        }
        return .object([
            "present": .integer(Int64(marks.count)),
            "digest": .string(String(Array(marks.sorted().asText.utf8).sha256.prefix(16))),
        ])
    }
}

extension LiveObjects {
    init(of objects: [ClusterObject], through api: KubernetesAPI) {
        let own = Set(objects.map(\.path))
        // A claim may have outlived its volume.
        let claims = objects.compactMap(\.claimPath).filter { !own.contains($0) }
        self.init(
            api: api,
            paths: Set(objects.map { $0.namespace == nil ? $0.path : $0.collection } + claims).sorted(),
            wanted: own.union(claims)
        )
    }
}
