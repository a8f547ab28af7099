import ClusterModel

/// One file of a bundle, as `bundle-items.sh` sent it.
struct BundleItem: Sendable {
    enum Kind: String, Sendable {
        /// The output of commands that show a host's state.
        case state
        /// A manifest, or the kubelet's configuration.
        case document
        case flags, haproxy, keepalived, nginx
        /// Logs, whose lines begin with their time.
        case journal, container, events

        var isLog: Bool { self == .journal || self == .container || self == .events }
    }

    let kind: Kind
    /// The path below the host's folder, which contains only safe characters, whatever the host sent.
    var name: String
    var lines: [[UInt8]]
    /// Whether some of the requested older lines are missing.
    var isCut: Bool

    /// The number of a container's last lines that are kept, however old they are.
    private static let minimumLines = 20

    /// Returns the items that arrived complete, and whether all items arrived.
    static func all(in output: [UInt8]) -> (items: [BundleItem], isComplete: Bool) {
        var items: [BundleItem] = []
        var names: Set<String> = []
        let parts = output.pieces(separator: 0o36).dropFirst()
        // Drop the last part: it is either the end marker, or it may stop in the middle of a secret.
        for part in parts.dropLast() {
            guard var item = BundleItem(part.pieces(separator: 0x0A)) else { continue }
            while !names.insert(item.name).inserted { item.name += "+" }
            items.append(item)
        }
        return (items, parts.last == Array("end whole end\n".utf8))
    }

    private init?(_ all: [[UInt8]]) {
        let head = String(decoding: all.first ?? [], as: UTF8.self).split(separator: " ", maxSplits: 2)
        guard head.count == 3, let kind = Kind(rawValue: String(head[0])) else { return nil }
        self.kind = kind
        isCut = head[1] == "cut"
        name = head[2].split(separator: "/").prefix(2).map { part in
            let safe = part.prefix(100).map {
                $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) ? $0 : "_"
            }
            return (part.first == "." ? "_" : "") + String(safe)
        }.joined(separator: "/")
        // A truncated first line may contain a secret without the name that identifies it.
        lines = all.dropFirst(isCut ? 2 : 1).filter { !$0.isEmpty || !kind.isLog }
        if name.isEmpty { return nil }
    }

    static func hasMoment(_ line: [UInt8]) -> Bool {
        line.count > 20 && line[4] == UInt8(ascii: "-") && line[10] == UInt8(ascii: "T")
    }

    /// The time at the beginning of a log's line, by its host's clock.
    static func moment(of line: [UInt8]) -> UTCMoment? {
        guard hasMoment(line) else { return nil }
        return UTCMoment(rfc3339: String(decoding: line.prefix(40).prefix { $0 != 0x20 }, as: UTF8.self))
    }

    /// Drops the lines before `start`; if such lines exist, none of the requested lines is missing.
    mutating func dropLines(before start: UTCMoment) {
        func isOlder(_ index: Int) -> Bool {
            lines[index...].lazy.prefix(50).compactMap(Self.moment).first.map { $0 < start } ?? false
        }
        guard kind.isLog, !lines.isEmpty, isOlder(0) else { return }
        isCut = false
        var (old, new) = (0, lines.count)
        while new - old > 1 {
            let middle = (old + new) / 2
            if isOlder(middle) { old = middle } else { new = middle }
        }
        lines.removeFirst(kind == .container ? max(0, min(new, lines.count - Self.minimumLines)) : new)
    }
}
