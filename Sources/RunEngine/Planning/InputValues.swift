package import ClusterModel

/// The values of a runbook's inputs in one plan, and the only substitutions there are: `${inputs.x}` and `${host.x}`.
struct InputValues: Sendable {
    /// Given and default values by name.
    private(set) var values: [String: String] = [:]
    /// The values under the names that were given, so that a script finds in the plan what it has set.
    private(set) var asGiven: [String: String] = [:]
    /// The hosts that inputs leave out, each with the input that says so.
    private(set) var leftOut: [(host: String, input: String)] = []

    /// For references of an included stage to inputs that the including runbook lacks.
    private var includedDefaults: [String: String] = [:]

    /// The flags that the operator typed, by the names of their inputs.
    private let flags: [String: String]

    /// The values for a runbook and those that it includes, each of the form that its input asks for.
    init(
        _ runbook: WholeRunbook,
        given: [String: String],
        flags: [String: String] = [:],
        in cluster: Cluster,
        files: (any InputFiles)?
    ) throws(OperatorMessage) {
        try self.init(declared: runbook.inputs, given: given, flags: flags)
        for input in runbook.inputs + runbook.includedInputs { try checkForm(of: input, given, cluster, files) }
        for input in runbook.inputs { _ = try namedHops(of: input) }
    }

    /// - Throws: `OperatorMessage` with code `usage` for an unknown, missing or ill-typed input.
    init(declared: [RunbookInput], given: [String: String], flags: [String: String] = [:]) throws(OperatorMessage) {
        self.flags = flags
        let names = declared.map(\.name)
        for name in given.keys.sorted()
        where !names.contains(name) && !declared.contains(where: { $0.formerName == name }) {
            let hint = nearest(to: name, among: names).map { "; did you mean '\($0)'?" } ?? ""
            let known = names.isEmpty ? "it has none" : "it has \(names.joined(separator: ", "))"
            throw OperatorMessage(.usage, at: "--set \(name)", "the runbook has no such input (\(known))\(hint)")
        }
        for input in declared {
            let name = try Self.givenName(of: input, in: given)
            if let value = given[name] ?? input.defaultValue {
                if !input.isNotGiven(value), let flaw = input.flaw(of: value) {
                    let place = given[name] == nil ? "the runbook's default of \(name)" : place(of: name)
                    throw OperatorMessage(.usage, at: place, flaw)
                }
                values[input.name] = input.type.canonical(value)
                asGiven[name] = values[input.name]
            } else if input.isRequired {
                throw OperatorMessage(
                    .usage,
                    at: input.name,
                    "the runbook needs this input",
                    next: "add \(input.usage)"
                )
            }
        }
        for input in declared {
            guard let source = input.leavesOut, input.type != .boolean || values[input.name] == "true" else { continue }
            let hosts = (values[source] ?? "").split { $0 == "," || $0.isWhitespace }
            leftOut += hosts.map { (String($0), source) }
        }
    }

    /// The hosts of the inventory that the run is meant to remove.
    func removedHosts(of runbook: WholeRunbook, in cluster: Cluster) -> [HostName] {
        let inputs = (runbook.inputs + runbook.includedInputs).filter(\.removesHost)
        let names = inputs.compactMap { $0.formerName.flatMap { asGiven[$0] } ?? values[$0.name] }
        return cluster.hosts.filter { names.contains(where: $0.isCalled) }.map(\.name)
    }

    /// An input as the operator typed it.
    func place(of name: String) -> String { flags[name] ?? "--set \(name)" }

    private func checkForm(
        of input: RunbookInput,
        _ given: [String: String],
        _ cluster: Cluster,
        _ files: (any InputFiles)?
    ) throws(OperatorMessage) {
        // The former name wins, as in `seen(by:)`.
        let name = input.formerName.flatMap { asGiven[$0] == nil ? nil : $0 } ?? input.name
        guard let form = input.form, let value = asGiven[name], !input.isNotGiven(value) else { return }
        // A default file is beside the runbook, and its step checks it there.
        let files = given[name] == nil ? nil : files
        guard let problem = form.flaw(of: value) ?? form.absence(of: value, in: cluster, files) else { return }
        let place = given[name] == nil ? "the runbook's default of \(name)" : place(of: name)
        throw OperatorMessage(.usage, at: place, problem, state: "Nothing was contacted")
    }

    /// Replaces an alias such as `latest` with an id, so that a backup taken later cannot change what a plan does.
    mutating func pinBackups(of runbook: WholeRunbook, to find: (BackupAlias) async throws -> String?) async throws {
        var pinned: [BackupAlias: String] = [:]
        for input in runbook.inputs + runbook.includedInputs where input.form == .backupId {
            for name in [input.name, input.formerName].compactMap(\.self) {
                guard let alias = (values[name] ?? asGiven[name]).flatMap(BackupAlias.init) else { continue }
                if pinned[alias] == nil { pinned[alias] = try await find(alias) }
                guard let id = pinned[alias] else {
                    throw OperatorMessage(
                        .refused,
                        at: "\(name)=\(alias.rawValue)",
                        "this machine has no backup of the cluster that is complete and verified",
                        state: "Nothing was contacted",
                        next: "rollbook backups list, and name one by its id; or get a copy with rollbook backups fetch"
                    )
                }
                if values[name] != nil { values[name] = id }
                if asGiven[name] != nil { asGiven[name] = id }
            }
        }
    }

