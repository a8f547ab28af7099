import RunEngine

extension RunbookHelp {
    /// Reads the keys with which a runbook documents itself; all are optional.
    init(_ top: Section) {
        self.init()
        group = top.text("group")
        useWhen = top.text("useWhen")
        impact = top.text("impact")
        description = top.text("description")
        prerequisites = top.strings("prerequisites").map(\.value.trimmedEnd)
        instead = top.sections("instead").compactMap(Self.alternative)
        examples = top.list("examples").enumerated().compactMap { Self.example($1, "examples[\($0)]", top.log) }
        failures = top.sections("failures").compactMap(Self.failure)
        rollback = top.text("rollback")
        seeAlso = top.text("seeAlso")
    }

    private static func alternative(_ section: Section) -> Alternative? {
        let condition = section.text("if", required: true)
        let runbook = section.string("run", required: true).flatMap {
            runbookName($0, section.name("run"), log: section.log)
        }
        section.finish()
        guard let condition, let runbook else { return nil }
        return Alternative(condition: condition, runbook: runbook)
    }

    private static func example(_ node: YAMLNode, _ path: String, _ log: ProblemLog) -> Example? {
        guard case .mapping = node.content, let section = Section(node, path: path, log: log) else {
            return log.string(node, path, mayBeEmpty: true).map { Example(flags: $0.value.trimmedEnd, purpose: nil) }
        }
        let example = Example(flags: section.text("flags") ?? "", purpose: section.text("purpose"))
        section.finish()
        return example
    }

    private static func failure(_ section: Section) -> Failure? {
        var nodes = [section.node("code")].compactMap(\.self)
        if case .sequence(let items) = nodes.first?.content { nodes = items }
        if nodes.isEmpty { section.missing("code") }
        let codes = nodes.compactMap { section.log.integer($0, section.name("code"), in: 0...255)?.value }
        let cause = section.text("cause", required: true)
        let fix = section.text("fix", required: true)
        section.finish()
        guard let cause, let fix else { return nil }
        return Failure(codes: codes, cause: cause, fix: fix)
    }
}

extension Section {
    fileprivate func text(_ key: String, required: Bool = false) -> String? {
        string(key, required: required)?.value.trimmedEnd
    }

    fileprivate func sections(_ key: String) -> [Section] {
        list(key).enumerated().compactMap { Section($1, path: "\(name(key))[\($0)]", log: log) }
    }
}
