import ClusterModel
import YAMLParser

/// An inventory that works in any folder of any machine, with the files that it needs to log in beside it.
///
/// Paths that the file names become names in its own folder; what it left to OpenSSH's defaults is written down.
package struct PortableInventory: Sendable, Hashable {
    /// The name of the host keys' file beside the inventory; its content is the caller's.
    package static let knownHosts = "known_hosts"

    package let text: String
    /// The admin machine's files by their new names, all of them secret.
    package let secrets: [String: String]

    /// Returns nil when the result would not say the same: the original is then better than a guess.
    package init?(_ bytes: [UInt8], of inventory: Inventory, context: InventoryContext) {
        let paths = LocalPaths(inventory: inventory.path, context: context)
        let hosts = inventory.cluster.hosts
        let hostKeys = Set(hosts.flatMap(\.ssh.knownHosts))
        var names: [String: String] = [:]
        for path in hosts.flatMap(\.ssh.secretFiles) where names[path] == nil {
            names[path] = "keys/\(names.count + 1)-\(path.split(separator: "/").last ?? "key")"
        }
        let quiet = ProblemLog(SourceText([], path: ""))
        func replaced(_ word: Substring) -> String? {
            let located = Located(value: String(word), mark: Mark(line: 1, column: 1))
            guard word.contains(where: { $0 == "/" || $0 == "." || $0 == "_" }),
                let path = paths.resolve(located, "", log: quiet)
            else { return nil }
            return hostKeys.contains(path) ? Self.knownHosts : names[path]
        }
        let original = String(decoding: bytes, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
        // The commands of hooks are the operator's text, even where they name a key file.
        let hooks = Self.linesOfHooks(in: original)
        var lines = original.enumerated().map { hooks.contains($0) ? String($1) : Self.replacing($1, replaced) }
        let written = (lines[..<hooks.lowerBound] + lines[hooks.upperBound...]).joined(separator: "\n")
        var settings: [String] = []
        if !written.contains("knownHosts:") { settings.append("knownHosts: \(Self.knownHosts)") }
        if !written.contains("identityFile"), !names.isEmpty {
            settings.append("identityFiles: [\(names.values.sorted().joined(separator: ", "))]")
            if !written.contains("agent:") { settings.append("agent: true") }
        }
        Self.add(settings, to: &lines)
        text = lines.joined(separator: "\n")
        secrets = Dictionary(names.map { ($1, $0) }) { first, _ in first }
        var bare = context
        (bare.workingDirectory, bare.defaultIdentityFiles, bare.sshDefaults) = ("/new", [], NoSSHDefaults())
        guard let moved = try? InventoryLoader.load(Array(text.utf8), path: "/new/inventory.yaml", context: bare),
            moved.cluster.hosts.map(\.ssh.login) == hosts.map(\.ssh.login),
            moved.cluster.hooks == inventory.cluster.hooks,
            moved.cluster.hosts.flatMap(\.ssh.knownHosts).allSatisfy({ $0 == "/new/" + Self.knownHosts })
        else { return nil }
    }

    /// The lines of the top-level key `hooks`; empty if there is none.
    private static func linesOfHooks(in lines: [Substring]) -> Range<Int> {
        guard let start = lines.firstIndex(where: { $0.hasPrefix("hooks:") }) else { return 0..<0 }
        let nextKey = lines[(start + 1)...].firstIndex { $0.first?.isLetter == true }
        return start..<(nextKey ?? lines.endIndex)
    }

    /// Replaces the words of a line that are whole YAML scalars, quoted or in a list as they may be.
    private static func replacing(_ line: Substring, _ replaced: (Substring) -> String?) -> String {
        var result = ""
        var rest = line[...]
        while let start = rest.firstIndex(where: { !isSeparator($0) }) {
            let word = rest[start...].prefix { !isSeparator($0) }
            result += rest[..<start] + (replaced(word) ?? String(word))
            rest = rest[word.endIndex...]
        }
        return result + rest
    }

    private static func isSeparator(_ character: Character) -> Bool { " \t\r,[]{}\"'".contains(character) }

    /// Adds settings to the common `ssh:` section, in whichever of YAML's forms it is written.
    private static func add(_ settings: [String], to lines: inout [String]) {
        guard !settings.isEmpty else { return }
        let flow = settings.joined(separator: ", ")
        guard let index = lines.firstIndex(where: { $0.hasPrefix("ssh:") }) else {
            return lines.append("ssh: {\(flow)}\n")
        }
        if let brace = lines[index].firstIndex(of: "{") {
            lines[index].insert(contentsOf: " \(flow),", at: lines[index].index(after: brace))
        } else if let next = lines[(index + 1)...].first(where: { !$0.allSatisfy(\.isWhitespace) }) {
            let indent = next.prefix { $0 == " " }
            lines.insert(contentsOf: settings.map { indent + $0 }, at: index + 1)
        }
    }
}

extension SSHSettings {
    /// The files that are needed to log in and become root with these settings.
    fileprivate var secretFiles: [String] {
        var files = identities.flatMap { identity -> [String] in
            if case .file(let path, let passphrase) = identity { [path] + [passphrase].compactMap { $0 } } else { [] }
        }
        if case .sudoWithPassword(let file) = become { files.append(file) }
        return files
    }

    /// Where and as whom: what must be the same wherever the inventory lies.
    fileprivate var login: [String] {
        [address, String(port), user, hostKeyAlias ?? ""] + jump.map { "\($0)" }
    }
}
