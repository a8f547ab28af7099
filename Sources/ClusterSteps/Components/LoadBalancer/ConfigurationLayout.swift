/// In which order a load balancer's program reads its files, as `balancer-includes.sh` found it on the host.
///
/// Checks, health and edits all see the lines through `lines(of:)`, so they cannot differ on what is included where, or on whose
/// line it is. Source: keepalived.conf(5), "Conditional configuration and configuration id".
package struct ConfigurationLayout: Codable, Sendable, Hashable {
    struct Include: Codable, Sendable, Hashable {
        let from: String
        let pattern: String
        let file: String
    }

    /// The files that the program is started with.
    var starts: [String] = []
    var includes: [Include] = []
    /// What keepalived compares `@NAME` with.
    var hostID: String?

    package init() {}

    /// Reads the script's lines.
    init(_ rows: [String]) {
        for row in rows {
            let parts = row.split(separator: "\t").map(String.init)
            switch (parts.first, parts.count) {
            case ("start", 2): starts.append(parts[1])
            case ("include", 4): includes.append(Include(from: parts[1], pattern: parts[2], file: parts[3]))
            case ("id", 2): hostID = parts[1]
            default: continue
            }
        }
    }

    /// All lines as the program gets them: files in its order, includes in their place, other hosts' lines left out.
    ///
    /// A file that nothing includes was just created by an edit; it comes last.
    func lines(of files: [String: [String]]) -> [String] {
        let known = Set(starts + includes.map(\.file))
        let roots = starts + files.keys.filter { !known.contains($0) }.sorted()
        return roots.flatMap { expanded(files[$0] ?? [], in: $0, of: files) }
    }

    /// Some lines of the file at `path`, with what they include in its place.
    func expanded(_ lines: [String], in path: String, of files: [String: [String]], callers: [String] = []) -> [String]
    {
        lines.compactMap(forThisHost).flatMap { line -> [String] in
            guard let include = inclusion(in: line, of: path) else { return [line] }
            let way = callers + [path]
            let inner = include.files.filter { !way.contains($0) }.flatMap { file in
                expanded(files[file] ?? [], in: file, of: files, callers: way)
            }
            let before = expanded([include.before], in: path, of: files, callers: callers)
            return before + inner + expanded([include.after], in: path, of: files, callers: callers)
        }
    }

    /// The included files that this host's program never gets.
    func filesOfOtherHosts(among files: [String: [String]]) -> Set<String> {
        guard hostID != nil else { return [] }
        var unreached = Set(includes.map(\.file)).subtracting(starts)
        var pending = starts
        while let path = pending.popLast() {
            for line in (files[path] ?? []).compactMap(forThisHost) {
                pending += (inclusion(in: line, of: path)?.files ?? []).filter { unreached.remove($0) != nil }
            }
        }
        return unreached
    }

    /// The files that a line includes, and the text around that statement: in nginx several may share a line.
    private func inclusion(in line: String, of path: String) -> (before: String, files: [String], after: String)? {
        guard !includes.isEmpty, line.contains("include") else { return nil }
        let statement = /([^#]*[;{}])?\s*include[rmwba]?\s+["']?([^\s"';#!]+)["']?\s*;?(.*)/.dotMatchesNewlines()
        guard let match = line.wholeMatch(of: statement) else { return nil }
        let files = includes.filter { $0.from == path && $0.pattern == match.2 }.map(\.file)
        return files.isEmpty ? nil : (String(match.1 ?? ""), files, String(match.3))
    }

    /// The line without its conditions `@NAME` and `@^NAME`; nil where one of them does not hold here.
    private func forThisHost(_ line: String) -> String? {
        guard let hostID, line.contains("@") else { return line }
        let condition = /\s*@(\^?)(\S*)\s*(.*)/.dotMatchesNewlines()
        guard let match = line.wholeMatch(of: condition) else { return line }
        return (match.2 == hostID) == match.1.isEmpty ? forThisHost(String(match.3)) : nil
    }
}
