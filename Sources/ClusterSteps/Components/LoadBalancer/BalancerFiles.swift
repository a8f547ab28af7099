import ClusterModel
import RunEngine

/// The configuration files of HAProxy, nginx or keepalived, in which Rollbook manages each cluster's blocks.
///
/// A line that is not edited keeps its exact bytes, including its line ending.
package struct BalancerFiles {
    /// Lines of one file.
    struct Span {
        let path: String
        let range: Range<Int>
        /// The words of the first line.
        let words: [String]

        func contains(_ other: Span) -> Bool {
            path == other.path && range.lowerBound <= other.range.lowerBound
                && other.range.upperBound <= range.upperBound
        }
    }

    /// Whose block is managed; if nil, no block is managed.
    var owner: BlockOwner?
    /// Whether `!` begins a comment, as only in keepalived's files.
    var hasBangComments = true
    private let layout: ConfigurationLayout
    private let original: [String: String]
    private var files: [String: [String]]
    /// The files that only lines of other hosts include.
    private let ofOtherHosts: Set<String>
    /// For each line of `files`, whether it ends with CRLF.
    private var hasCarriageReturn: [String: [Bool]]

    package init(_ texts: [String: String], layout: ConfigurationLayout = ConfigurationLayout()) {
        self.layout = layout
        original = texts
        let split = texts.mapValues(Self.split)
        files = split.mapValues { $0.map(\.text) }
        ofOtherHosts = layout.filesOfOtherHosts(among: files)
        hasCarriageReturn = split.mapValues { $0.map(\.hasCarriageReturn) }
    }

    /// Splits only at line feeds, as these programs do; `String` would also end a comment at a form feed or U+2028.
    private static func split(_ text: String) -> [(text: String, hasCarriageReturn: Bool)] {
        var lines = text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
        if lines.last?.isEmpty == true { lines.removeLast() }
        return lines.map { line in (String(Substring(line.last == "\r" ? line.dropLast() : line)), line.last == "\r") }
    }

    /// The files as they were read.
    var unedited: Self { Self(original, layout: layout) }

    /// All lines as the program reads them.
    var lines: [String] { layout.lines(of: files) }

    /// The lines of a span as the program gets them, with what they include.
    func expanded(_ span: Span) -> [String] { layout.expanded(self[span], in: span.path, of: files) }

    /// The files that were edited; a file that lost all its lines keeps one empty line.
    package var edited: [String: String] {
        var texts: [String: String] = [:]
        for (path, lines) in files where original[path].map(Self.split)?.map(\.text) != lines {
            let ended = zip(lines, hasCarriageReturn[path] ?? []).map { $0 + ($1 ? "\r\n" : "\n") }
            texts[path] = ended.isEmpty ? "\n" : ended.joined()
        }
        return texts
    }

    /// The edited files that were not among those read.
    var created: [String] { edited.keys.filter { original[$0] == nil }.sorted() }

    var changes: [PlannedChange] { FileTexts.changes(from: original, to: edited) }

    /// New lines end as the file's first one does.
    subscript(span: Span) -> [String] {
        get { Array(files[span.path, default: []][span.range]) }
        set {
            var ends = hasCarriageReturn[span.path, default: []]
            var old = Array(zip(self[span], ends[span.range]))
            let newEnds = newValue.map { line in
                old.firstIndex { $0.0 == line }.map { old.remove(at: $0).1 } ?? ends.first ?? false
            }
            ends.replaceSubrange(span.range, with: newEnds)
            hasCarriageReturn[span.path] = ends
            files[span.path, default: []].replaceSubrange(span.range, with: newValue)
        }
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
                let code = structure(of: line)
                opened += code.count { $0 == "{" }
                closed += code.count { $0 == "}" }
                return opened > 0 && closed >= opened
            }.map { $0 + 1 }
        }
    }

    /// A line without its comment and its quoted texts, whose braces open and close nothing.
    private func structure(of line: String) -> String {
        var quote: Character?
        var code = ""
        for character in line {
            if let open = quote {
                if character == open { quote = nil }
            } else if character == "\"" || character == "'" && !hasBangComments {
                quote = character
            } else if character == "#" || character == "!" && hasBangComments {
                break
            } else {
                code.append(character)
            }
        }
        return code
    }

    /// The position after the last line of the main file; uses the file that the program reads if `main` is a link or is not read.
    func end(of main: String) -> Span {
        let path = files[main] != nil ? main : layout.starts.first ?? main
        let count = files[path]?.count ?? 0
        return Span(path: path, range: count..<count, words: [])
    }

    /// Fills in `{{name}}`; a line with `{{master}}` or `{{server}}` is repeated for each of `servers`.
    static func render(
        _ template: String,
        _ values: [String: String],
        servers: [(name: String, address: String)] = []
    ) throws -> [String] {
        try split(template).map(\.text).flatMap { line in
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
        }.flatMap { split($0 + "\n").map(\.text) }
    }

    /// Every range of lines for which `end`, given the index of the first line, returns the index after the last.
    func spans(endingAt end: ([String], Int) -> Int?) -> [Span] {
        files.filter { !ofOtherHosts.contains($0.key) }.sorted { $0.key < $1.key }.flatMap { path, lines in
            lines.indices.compactMap { index in
                end(lines, index).map {
                    Span(path: path, range: index..<$0, words: Self.code(lines[index].replacing("{", with: " {")))
                }
            }
        }
    }
}
