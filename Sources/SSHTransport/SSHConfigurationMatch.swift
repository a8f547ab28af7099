/// The conditions of a `Match` line, of which all must hold (readconf.c, `match_cfg_line`).
struct SSHConfigurationMatch: Sendable, Hashable {
    enum Criterion: Sendable, Hashable {
        case all
        /// Holds when the files are read a second time; `final` asks for that.
        case final, canonical
        case host([HostPattern])
        case originalHost([HostPattern])
        case user([HostPattern])
        case localUser([HostPattern])
        case exec(String)
        /// No pattern stands for a host without a tag.
        case tagged([HostPattern])
        case sessionType([HostPattern])
        /// A condition of OpenSSH that Rollbook cannot evaluate.
        case unsupported(String)
    }

    enum Verdict: Sendable, Hashable {
        case holds, fails
        /// Every other condition holds.
        case dependsOn(String)
    }

    struct Condition: Sendable, Hashable {
        let isNegated: Bool
        let criterion: Criterion
    }

    /// Why a line is refused.
    struct Problem: Error, Sendable, Hashable {
        let text: String
    }

    let conditions: [Condition]

    /// Whether the configuration is read twice because of this line.
    var wantsSecondReading: Bool { conditions.contains { $0.criterion == .final } }

    /// Reads what follows the keyword.
    init(_ text: String) throws(Problem) {
        var conditions: [Condition] = []
        var rest = ArraySlice(text.utf8)
        while let word = Self.word(&rest) {
            let isNegated = word.hasPrefix("!")
            let name = (isNegated ? String(word.dropFirst()) : word).lowercased()
            let criterion: Criterion
            switch name {
            case "all":
                guard conditions.count <= 1, Self.word(&rest) == nil else {
                    throw Problem(text: "'all' cannot be combined with other conditions")
                }
                criterion = .all
            case "final": criterion = .final
            case "canonical": criterion = .canonical
            case "host", "originalhost", "user", "localuser", "exec", "sessiontype", "localnetwork", "version":
                guard let value = Self.word(&rest) else { throw Problem(text: "'\(name)' has no value") }
                criterion = Self.criterion(name, value)
            // These two may have an empty value.
            case "tagged", "command":
                guard !rest.isEmpty, let value = SSHConfigurationLexer.token(&rest), value.first != UInt8(ascii: "#")
                else { throw Problem(text: "'\(name)' has no value") }
                criterion = Self.criterion(name, String(decoding: value, as: UTF8.self))
            default: throw Problem(text: "'\(name)' is not a condition that is known")
            }
            conditions.append(Condition(isNegated: isNegated, criterion: criterion))
        }
        guard !conditions.isEmpty else { throw Problem(text: "a condition is expected") }
        self.conditions = conditions
    }

    private static func criterion(_ name: String, _ value: String) -> Criterion {
        // Host names are compared in lower case, on both sides.
        let isHost = name.hasSuffix("host")
        let patterns = (isHost ? value.utf8.asciiLowercased : Array(value.utf8))
            .split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).map { HostPattern(written: $0) }
        return switch name {
        case "host": .host(patterns)
        case "originalhost": .originalHost(patterns)
        case "user": .user(patterns)
        case "localuser": .localUser(patterns)
        case "tagged": .tagged(value.isEmpty ? [] : patterns)
        case "sessiontype": .sessionType(patterns)
        case "exec": .exec(value)
        default: .unsupported(name)
        }
    }

    /// The next word; nil at the end, at a comment, and at an empty word, which all end the line.
    private static func word(_ rest: inout ArraySlice<UInt8>) -> String? {
        guard !rest.isEmpty, let word = SSHConfigurationLexer.token(&rest), let first = word.first,
            first != UInt8(ascii: "#")
        else {
            rest = []
            return nil
        }
        return String(decoding: word, as: UTF8.self)
    }

    /// Whether everything holds for what is known of a host so far.
    ///
    /// Commands run only while everything before them is known to hold.
    func verdict(for entry: SSHConfigurationEntry, isSecondReading: Bool, client: SSHConfigurationClient) -> Verdict {
        func admits(_ patterns: [HostPattern], _ text: String) -> Bool {
            HostPattern.list(patterns, admits: Array(text.utf8))
        }
        var verdict = Verdict.holds
        for condition in conditions {
            let holds: Bool
            switch condition.criterion {
            case .all: holds = true
            case .final, .canonical: holds = isSecondReading
            case .host(let patterns): holds = admits(patterns, entry.hostName.asciiLowercased)
            case .originalHost(let patterns): holds = admits(patterns, entry.alias.asciiLowercased)
            case .user(let patterns): holds = admits(patterns, entry.user ?? client.user)
            case .localUser(let patterns): holds = admits(patterns, client.user)
            case .tagged(let patterns): holds = entry.tag.map { admits(patterns, $0) } ?? patterns.isEmpty
            case .sessionType(let patterns): holds = admits(patterns, "exec")
            case .unsupported(let name):
                verdict = .dependsOn(name)
                continue
            case .exec(let command):
                guard verdict == .holds else { continue }
                let expanded = try? SSHConfigurationTokens(entry, client: client).condition(command)
                holds = expanded.map(client.succeeds) ?? false
            }
            if holds == condition.isNegated { return .fails }
        }
        return verdict
    }
}

extension String {
    fileprivate var asciiLowercased: String { String(decoding: utf8.asciiLowercased, as: UTF8.self) }
}
