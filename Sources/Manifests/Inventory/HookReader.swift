import ClusterModel
import RunEngine
import YAMLParser

/// Reads `hooks`.
struct HookReader {
    /// Nil if the file has other errors: a host may then be missing, and no selector can be judged.
    let cluster: Cluster?
    /// The commands that were read.
    private(set) var scripts: [Inventory.Script] = []

    init(cluster: Cluster?) { self.cluster = cluster }

    /// Linux takes 128 KiB in one argument, and quoting for the shell of a host can make a text five times as long.
    private static let longestCommand = 16 << 10

    /// Nil for none.
    mutating func read(_ nodes: [YAMLNode], log: ProblemLog) -> [HostHook]? {
        var hooks: [HostHook] = []
        for (index, node) in nodes.enumerated() {
            guard let section = Section(node, path: "hooks[\(index)]", log: log), let hook = hook(section) else {
                continue
            }
            if hooks.contains(where: { $0.name == hook.name }) {
                log.error("'\(section.name("name"))': '\(hook.name)' appears twice", at: section.keyMark("name"))
            }
            hooks.append(hook)
        }
        return hooks.isEmpty ? nil : hooks
    }

    private mutating func hook(_ section: Section) -> HostHook? {
        let log = section.log
        let problems = log.count
        let name = section.string("name", required: true).flatMap { hostName($0, section.name("name"), log: log) }
        let hosts = hosts(section)
        var hook = HostHook(name: name?.value.text ?? "", hosts: hosts.map(\.name))
        if let duties = duties(section) { hook.duties = duties }
        hook.together = section.boolean("together")?.value ?? false
        hook.waitFor = section.section("waitFor").flatMap { command($0, timeout: .minutes(30)) }
        hook.before = section.section("before").flatMap { command($0, timeout: .minutes(5)) }
        hook.after = section.section("after").flatMap { command($0, timeout: .minutes(5)) }
        section.finish()
        if !["waitFor", "before", "after"].contains(where: section.has) {
            log.error(
                "'\(section.path)' has no command",
                at: section.mark,
                suggestion: "write 'waitFor', 'before' or 'after'"
            )
        }
        if let cluster, log.count == problems, !hosts.flatMap(cluster.duties).contains(where: hook.duties.contains) {
            log.warning(
                "hook '\(hook.name)' never runs: "
                    + (hosts.isEmpty ? "it selects no host" : "none of its hosts has one of its duties"),
                at: section.mark,
                suggestion: "compare 'hosts', 'labels' and 'duties' with rollbook inventory show"
            )
        }
        return name == nil ? nil : hook
    }

    private func hosts(_ section: Section) -> [Host] {
        let text = section.string("hosts", required: true)
        let labels = section.section("labels").map(readLabels) ?? [:]
        guard let text else { return [] }
        do throws(HostSelector.Problem) {
            let selector = try HostSelector(text.value)
            if selector.picksController {
                section.log.error(
                    "'\(section.name("hosts"))' names the hosts that leave service, and the admin machine never does",
                    at: text.mark,
                    suggestion: "to run a command on the admin machine, write 'on: controller' beside its 'run'"
                )
            }
            guard let cluster else { return [] }
            return try selector.hosts(in: cluster).filter { host in labels.allSatisfy { host.labels[$0] == $1 } }
        } catch {
            section.log.error("'\(section.name("hosts"))': \(error.description)", at: text.mark)
            return []
        }
    }

    private func duties(_ section: Section) -> [HostDuty]? {
        guard let node = section.node("duties") else { return nil }
        let name = section.name("duties")
        let words = HostDuty.allCases.map(\.rawValue)
        let items = section.log.list(node, name)
        if case .sequence = node.content, items.isEmpty {
            section.log.error(
                "'\(name)' names no duty",
                at: node.mark,
                suggestion: "there are \(words.joined(separator: ", "))"
            )
        }
        let named = items.enumerated().compactMap { section.log.word($1, "\(name)[\($0)]", of: words)?.value }
        return HostDuty.allCases.filter { named.contains($0.rawValue) }
    }

    private mutating func command(_ section: Section, timeout usual: Duration) -> HostHook.Command? {
        let run = section.string("run", required: true)
        let place = section.choice("on", HostHook.Place.self)?.value ?? .host
        let timeout = section.duration("timeout", in: .seconds(1) ... .seconds(86400))?.value ?? usual
        section.finish()
        guard let run else { return nil }
        if run.value.utf8.count > Self.longestCommand {
            section.log.error(
                "'\(section.name("run"))' is longer than 16 KiB",
                at: run.mark,
                suggestion: "put it into a script, and write the script's path here"
            )
        }
        scripts.append(
            Inventory.Script(
                name: section.name("run"),
                text: run.value,
                location: section.log.source.location(run.mark)
            )
        )
        return HostHook.Command(run: run.value, on: place, timeout: timeout)
    }
}
