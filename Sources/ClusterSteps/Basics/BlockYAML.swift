import ClusterModel
import RunEngine

/// Edits lists and mappings of block-style YAML, as kubeadm writes it, and leaves every other line as it is.
///
/// A YAML library would rewrite the whole file, and with it an operator's comments, quoting and order.
package struct BlockYAML {
    /// The lines of one list item or one key, without their common indentation.
    package typealias Entry = [String]

    private(set) var lines: [String]

    package init(_ text: String) { lines = text.lines }
    init(_ entry: Entry) { lines = entry }

    package var text: String { lines.asText }

    static func quoted(_ text: String) -> String {
        String(decoding: CanonicalJSON.bytes(of: .string(text)), as: UTF8.self)
    }

    /// A scalar without its dash, quotes and comment.
    static func scalar(_ text: some StringProtocol) -> String {
        let value = String(text).drop { $0 == " " }.trimmingPrefix("- ")
        if let match = value.prefixMatch(of: /"((?:[^"\\]|\\.)*)"/) {
            return String(match.1.replacing(/\\(["\\])/) { $0.1 })
        }
        if let match = value.prefixMatch(of: /'((?:[^']|'')*)'/) { return String(match.1.replacing("''", with: "'")) }
        return String(value.replacing(/(^|\s+)(#.*)?$/, with: ""))
    }

    /// The scalar at a path of keys; where the path crosses a list, the first item with that key is used.
    subscript(path: String...) -> String? { find(path).map { value(at: $0.line) } }

    /// The entries below a path; none if it does not exist.
    ///
    /// - Throws: a refusal if they are written in flow style.
    package func entries(_ path: [String]) throws -> [Entry] {
        guard let (line, body) = find(path) else { return [] }
        guard ["", "{}", "[]", "null"].contains(value(at: line)) else {
            throw OperatorMessage.refusal(
                "'\(path.joined(separator: "."))' is written on one line",
                next: "write it in block style, one entry per line"
            )
        }
        let depth = lines[body].first(where: Self.isCode).map(Self.indent) ?? 0
        var entries: [Entry] = []
        for line in lines[body] {
            let startsEntry =
                Self.isCode(line) && Self.indent(line) == depth && entries.last?.contains(where: Self.isCode) == true
            if entries.isEmpty || startsEntry { entries.append([]) }
            entries[entries.count - 1].append(String(line.dropFirst(min(depth, Self.indent(line)))))
        }
        return entries
    }

    /// Changes the entries below a path, and creates the path if that is needed.
    package mutating func edit(_ path: [String], _ change: (inout [Entry]) throws -> Void) throws {
        let old = try entries(path)
        var new = old
        try change(&new)
        guard new != old else { return }
        try create(path)
        guard let (line, body) = find(path) else { return }
        let isList = new.first?.first?.hasPrefix("- ") == true
        let depth =
            lines[body].first(where: Self.isCode).map(Self.indent) ?? Self.column(lines[line]) + (isList ? 0 : 2)
        // An unchanged entry keeps its original lines, because a comment in it may be indented less than the entry.
        var written: [Entry: [String]] = [:]
        var rest = lines[body]
        for entry in old {
            written[entry] = Array(rest.prefix(entry.count))
            rest = rest.dropFirst(entry.count)
        }
        let indent = String(repeating: " ", count: depth)
        lines.replaceSubrange(body, with: new.flatMap { written[$0] ?? $0.map { $0.isEmpty ? "" : indent + $0 } })
    }

    mutating func set(_ key: String, to value: String) {
        if let (line, _) = find([key]) { lines[line] = "\(key): \(value)" } else { lines.append("\(key): \(value)") }
    }

    /// Replaces everything below the key at a path with a one-line value; nil removes the key.
    mutating func replace(_ path: [String], with value: String?) throws {
        if value != nil, find(path) == nil { try create(path) }
        guard let key = path.last, let (line, body) = find(path) else { return }
        let indent = String(repeating: " ", count: Self.indent(lines[line]))
        lines.replaceSubrange(line..<body.upperBound, with: value.map { ["\(indent)\(key): \($0)"] } ?? [])
    }

    private mutating func create(_ path: [String]) throws {
        guard let key = path.last else { return }
        if let (line, _) = find(path) {
            _ = try entries(path)
            if !value(at: line).isEmpty { lines[line] = lines[line].prefix { $0 != ":" } + ":" }
            return
        }
        try create(path.dropLast())
        guard let (line, body) = find(path.dropLast()) else { return lines.append("\(key):") }
        let depth = lines[body].first(where: Self.isCode).map(Self.column) ?? Self.column(lines[line]) + 2
        lines.insert(String(repeating: " ", count: depth) + "\(key):", at: body.upperBound)
    }

    private func find(_ path: [String]) -> (line: Int, body: Range<Int>)? {
        var found: (line: Int, body: Range<Int>)?
        for key in path {
            let code = (found?.body ?? lines.indices).filter { Self.isCode(lines[$0]) }
            guard let depth = code.first.map({ Self.column(lines[$0]) }),
                let line = code.first(where: {
                    Self.column(lines[$0]) == depth && lines[$0].dropFirst(depth).hasPrefix(key + ":")
                })
            else { return nil }
            let inside = code.filter { $0 > line }.prefix {
                Self.indent(lines[$0]) >= depth && Self.column(lines[$0]) > depth
            }
            found = (line, line + 1..<(inside.last ?? line) + 1)
        }
        return found
    }

    private func value(at line: Int) -> String { Self.scalar(lines[line].drop { $0 != ":" }.dropFirst()) }
    private static func indent(_ line: String) -> Int { line.prefix { $0 == " " }.count }
    /// Where the key starts: a list's dash counts as indentation.
    private static func column(_ line: String) -> Int {
        indent(line) + (line.dropFirst(indent(line)).hasPrefix("- ") ? 2 : 0)
    }
    static func isCode(_ line: String) -> Bool { line != "---" && (line.first { $0 != " " } ?? "#") != "#" }
}
