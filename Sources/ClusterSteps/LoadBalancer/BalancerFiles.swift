import ClusterModel
import RunEngine

/// The configuration files of HAProxy, nginx or keepalived, in which Rollbook manages one block for each cluster.
struct BalancerFiles {
    /// Lines of one file.
    struct Span {
        let path: String
        let range: Range<Int>
        /// Of its first line.
        let words: [String]

        func contains(_ other: Span) -> Bool {
            path == other.path && range.lowerBound <= other.range.lowerBound
                && other.range.upperBound <= range.upperBound
        }
    }

    /// Whose block is managed; without one, none is.
    var owner: BlockOwner?
    private let original: [String: String]
    private var files: [String: [String]]

    init(_ texts: [String: String]) {
        original = texts
        files = texts.mapValues(\.lines)
    }

    /// The files as they were read.
    var unedited: Self { Self(original) }

    var lines: [String] { files.sorted { $0.key < $1.key }.flatMap(\.value) }
    /// The files that were edited; one that lost all its lines keeps an empty one.
    var edited: [String: String] {
        files.filter { original[$0.key]?.lines != $0.value }.mapValues { $0.isEmpty ? "\n" : $0.asText }
    }
    var changes: [PlannedChange] { FileTexts.changes(from: original, to: edited) }

    subscript(span: Span) -> [String] {
        get { Array(files[span.path, default: []][span.range]) }
        set { files[span.path, default: []].replaceSubrange(span.range, with: newValue) }
    }

    /// The words of a line, without its comment.
    static func code(_ line: String) -> [String] { String(line.prefix { $0 != "#" && $0 != "!" }).words }

    /// HAProxy's sections, without the comments before the next one.
    var sections: [Span] {
        func isHead(_ line: String) -> Bool { HAProxyBackends.sectionKinds.contains(Self.code(line).first ?? "") }
        return spans { lines, index in
            guard isHead(lines[index]) else { return nil }
            let next = lines[(index + 1)...].firstIndex(where: isHead) ?? lines.count
            return lines[index..<next].lastIndex { !Self.code($0).isEmpty }.map { $0 + 1 }
        }
    }

    /// Blocks in braces that start with this keyword, at any depth.
    func blocks(_ keyword: String) -> [Span] {
        spans { lines, index in
            let head = Self.code(lines[index].replacing("{", with: " {"))
            guard head.first == keyword, head.joined().contains("{") || lines.dropFirst(index + 1).first?.words == ["{"]
            else { return nil }
            var opened = 0
            var closed = 0
            return lines[index...].firstIndex { line in
                let code = Self.code(line).joined()
                opened += code.count { $0 == "{" }
                closed += code.count { $0 == "}" }
                return opened > 0 && closed >= opened
            }.map { $0 + 1 }
        }
    }

    func end(of path: String) -> Span {
        let count = files[path]?.count ?? 0
        return Span(path: path, range: count..<count, words: [])
    }

    /// Fills in `{{name}}`; a line with `{{master}}` or `{{server}}` is repeated for each of `servers`.
    static func render(
        _ template: String,
        _ values: [String: String],
        servers: [(name: String, address: String)] = []
    ) throws -> [String] {
        try template.lines.flatMap { line in
            let isRepeated = line.contains("{{master}}") || line.contains("{{server}}")
            return try (isRepeated ? servers.map { ["master": $0.name, "server": $0.address] } : [[:]]).map { own in
                try line.replacing(/\{\{(.*?)\}\}/) { match in
                    if let value = own[String(match.1)] ?? values[String(match.1)] { return value }
                    throw OperatorMessage.refusal(
                        "the template has the unknown placeholder \(match.0)",
                        next: "use \(values.keys.sorted().listed)"
                    )
                }
            }
        }.asText.lines
    }

    /// Every run of lines for whose first `end` gives the index behind its last.
    func spans(endingAt end: ([String], Int) -> Int?) -> [Span] {
        files.sorted { $0.key < $1.key }.flatMap { path, lines in
            lines.indices.compactMap { index in
                end(lines, index).map {
                    Span(path: path, range: index..<$0, words: Self.code(lines[index].replacing("{", with: " {")))
                }
            }
        }
    }
}