    /// The versions that an input and its `laterHops` name, the destination last; none for any other input.
    func namedHops(of input: RunbookInput) throws(OperatorMessage) -> [WantedVersion] {
        guard let later = input.laterHops, let first = values[input.name].flatMap({ WantedVersion($0) }) else {
            return []
        }
        var named = [first]
        for text in (values[later] ?? "").split(separator: ",") {
            guard let version = WantedVersion(text), version.minor > named[named.count - 1].minor else {
                throw OperatorMessage(
                    .usage,
                    at: place(of: later),
                    "'\(text)' is not a later minor version than \(named[named.count - 1])",
                    state: "Nothing was contacted"
                )
            }
            named.append(version)
        }
        return named
    }

    /// Sets the input to the first minor version, and its `laterHops` to the remaining ones.
    mutating func pin(_ hops: [KubernetesVersion], to input: RunbookInput) {
        guard let later = input.laterHops, let first = hops.first else { return }
        let rest = hops.dropFirst().map(\.description).joined(separator: ",")
        values[input.name] = first.description
        asGiven[input.formerName.flatMap { asGiven[$0] == nil ? nil : $0 } ?? input.name] = first.description
        (values[later], asGiven[later]) = (rest, rest)
    }

    /// The values as an included stage sees them.
    ///
    /// The former name wins: a runbook that was written against it may use the present name for something else.
    func seen(by stage: RunbookStage) -> InputValues {
        var seen = self
        seen.includedDefaults = stage.inputDefaults
        for (present, former) in stage.formerNames { seen.values[present] = values[former] ?? values[present] }
        return seen
    }

    /// Whether these values ask for a stage.
    func want(_ stage: RunbookStage) -> Bool {
        let values = seen(by: stage).values
        return stage.conditions.allSatisfy { !["", "false"].contains(values[$0] ?? "") }
    }

    private static func givenName(of input: RunbookInput, in given: [String: String]) throws(OperatorMessage) -> String
    {
        guard let former = input.formerName, given[former] != nil else { return input.name }
        guard given[input.name] == nil else {
            throw OperatorMessage(
                .usage,
                at: "--set \(former)",
                "it is another name for \(input.name)",
                next: "set only \(input.name)"
            )
        }
        return former
    }

    /// The parameters of a call with every reference replaced by its value.
    func substitute(
        _ call: StepCall,
        for target: StepTarget,
        _ signature: KindSignature?
    ) throws(OperatorMessage)
        -> [String: JSONValue]
    {
        var result: [String: JSONValue] = [:]
        for (name, value) in call.parameters {
            let type = signature?.parameters.first { $0.name == name }?.type
            result[name] = type == .script ? value : try substitute(value, for: target, as: type)
        }
        return signature?.addingDefaults(to: result) ?? result
    }

    private func substitute(
        _ value: JSONValue,
        for target: StepTarget,
        as type: ParameterType?
    ) throws(OperatorMessage)
        -> JSONValue
    {
        switch value {
        case .string(let text):
            let filled = try substitute(text, for: target)
            guard filled != text else { return value }
            switch type {
            case .integer: return Int64(filled).map { .integer($0) } ?? .string(filled)
            case .boolean: return filled == "true" ? .bool(true) : filled == "false" ? .bool(false) : .string(filled)
            case .strings: return .array(filled.split(separator: ",").map { .string(String($0)) })
            default: return .string(filled)
            }
        case .array(let values):
            var filled: [JSONValue] = []
            for value in values { filled.append(try substitute(value, for: target, as: nil)) }
            return .array(filled)
        default: return value
        }
    }

    /// A text with every reference replaced; `target` is nil where no host is chosen yet.
    func substitute(_ text: String, for target: StepTarget? = nil) throws(OperatorMessage) -> String {
        var result = ""
        var rest = text[...]
        while let open = rest.firstRange(of: "${") {
            result += rest[..<open.lowerBound]
            guard let close = rest[open.upperBound...].firstIndex(of: "}") else {
                throw OperatorMessage(.invalidInput, "'\(text)' has a '${' without its '}'")
            }
            let name = String(rest[open.upperBound..<close])
            guard let value = value(of: name, for: target) else {
                throw OperatorMessage(.invalidInput, "'${\(name)}' has no value here")
            }
            result += value
            rest = rest[rest.index(after: close)...]
        }
        return result + rest
    }

    private func value(of name: String, for target: StepTarget?) -> String? {
        if name.hasPrefix("inputs.") {
            let input = String(name.dropFirst("inputs.".count))
            return values[input] ?? includedDefaults[input]
        }
        switch name {
        case "host.name": return target?.name.text
        case "host.address": return target?.host?.clusterAddress
        case "host.role": return target?.host?.role.rawValue
        default: return nil
        }
    }
}

extension WholeRunbook {
    /// Refuses the values that a plan would refuse before it asks any host.
    package func check(
        inputs given: [String: String],
        flags: [String: String],
        in cluster: Cluster,
        files: any InputFiles
    ) throws(OperatorMessage) {
        _ = try InputValues(self, given: given, flags: flags, in: cluster, files: files)
    }
}
