import ClusterModel
import RunEngine

/// Writes single objects to the live cluster, through kubectl on a master.
struct ObjectWriter {
    let api: KubernetesAPI
    let context: StepContext
    /// The value of `ClusterObject.mark`.
    let mark: String

    /// For example a Job with `ttlSecondsAfterFinished`, or an object that a Kubernetes operator prunes.
    private static let goneAgain = "it is gone again"

    enum Outcome {
        case done(remark: String?)
        /// A webhook, a CRD or a ServiceAccount that was just restored may not work yet.
        case notYet(String)
        case refused(String)
    }

    /// The failure reasons of the API that need different handling.
    private enum Reason: String {
        case alreadyExists = "AlreadyExists", conflict = "Conflict", invalid = "Invalid", badRequest = "BadRequest",
            other

        init(of complaint: String) {
            let named = complaint.firstMatch(of: /Error from server \(([A-Za-z]+)\)/).flatMap {
                Self(rawValue: String($0.1))
            }
            self = named ?? (complaint.contains(" is invalid") ? .invalid : .other)
        }
    }

    func apply(_ entry: ObjectPlan.Entry) async throws -> Outcome {
        let object = entry.object
        switch entry.action {
        case .create(let value):
            return try await put("create", value, at: object.collection, object)
        case .overwrite(let value, _):
            // A repeated step is not compared with its plan, since its own first attempt has changed the cluster.
            guard context.attempt == 1 else {
                return .refused("it may have been changed since the plan, so it is not overwritten")
            }
            return try await put("replace", value, at: object.path, object)
        case .reserve(let value):
            return try await write("replace", value, to: object.path, object).map(outcome) ?? .done(remark: nil)
        case .repairOwners, .repairManagers, .same, .differs, .leaveOut, .missing:
            return .done(remark: nil)
        }
    }

    /// If another Service has taken the address or a node port, the Service gets a free one for that alone, or keeps its present one.
    private func put(
        _ verb: String,
        _ value: JSONValue,
        at path: String,
        _ object: ClusterObject
    ) async throws -> Outcome {
        guard let (reason, why) = try await write(verb, marked(value), to: path, object) else {
            return .done(remark: nil)
        }
        if reason == .alreadyExists { return try await adopt(object) }
        let rest = object.isOf("services") ? value.withoutAllocations(namedIn: why) : value
        guard rest != value else { return outcome(reason, why) }
        // The API server names one taken field at a time.
        let again = try await put(verb, rest, at: path, object)
        guard case .done(nil) = again, rest["spec", "clusterIP"] != value["spec", "clusterIP"] else { return again }
        return .done(remark: "its cluster IP was not available, so it has a NEW one")
    }

    /// Kubernetes makes the account `default` in every new namespace, without the pull secrets that the backup's may have.
    private func adopt(_ object: ClusterObject) async throws -> Outcome {
        guard !object.isOf("persistentvolumeclaims") else {
            return .refused(
                "a controller has just created a PVC of this name, which may get another volume: scale its workload to 0, and delete that PVC"
            )
        }
        if object.isOf("secrets"), let saved = object.forCreating["data"], try await read(object)["data"] != saved {
            return .refused("something else has just created it, with other values; --overwrite would replace it")
        }
        guard object.isDefaultAccount else {
            return .done(remark: "something else has just created it, so the backup's was not used")
        }
        let wanted = marked(object.overwriting(try await read(object)))
        return try await write("replace", wanted, to: object.path, object).map { .notYet($1) } ?? .done(remark: nil)
    }

    /// Gives a restored object its owners back, by their present UIDs.
    ///
    /// An owner that does not exist is omitted.
    func repairOwners(of object: ClusterObject) async throws -> Outcome {
        guard var live = try await live(at: object.path) else { return .done(remark: Self.goneAgain) }
        guard live.isRestoredWithoutOwners else {
            return .done(remark: nil)
        }
        var owners: [JSONValue] = []
        var gone: [String] = []
        for var owner in object.owners {
            let (kind, name) = (owner["kind"]?.stringValue ?? "", owner["name"]?.stringValue ?? "")
            owner["uid"] = try await uid(of: kind, name, in: owner["apiVersion"]?.stringValue ?? "", beside: object)
            if owner["uid"] == nil { gone.append("\(kind) \(name)") } else { owners.append(owner) }
        }
        let remark = gone.isEmpty ? nil : "its owner \(gone.listed) does not exist, and no longer owns it"
        guard !owners.isEmpty else { return .done(remark: remark) }
        live["metadata", "ownerReferences"] = .array(owners)
        return try await write("replace", live, to: object.path, object).map { .notYet($1) } ?? .done(remark: remark)
    }

