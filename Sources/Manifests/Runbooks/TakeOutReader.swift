import ClusterModel
import RunEngine

/// Reads `takeOut: [api, { pods: { timeout: 10m } }]` of a stage.
struct TakeOutReader {
    let section: Section
    let calls: CallReader
    private var log: ProblemLog { section.log }

    /// Returns nil when the stage takes nothing out; what is wrong is logged.
    func read() -> TakeOut? {
        guard let node = section.node("takeOut") else { return nil }
        let name = section.name("takeOut")
        guard let rules = calls.catalogue.takeOut else {
            log.error("'\(name)' cannot be used with these step kinds", at: node.mark)
            return nil
        }
        let names = rules.duties.map(\.name)
        let items = log.list(node, name)
        if case .sequence = node.content, items.isEmpty {
            log.error(
                "'\(name)' names no duty",
                at: node.mark,
                suggestion: "there are \(names.joined(separator: ", "))"
            )
        }
        var entries: [String: TakeOut.Entry] = [:]
        for (index, item) in items.enumerated() {
            guard let entry = entry(item, path: "\(name)[\(index)]", among: rules.duties) else { continue }
            if entries.updateValue(entry, forKey: entry.duty.name) != nil {
                log.error("'\(name)' names '\(entry.duty.name)' twice", at: item.mark)
            }
        }
        return TakeOut(
            rules: rules,
            entries: names.compactMap { entries[$0] },
            location: log.source.location(node.mark)
        )
    }

    private func entry(_ node: YAMLNode, path: String, among duties: [Duty]) -> TakeOut.Entry? {
        guard let (name, with) = nameAndParameters(node, path: path) else { return nil }
        let names = duties.map(\.name)
        guard let duty = duties.first(where: { $0.name == name.value }) else {
            log.error(
                "unknown duty '\(name.value.shortened)'",
                at: name.mark,
                suggestion: nearest(to: name.value, among: names).map { "did you mean '\($0)'?" }
                    ?? "there are \(names.joined(separator: ", "))"
            )
            return nil
        }
        let call = calls.call(name, duty.signature(calls.catalogue.stepSignatures), with: with, mark: node.mark)
        // The gates are settled here, before any input has a value.
        if case .string = call.parameters[Duty.gateParameter], let with {
            log.error(
                "'\(with.name(Duty.gateParameter))' is true or false, and takes no input",
                at: with.keyMark(Duty.gateParameter)
            )
        }
        return TakeOut.Entry(duty: duty, given: call.parameters, location: call.location)
    }

    private func nameAndParameters(_ node: YAMLNode, path: String) -> (Located<String>, Section?)? {
        guard case .mapping(let members) = node.content else { return log.string(node, path).map { ($0, nil) } }
        guard members.count == 1, let only = members.first else {
            log.error(
                "'\(path)' expects one duty with its parameters",
                at: node.mark,
                suggestion: "write { pods: { timeout: 10m } }"
            )
            return nil
        }
        return (
            Located(value: only.key, mark: only.keyMark), Section(only.value, path: "\(path).\(only.key)", log: log)
        )
    }
}
