import ClusterModel
import YAMLParser

extension ConfigurationChange {
    /// Reads the section `kubelet` or `kubeProxy` of a settings file; nil if it changes nothing.
    ///
    /// Which keys there are, and their types, is for kubeadm to say when the plan is made.
    init?(_ program: Program, _ section: Section) {
        self.init(program)
        let log = section.log
        for entry in section.section("set")?.allEntries() ?? [] {
            requireFree(entry.key, at: entry.keyMark, log)
            add(entry, below: [], log)
        }
        for name in section.strings("remove") {
            requireFree(String(name.value.prefix { $0 != "." }), at: name.mark, log)
            if entries.contains(where: { $0.name == name.value || $0.name.hasPrefix(name.value + ".") }) {
                log.error("'\(name.value.shortened)' is both set and removed", at: name.mark)
            }
            removed.append(name.value)
        }
        section.finish()
        if entries.isEmpty, removed.isEmpty { return nil }
    }

    private func requireFree(_ key: String, at mark: Mark, _ log: ProblemLog) {
        if let reason = program.fixedKeys[key] { log.error("'\(key)' cannot be changed here: it \(reason)", at: mark) }
    }

    /// A mapping is taken key by key, so that the keys beside these stay.
    private mutating func add(_ entry: YAMLEntry, below parent: [String], _ log: ProblemLog) {
        guard entry.key.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._\/-]*/) != nil else {
            return log.error("'\(entry.key.shortened)' is not a valid key", at: entry.keyMark)
        }
        if case .mapping(let inner) = entry.value.content {
            for own in inner { add(own, below: parent + [entry.key], log) }
        } else {
            entries.append(Entry(path: parent + [entry.key], value: Self.flowStyle(entry.value, of: entry.key, log)))
        }
    }

    /// Only what is plainly a number or a boolean stays without quotes: Kubernetes would take `no` or `010` for one too.
    private static func flowStyle(_ node: YAMLNode, of key: String, _ log: ProblemLog) -> String {
        func quoted(_ text: String) -> String {
            let escaped = text.unicodeScalars.map { scalar in
                let isPlain = scalar.value >= 0x20 && scalar.value < 0x7F && scalar != "\"" && scalar != "\\"
                let digits = String(scalar.value, radix: 16)
                return isPlain ? String(scalar) : "\\U" + String(repeating: "0", count: 8 - digits.count) + digits
            }
            return "\"\(escaped.joined())\""
        }
        switch node.content {
        case .scalar(let text, .plain) where ["", "~", "null"].contains(text):
            log.error("'\(key)' has no value", at: node.mark, suggestion: "'remove' takes a key out")
            return ""
        case .scalar(let text, .plain) where text.wholeMatch(of: /true|false|-?(0|[1-9][0-9]*)(\.[0-9]+)?/) != nil:
            return text
        case .scalar(let text, _):
            return quoted(text)
        case .sequence(let items):
            return "[\(items.map { flowStyle($0, of: key, log) }.joined(separator: ", "))]"
        case .mapping(let entries):
            let pairs = entries.map { "\(quoted($0.key)): \(flowStyle($0.value, of: $0.key, log))" }
            return "{\(pairs.joined(separator: ", "))}"
        }
    }
}
