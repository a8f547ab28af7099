import ClusterModel
import YAMLParser

/// The INI form: `[group]`, `[group:children]`, `[group:vars]`, hosts with `key=value` behind them, and ranges.
struct AnsibleINI {
    private enum Part: String { case hosts, children, vars }

    private let file: String
    private var inventory = AnsibleInventory()
    private var group = "ungrouped"
    private var part = Part.hosts
    private var declared: Set<String> = ["all", "ungrouped"]
    /// Groups that are named as children, or get variables, and where.
    private var named: [(group: String, line: Int)] = []

    static func read(_ text: String, from file: String) throws(OperatorMessage) -> AnsibleInventory {
        var reader = AnsibleINI(file: file)
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (index, raw) in lines.enumerated() {
            let line = trimmed(raw)
            if line.isEmpty || line.hasPrefix("#") || line.hasPrefix(";") { continue }
            do throws(Problem) { try reader.take(line, index + 1) } catch {
                throw OperatorMessage(.invalidInput, at: "\(file):\(index + 1)", error.what)
            }
        }
        if let lost = reader.named.first(where: { !reader.declared.contains($0.group) }) {
            throw OperatorMessage(.invalidInput, at: "\(file):\(lost.line)", "there is no group '\(lost.group)'")
        }
        return reader.inventory
    }

    private struct Problem: Error { let what: String }

    private init(file: String) { self.file = file }

    private mutating func take(_ line: String, _ number: Int) throws(Problem) {
        if try takeHeading(line, number) { return }
        switch part {
        case .hosts: try takeHosts(line)
        case .children:
            let child = String(line.prefix { !$0.isWhitespace && $0 != "#" })
            named.append((child, number))
            inventory.addChild(child, to: group)
        case .vars:
            guard let equals = line.firstIndex(of: "=") else {
                throw Problem(what: "'\(line.shortened)' is not of the form key=value")
            }
            let value = PythonLiteral.value(of: Self.trimmed(line[line.index(after: equals)...]))
            inventory.addVariables([Self.trimmed(line[..<equals]): value], to: group)
        }
    }

    /// `[name]` or `[name:part]`, with nothing but a comment behind it.
    private mutating func takeHeading(_ line: String, _ number: Int) throws(Problem) -> Bool {
        guard line.hasPrefix("[") else { return false }
        guard let end = line.firstIndex(of: "]") else { throw Problem(what: "a heading is not closed by ]") }
        let rest = Self.trimmed(line[line.index(after: end)...])
        let words = line[line.index(after: line.startIndex)..<end].split(
            separator: ":",
            omittingEmptySubsequences: false
        )
        guard rest.isEmpty || rest.hasPrefix("#"), (1...2).contains(words.count), !words.contains(where: \.isEmpty),
            !words[0].contains(where: \.isWhitespace)
        else {
            // A host whose name begins with a range, or an address in brackets.
            guard line.hasSuffix("]") || rest.isEmpty else { return false }
            throw Problem(what: "'\(line.shortened)' is not a valid group heading")
        }
        guard let part = Part(rawValue: words.count > 1 ? String(words[1]) : "hosts") else {
            throw Problem(what: "'\(words[1])' is not a section of a group: hosts, children or vars")
        }
        (group, self.part) = (String(words[0]), part)
        if part == .vars { named.append((group, number)) } else { declared.insert(group) }
        inventory.addGroup(group)
        return true
    }

    private mutating func takeHosts(_ line: String) throws(Problem) {
        guard let words = shellWords(line, comments: true) else { throw Problem(what: "a quote is not closed") }
        guard let first = words.first else { return }
        guard let pattern = AnsibleHostPattern(first), !first.hasSuffix(":") else {
            throw Problem(what: "'\(first.shortened)' is a range that cannot be read")
        }
        var variables: [String: AnsibleValue] = [:]
        for word in words.dropFirst() {
            guard let equals = word.firstIndex(of: "=") else {
                throw Problem(what: "'\(word.shortened)' is not of the form key=value")
            }
            variables[String(word[..<equals])] = PythonLiteral.value(of: String(word[word.index(after: equals)...]))
        }
        for name in pattern.names { inventory.addHost(name, variables, port: pattern.port, to: group) }
    }

    private static func trimmed(_ text: some StringProtocol) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }
}
