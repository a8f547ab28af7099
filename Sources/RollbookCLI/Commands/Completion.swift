import BackupStore
import ClusterModel
import ClusterSteps
import Journal
import Manifests
import RunEngine

/// A command line up to the cursor.
///
/// What cannot be read, such as a missing inventory, just gives no candidates.
struct Completion {
    private let surroundings: Surroundings
    private var command: CommandDescription
    private var path: [String] = []
    /// The finished words after the names of commands.
    private var before: [String]
    private let current: String

    init(_ words: [String], _ surroundings: Surroundings) throws {
        self.surroundings = surroundings
        command = try .program()
        current = words.last ?? ""
        before = Array(words.dropLast().drop { $0 == "help" })
        while let part = command.shownSubcommands.first(where: { $0.commandName == before.first }) {
            command = part
            path.append(before.removeFirst())
        }
    }

    var candidates: [String] { all.filter { $0.hasPrefix(current) }.uniqued }

    private var all: [String] {
        if current.hasPrefix("--"), let equals = current.firstIndex(of: "=") {
            let flag = String(current[..<equals])
            return (values(of: flag, String(current[equals...].dropFirst())) ?? []).map { "\(flag)=\($0)" }
        }
        if !current.hasPrefix("-"), let flag = before.last, let values = values(of: flag, current) { return values }
        let ofInputs = (runbook?.acceptedInputs ?? []).map { String($0.usage.prefix { $0 != " " }) }
        if current.hasPrefix("-") {
            return ofInputs + command.shownArguments.compactMap(\.preferredName?.spelled) + ["--help"]
        }
        guard command.shownSubcommands.isEmpty else { return command.shownSubcommands.map(\.commandName) }
        return runbook == nil ? positionals : ofInputs
    }

    private var positionals: [String] {
        guard let argument = command.shownArguments.first(where: { $0.kind == "positional" }) else { return [] }
        switch (path.first, argument.valueName) {
        case (_, "runbook"), ("runbooks", "name"): return source.names
        case ("backups", "id"), ("backups", "source"), ("backups", "before"): return backups
        case (_, "id"): return runs
        case (_, "host"): return hosts(among: nil)
        default: return argument.allValues ?? []
        }
    }

    /// Nil if `flag` takes no value; empty where the value is a file, or is free text.
    private func values(of flag: String, _ typed: String) -> [String]? {
        guard let option = command.option(spelled: flag) else {
            let input = runbook?.acceptedInputs.first { $0.type != .boolean && $0.flags.contains { "--\($0)" == flag } }
            return input.map { values(of: $0, typed) }
        }
        guard option.takesValue else { return nil }
        switch option.preferredName?.name {
        case "on": return HostSelector.groups.filter { $0 != "controller" } + hosts(among: nil)
        case "without": return hosts(among: nil)
        case "runbook": return source.names
        case "backup": return backups
        case "set":
            return (runbook?.inputs ?? []).flatMap { input in
                let start = "\(input.name)="
                return typed.hasPrefix(start)
                    ? values(of: input, String(typed.dropFirst(start.count))).map { start + $0 } : [start]
            }
        default: return option.allValues ?? []
        }
    }

    private func values(of input: RunbookInput, _ typed: String) -> [String] {
        let items: [String] =
            switch (input.form, input.type) {
            case (.host(let among, _), _), (.hosts(let among), _): hosts(among: among)
            case (.backupId, _): [BackupAlias.latest.rawValue] + backups
            case (.items(let words), _), (_, .choice(let words)): words
            case (_, .boolean): ["true", "false"]
            default: input.leavesOut == input.name ? hosts(among: nil) : []
            }
        guard input.isList, let comma = typed.lastIndex(of: ",") else { return items }
        return items.map { typed[...comma] + $0 }
    }

    // MARK: What is on this machine

    private var source: RunbookSource { RunbookSource(surroundings, registry: .shipped) }

    private var runbook: Runbook? {
        guard let name = (try? RunbookLine(path + before))?.runbook else { return nil }
        return try? source.find(name).runbook
    }

    private func value(of names: String...) -> String? {
        for (word, next) in zip(before, before.dropFirst() + [""]) {
            if names.contains(word) { return next }
            if let name = names.first(where: { word.hasPrefix($0 + "=") }) {
                return String(word.dropFirst(name.count + 1))
            }
        }
        return nil
    }

    private var cluster: Cluster? {
        guard let path = try? InventoryFinder(surroundings).find(value(of: "--inventory", "-i")) else { return nil }
        return try? ClusterContext.loadInventory(path, surroundings).cluster
    }

    private var state: String { surroundings.stateDirectory(value(of: "--state-dir")) }

    private func hosts(among selector: HostSelector?) -> [String] {
        guard let cluster else { return [] }
        return ((try? selector?.hosts(in: cluster)) ?? cluster.hosts).map(\.name.text)
    }

    private var backups: [String] {
        guard let cluster else { return [] }
        let sets = try? LocalBackups(state: state, cluster: cluster, time: surroundings.time).existing()?.catalogue()
            .sets
        return (sets ?? []).map(\.id.text)
    }

    private var runs: [String] { ((try? StateDirectory.known(at: state).runs()) ?? []).reversed().map(\.text) }
}
