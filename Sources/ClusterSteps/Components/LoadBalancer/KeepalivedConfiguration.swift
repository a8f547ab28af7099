import ClusterModel

/// What a keepalived configuration makes of a VIP: instances, checks, and what a failed check does.
///
/// The input is the text with its includes expanded, and without other hosts' `@` lines. Source: keepalived.conf(5) of 2.2.
package struct KeepalivedConfiguration: Codable, Sendable, Hashable {
    /// A `vrrp_instance`.
    package struct Instance: Codable, Sendable, Hashable {
        package var name: String
        package var state = "BACKUP"
        package var routerID: Int?
        /// keepalived's own default is 100, for the owner of the address 255.
        package var priority = 100
        package var advertInterval = "1"
        package var isNoPreempt = false
        /// Without their prefix lengths.
        package var addresses: [String] = []
        package var authType: String?
        /// Distinguishes two passwords, but cannot be turned back into a password.
        package var authDigest: String?
        package var unicastPeers: [String] = []
        package var tracks: [Track] = []
    }

    /// Something that an instance watches.
    package struct Track: Codable, Sendable, Hashable {
        package var name: String
        /// 0 takes the instance to the FAULT state, others change its priority.
        package var weight: Int
        /// How long a script takes to fail; nil for other checks.
        package var seconds: Int?
    }

    package var instances: [Instance] = []
    /// The first construct that Rollbook does not parse, and that may hide whole instances; nil for none.
    package var unread: String?

    /// Why an instance may be there that is not among `instances`; nil where all is understood.
    var doubt: String? { unread.map { "its configuration uses \($0), which Rollbook does not read" } }

    /// The instance that brings an address up.
    package func instance(of vip: String) -> Instance? {
        instances.first { $0.addresses.contains { IPAddress.areSame($0, vip) } }
    }

    /// Reads the lines of a configuration and ignores what it does not know; `keepalived -t` checks the syntax.
    package init(_ lines: [String]) {
        var root = Block(words: [])
        var values: [String: String] = [:]
        var tokens: [Token] = []
        for line in lines {
            let code = line.prefix { $0 != "#" && $0 != "!" }.drop(while: \.isWhitespace)
            unread = unread ?? Self.unread(in: code)
            // An include that is still here has matched no file.
            if code.hasPrefix("include") { continue }
            if code.hasPrefix("$"), let equals = code.firstIndex(of: "=") {
                let name = code[..<equals].dropFirst().filter { !$0.isWhitespace }
                values[name] = String(code[equals...].dropFirst()).words.joined(separator: " ")
                continue
            }
            tokens += Self.tokens(code, values) + [.endOfLine]
        }
        var reader = tokens[...]
        root.read(&reader)
        let checks = root.blocks.reduce(into: [String: Track]()) { checks, block in
            guard ["vrrp_script", "vrrp_track_process", "vrrp_track_file"].contains(block.kind) else { return }
            let seconds = ["interval", "fall"].map { Int(UInt16(clamping: block.number($0) ?? 1)) }.reduce(1, *)
            checks[block.name] = Track(
                name: block.name,
                weight: block.number("weight") ?? (block.kind == "vrrp_track_file" ? 1 : 0),
                seconds: block.kind == "vrrp_script" ? seconds : nil
            )
        }
        instances = root.blocks.filter { $0.kind == "vrrp_instance" }.map { Self.instance($0, checks) }
        if instances.contains(where: { $0.addresses.contains { $0.contains("$") } }) {
            unread = unread ?? "a parameter without a definition in an address"
        }
        for group in root.blocks where group.kind == "vrrp_sync_group" {
            let members = group.blocks.first { $0.kind == "group" }?.lines.flatMap { $0 } ?? []
            let tracks = Self.tracks(group, checks)
            for index in instances.indices where members.contains(instances[index].name) {
                instances[index].tracks += tracks
            }
        }
    }

    private static func unread(in code: Substring) -> String? {
        if code.hasPrefix("~SEQ") || code.hasPrefix("~LST") { return String(code.prefix(4)) }
        if code.hasPrefix("$"), code.last(where: { !$0.isWhitespace }) == "\\" {
            return "a definition of several lines"
        }
        if code.hasPrefix("include"), code.contains(where: "${".contains) {
            return "an include with braces or a parameter"
        }
        return nil
    }

    private static func instance(_ block: Block, _ checks: [String: Track]) -> Instance {
        var instance = Instance(name: block.name)
        instance.state = block.value("state") ?? instance.state
        instance.routerID = block.number("virtual_router_id")
        instance.priority = block.number("priority") ?? instance.priority
        instance.advertInterval = block.value("advert_int") ?? instance.advertInterval
        instance.isNoPreempt = block.lines.contains(["nopreempt"])
        for child in block.blocks {
            switch child.kind {
            case "virtual_ipaddress", "virtual_ipaddress_excluded":
                instance.addresses += child.lines.compactMap { $0.first.map { String($0.prefix { $0 != "/" }) } }
            case "authentication":
                instance.authType = child.value("auth_type")
                // A fact has only the digest. Of a password, keepalived takes eight characters.
                instance.authDigest =
                    child.value("auth_digest") ?? child.value("auth_pass").map { String($0.prefix(8)) }
            case "unicast_peer": instance.unicastPeers += child.lines.compactMap(\.first)
            default: break
            }
        }
        instance.tracks = tracks(block, checks)
        return instance
    }

    private static func tracks(_ block: Block, _ checks: [String: Track]) -> [Track] {
        let kinds = ["track_script", "track_process", "track_file"]
        return block.blocks.filter { kinds.contains($0.kind) }.flatMap { tracking in
            tracking.lines.compactMap { words -> Track? in
                guard let name = words.first else { return nil }
                let own = words.firstIndex(of: "weight").flatMap { words.count > $0 + 1 ? Int(words[$0 + 1]) : nil }
                return Track(name: name, weight: own ?? checks[name]?.weight ?? 0, seconds: checks[name]?.seconds)
            }
        }
    }

    private enum Token { case word(String), opens, closes, endOfLine }

    /// A line with its parameters replaced, and those in their values; a `$` stays for each that is not known.
    private static func filled(_ line: Substring, _ values: [String: String]) -> Substring {
        var line = line
        // Both limits stop definitions that refer to themselves.
        for _ in 0..<8 where line.contains("$") && line.utf8.count < 4096 {
            line = line.replacing(/\$\{(\w+)\}|\$(\w+)/) { values[String($0.1 ?? $0.2 ?? "")] ?? "$?" }
        }
        return line
    }

    private static func tokens(_ line: Substring, _ values: [String: String]) -> [Token] {
        var isQuoted = false
        let spaced = filled(line, values).reduce(into: "") { text, character in
            if character == "\"" { isQuoted.toggle() }
            switch character {
            case "{", "}": if !isQuoted { text += " \(character) " }
            default: text.append(character)
            }
        }
        return spaced.split(whereSeparator: \.isWhitespace).map { word in
            switch word {
            case "{": .opens
            case "}": .closes
            default: .word(word.filter { $0 != "\"" })
            }
        }
    }

    /// A keyword with a body in braces; the opening brace may stand on the next line.
    private struct Block {
        let words: [String]
        var lines: [[String]] = []
        var blocks: [Block] = []

        init(words: [String]) { self.words = words }

        var kind: String { words.first ?? "" }
        var name: String { words.count > 1 ? words[1] : "" }

        func value(_ key: String) -> String? { lines.last { $0.first == key && $0.count > 1 }?[1] }
        func number(_ key: String) -> Int? { value(key).flatMap { Int($0) } }

        mutating func read(_ tokens: inout ArraySlice<Token>, depth: Int = 0) {
            var line: [String] = []
            func isOpening(_ rest: ArraySlice<Token>) -> Bool {
                for token in rest {
                    switch token {
                    case .endOfLine: continue
                    case .opens: return true
                    default: return false
                    }
                }
                return false
            }
            while let token = tokens.popFirst() {
                switch token {
                case .word(let word): line.append(word)
                // No real configuration is this deep, and the stack would overflow.
                case .opens where depth > 32: continue
                case .opens:
                    var child = Block(words: line)
                    line = []
                    child.read(&tokens, depth: depth + 1)
                    blocks.append(child)
                case .closes:
                    if !line.isEmpty { lines.append(line) }
                    return
                case .endOfLine:
                    guard !line.isEmpty, !isOpening(tokens) else { continue }
                    lines.append(line)
                    line = []
                }
            }
        }
    }
}
