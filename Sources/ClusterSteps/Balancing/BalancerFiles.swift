import ClusterModel
import RunEngine

/// The configuration files of HAProxy, nginx or keepalived, of which Rollbook manages one block.
///
/// The block's first line has a digest of the rest, so a change by hand is found without any record elsewhere.
struct BalancerFiles {
    /// Lines of one file.
    struct Span {
        let path: String
        let range: Range<Int>
        /// Of its first line.
        let words: [String]
    }

    private static let begin = "# BEGIN rollbook: Kubernetes API"
    private static let end = "# END rollbook"
    private static let sectionKinds =
        "backend cache crt-store defaults fcgi-app frontend global http-errors listen log-forward mailers peers program resolvers ring traces userlist"
        .words

    private let original: [String: String]
    private var files: [String: [String]]

    init(_ texts: [String: String]) { (original, files) = (texts, texts.mapValues(\.lines)) }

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

    var managed: Span? {
        spans { lines, index in
            lines[index].hasPrefix(Self.begin) ? lines[index...].firstIndex(of: Self.end).map { $0 + 1 } : nil
        }.first
    }

    var isChangedByHand: Bool { managed.map { self[$0] != Self.marked(self[$0].dropFirst().dropLast()) } ?? false }

    /// HAProxy's sections, without the comments before the next one.
    var sections: [Span] {
        func isHead(_ line: String) -> Bool { Self.sectionKinds.contains(Self.code(line).first ?? "") }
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
            var (opened, closed) = (0, 0)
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

    /// Writes the managed block: where it is, or else in place of the first of `spans`, and removes the others.
    mutating func manage(_ block: [String], replacing spans: [Span]) {
        let places = managed.map { [$0] } ?? spans
        for (index, span) in places.enumerated().sorted(by: { $0.1.range.lowerBound > $1.1.range.lowerBound }) {
            self[span] = index == 0 ? Self.marked(block) : []
        }
    }

    /// Refuses to lose what an operator changed inside the block; `wanted` has the block that would replace it.
    func requireUnchanged(toward wanted: Self) throws {
        guard isChangedByHand, let managed else { return }
        let lost = wanted.changes.flatMap(\.diff).filter { !$0.hasPrefix(" ") && !$0.contains(Self.begin) }.map {
            $0.words.joined(separator: " ")
        }
        guard !lost.isEmpty else { return }
        throw OperatorMessage.refusal(
            "Rollbook's block in \(managed.path) was changed by hand; a run would do this: \(lost.joined(separator: " | "))",
            next: "keep the change in a template of your own, or drop it with --set overwrite=true"
        )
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

    private static func marked(_ block: some Sequence<String>) -> [String] {
        ["\(begin) \(Array(block.asText.utf8).sha256.prefix(12))"] + block + [end]
    }

    private func spans(endingAt end: ([String], Int) -> Int?) -> [Span] {
        files.sorted { $0.key < $1.key }.flatMap { path, lines in
            lines.indices.compactMap { index in
                end(lines, index).map {
                    Span(path: path, range: index..<$0, words: Self.code(lines[index].replacing("{", with: " {")))
                }
            }
        }
    }
}
