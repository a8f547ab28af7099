import Foundation

/// Which folders of a module use which: by types, members of extensions, scripts and the includes of scripts.
///
/// It compares names and does not compile, so it counts a member only if no other declaration has its name.
struct FolderGraph {
    struct Use: Hashable {
        let user: String
        let owner: String
        let name: String
    }

    /// The folder of files that lie directly in the module.
    static let top = "."
    /// Members of our extensions that the standard library has too.
    private static let standardMembers: Set = ["count", "first", "last", "lines", "text", "description", "isEmpty"]

    private static let kinds: Set = ["struct", "enum", "class", "actor", "protocol"]

    private(set) var uses: Set<Use> = []

    /// `files` are Swift sources and `scripts` shell texts, both by their path in the module.
    init(files: [String: [String]], scripts: [String: String]) {
        let files = files.mapValues(Self.withoutLongStrings)
        let words = files.mapValues { $0.map(Self.words) }
        var owners = Self.declarations(in: files, words)
        // The entry point has the product's name, which stands in many texts.
        owners["Rollbook"] = nil
        for path in scripts.keys { owners["Script." + Self.constant(of: path)] = Self.folder(of: path) }
        for (path, lines) in words {
            // A nested type hides a top-level one of the same name.
            let own = Set(lines.flatMap { zip($0, $0.dropFirst()) }.filter { Self.kinds.contains($0.0) }.map(\.1))
            for line in lines {
                let named = zip(line, line.dropFirst()).filter { $0.0 == "Script" }.map { "Script" + $0.1 }
                for name in line + named where !own.contains(name) { add(name, of: owners[name], usedIn: path) }
            }
        }
        for (path, text) in scripts {
            for line in text.split(separator: "\n")
            where line.hasPrefix(". ") && scripts[String(line.dropFirst(2))] != nil {
                add(String(line), of: Self.folder(of: String(line.dropFirst(2))), usedIn: path)
            }
        }
    }

    init(module: String) throws {
        let root = SourceTree.root.appending(path: "Sources/\(module)")
        let paths = FileManager.default.enumerator(atPath: root.path)?.compactMap { $0 as? String } ?? []
        var scripts: [String: String] = [:]
        for path in paths where path.hasSuffix(".sh") || path.hasSuffix(".py") {
            scripts[path] = try String(contentsOf: root.appending(path: path), encoding: .utf8)
        }
        let files = SourceTree.sources.filter { $0.module == module }
            .map { (String($0.path.dropFirst(module.count + 1)), $0.code) }
        self.init(files: Dictionary(uniqueKeysWithValues: files), scripts: scripts)
    }

    var withoutTop: FolderGraph {
        var graph = self
        graph.uses = uses.filter { $0.user != Self.top && $0.owner != Self.top }
        return graph
    }

    /// The uses that remain when all folders that are in no cycle are taken away.
    var usesInCycles: Set<Use> {
        var rest = uses
        while true {
            let (users, owners) = (Set(rest.map(\.user)), Set(rest.map(\.owner)))
            let kept = rest.filter { users.contains($0.owner) && owners.contains($0.user) }
            if kept == rest { return rest }
            rest = kept
        }
    }

    private mutating func add(_ name: String, of owner: String?, usedIn path: String) {
        guard let owner, owner != Self.folder(of: path) else { return }
        uses.insert(Use(user: Self.folder(of: path), owner: owner, name: name))
    }

    /// The folder of each top-level type, and of each member of an extension as `.name`.
    private static func declarations(in files: [String: [String]], _ words: [String: [[String]]]) -> [String: String] {
        var owners: [String: String] = [:]
        var counts: [String: Int] = [:]
        for (path, lines) in files {
            var isInExtension = false
            for (line, all) in zip(lines, words[path] ?? []) {
                for (keyword, name) in zip(all, all.dropFirst()) where ["func", "var", "let", "case"].contains(keyword)
                {
                    counts["." + name, default: 0] += 1
                }
                let own = all.drop { ["package", "final", "static", "mutating", "indirect"].contains($0) }
                guard let keyword = own.first, let name = own.dropFirst().first else { continue }
                if !line.hasPrefix(" ") {
                    isInExtension = keyword == "extension"
                    if kinds.contains(keyword) {
                        owners[name] = folder(of: path)
                    }
                } else if isInExtension, !line.hasPrefix("     "), ["func", "var", "let"].contains(keyword) {
                    if !standardMembers.contains(name) { owners["." + name] = folder(of: path) }
                }
            }
        }
        return owners.filter { counts[$0.key, default: 1] == 1 && !otherModules.contains($0.key) }
    }

    /// Members that the modules below all others declare.
    private static let otherModules: Set<String> = {
        let below = SourceTree.sources.filter {
            !["ClusterSteps", "Manifests", "RollbookCLI", "RunEngine"].contains($0.module)
        }
        return Set(
            below.flatMap(\.code).map(words).flatMap { all in
                zip(all, all.dropFirst()).filter { ["func", "var", "let", "case"].contains($0.0) }.map { "." + $0.1 }
            }
        )
    }()

    /// Without the lines of string literals that have several.
    private static func withoutLongStrings(_ lines: [String]) -> [String] {
        var isInside = false
        return lines.filter { line in
            let isEdge = line.contains("\"\"\"")
            defer { isInside = isInside != isEdge }
            return !isInside || isEdge
        }
    }

    /// The identifiers of a line; one that follows a dot keeps it.
    private static func words(_ line: String) -> [String] {
        var found: [String] = []
        var word: [UInt8] = []
        for byte in Array(line.utf8) + [0x20] {
            if (0x61...0x7A).contains(byte | 0x20) || (0x30...0x39).contains(byte) {
                word.append(byte)
                continue
            }
            if !word.isEmpty, word != [0x2E] { found.append(String(decoding: word, as: UTF8.self)) }
            word = byte == 0x2E ? [byte] : []
        }
        return found
    }

    private static func folder(of path: String) -> String {
        path.lastIndex(of: "/").map { String(path[..<$0]) } ?? top
    }

    /// `drainNode` for `Node/drain-node.sh`, as Plugins/embed.awk names it.
    private static func constant(of path: String) -> String {
        let parts = URL(filePath: path).deletingPathExtension().lastPathComponent.split(separator: "-")
        return parts.prefix(1).joined() + parts.dropFirst().map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
    }
}