    /// This needs a separate request, because the API server assigns every field that a request changes to the sender.
    func repairManagers(of object: ClusterObject) async throws -> Outcome {
        guard var live = try await live(at: object.path) else { return .done(remark: Self.goneAgain) }
        guard let managers = object.managedFields(for: live) else { return .done(remark: nil) }
        live["metadata", "managedFields"] = managers
        guard let (reason, why) = try await write("replace", live, to: object.path, object) else {
            return .done(remark: nil)
        }
        guard reason == .invalid || reason == .badRequest else { return .notYet(why) }
        return .done(remark: "its managedFields were refused, so a server-side apply needs --force-conflicts: \(why)")
    }

    /// Nil for an owner that is gone or being deleted, because the garbage collector would delete any object that names it.
    private func uid(
        of kind: String,
        _ name: String,
        in apiVersion: String,
        beside object: ClusterObject
    ) async throws -> JSONValue? {
        let root = apiVersion.contains("/") ? "/apis/\(apiVersion)" : "/api/\(apiVersion)"
        let resources = try await live(at: root)?["resources"]?.items ?? []
        // Subresources, such as `deployments/status`, have the same kind.
        let resource = resources.first {
            $0["kind"]?.stringValue == kind && $0["name"]?.stringValue?.contains("/") == false
        }
        guard let resource, let plural = resource["name"]?.stringValue else { return nil }
        let namespace = resource["namespaced"] == .bool(true) ? "/namespaces/\(object.namespace ?? "")" : ""
        let owner = try await live(at: "\(root)\(namespace)/\(plural)/\(ClusterObject.escaped(name))")
        return owner?["metadata", "deletionTimestamp"] == nil ? owner?["metadata", "uid"] : nil
    }

    private func read(_ object: ClusterObject) async throws -> JSONValue {
        guard let found = try await live(at: object.path) else {
            throw OperatorMessage(.stepFailed, at: object.label, Self.goneAgain)
        }
        return found
    }

    func live(at path: String) async throws -> JSONValue? {
        let fact = LiveObjects(api: api, paths: [path], wanted: [path])
        return try await UnboundFacts(context.freshFacts()).read(fact, on: api.master.name).objects[path]
    }

    private func marked(_ value: JSONValue) -> JSONValue {
        var marked = value
        marked["metadata", "annotations", ClusterObject.mark] = .string(mark)
        return marked
    }

    private func outcome(_ reason: Reason, _ why: String) -> Outcome {
        switch reason {
        case .conflict: .refused("it was changed meanwhile")
        case .invalid, .badRequest, .alreadyExists: .refused(why)
        case .other: .notYet(why)
        }
    }

    /// Returns why the API server refused, or nil.
    private func write(
        _ verb: String,
        _ value: JSONValue,
        to path: String,
        _ object: ClusterObject
    ) async throws -> (Reason, String)? {
        let result = try await context.connection(to: api.master).run(
            api.command(
                Script.writeObject,
                with: [verb, "\(path)?fieldManager=\(ClusterObject.fieldManager)"],
                limit: .seconds(60)
            ),
            input: .secret(Secret(value.json.utf8)),
            limits: CommandLimits(deadline: .seconds(90))
        )
        guard !result.succeeded else { return nil }
        let said = result.errorOutput.text.lines.filter { !$0.hasPrefix("Warning: ") }.joined(separator: " ")
        let reason = Reason(of: said)
        // A webhook may quote what it refuses.
        let why =
            object.isOf("secrets")
            ? "the API server refused it (\(reason.rawValue)); its message may hold the values, and is not kept" : said
        return (reason, String(why.prefix(400)))
    }
}
