/// A switch of the kernel, with all names that it has below `/proc/sys`; the first is the common one.
struct KernelSwitch: Sendable, Hashable {
    let names: [String]
    var name: String { names[0] }

    static let bridge4 = KernelSwitch(names: ["net.bridge.bridge-nf-call-iptables"])
    static let bridge6 = KernelSwitch(names: ["net.bridge.bridge-nf-call-ip6tables"])
    static let forwarding4 = KernelSwitch(names: ["net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding"])
    static let forwarding6 = KernelSwitch(names: ["net.ipv6.conf.all.forwarding"])
}

/// What systemd-sysctl makes of the lines of all files, in the order in which it reads them.
///
/// It keeps one entry for each name: a later line with another value takes the place at the end, one with the same value changes
/// nothing. So `ip_forward = 1` written once more does not help against `conf.all.forwarding = 0` in between, which is the same switch. A
/// pattern sets only what no line sets by its name. What ufw and systemd-networkd apply when they start comes later than all. Source: sysctl.d(5).
struct BootSettings {
    /// Sorts after the names that distributions and operators use.
    static let ownName = "zz-rollbook.conf"
    static let ownFile = "/etc/sysctl.d/zz-rollbook.conf"

    /// A line of a file that sets something, or (without a value) keeps patterns from setting it.
    struct Line: Codable, Sendable, Hashable {
        let file: String
        /// With dots between its parts; it may be a pattern.
        let key: String
        let value: String?

        /// `net/ipv4/ip_forward=1`, `-net.ipv4.ip_forward = 1`, `-net.ipv4.conf.all.rp_filter`; nil for comments and nonsense.
        init?(_ line: Substring, in file: String) {
            var text = line.drop(while: \.isWhitespace)
            guard let first = text.first, first != "#", first != ";" else { return nil }
            if first == "-" { text = text.dropFirst() }
            let equals = text.firstIndex(of: "=")
            guard first == "-" || equals != nil else { return nil }
            let written = text[..<(equals ?? text.endIndex)].filter { !$0.isWhitespace }
            // The first separator decides which of the two forms a name has.
            let isSlashed = written.first { $0 == "/" || $0 == "." } == "/"
            key = isSlashed ? String(written.map { $0 == "/" ? "." : $0 == "." ? "/" : $0 }) : written
            value = equals.map { text[text.index(after: $0)...].filter { !$0.isWhitespace } }
            self.file = file
        }

        init(_ key: String, _ value: String, in file: String) { (self.key, self.value, self.file) = (key, value, file) }

        var isPattern: Bool { key.contains { $0 == "*" || $0 == "?" } }
        /// ufw and systemd-networkd have settings of their own, and apply them when they start.
        var isAppliedLater: Bool { file.hasPrefix("/etc/ufw/") || file.contains("/networkd.conf") }

        /// Whether it is about a setting; a `*` stays within one part of the name.
        func matches(_ name: String) -> Bool {
            guard isPattern else { return key == name }
            let parts = name.split(separator: ".")
            let patterns = key.split(separator: ".")
            return parts.count == patterns.count && zip(patterns, parts).allSatisfy { Self.fits($1, $0) }
        }

        private static func fits(_ text: Substring, _ pattern: Substring) -> Bool {
            guard let first = pattern.first else { return text.isEmpty }
            if first == "*" {
                return fits(text, pattern.dropFirst()) || !text.isEmpty && fits(text.dropFirst(), pattern)
            }
            return !text.isEmpty && (first == "?" || first == text.first) && fits(text.dropFirst(), pattern.dropFirst())
        }
    }

    private let lines: [Line]

    init(_ lines: [Line]) { self.lines = lines }

    /// The same with Rollbook's own file, which sets these to 1, at its place.
    func adding(_ keys: [String]) -> BootSettings {
        let others = lines.filter { $0.file != Self.ownFile }
        let place = others.firstIndex { $0.isAppliedLater || ($0.file.split(separator: "/").last ?? "") > Self.ownName }
        var all = others
        all.insert(contentsOf: keys.map { Line($0, "1", in: Self.ownFile) }, at: place ?? others.count)
        return BootSettings(all)
    }

    /// The line that gives a switch its final value, under whichever of its names.
    func last(of one: KernelSwitch) -> Line? {
        if let late = lines.last(where: { $0.isAppliedLater && one.names.contains($0.key) }) { return late }
        var entries: [Line] = []
        for line in lines where !line.isAppliedLater {
            if let index = entries.firstIndex(where: { $0.key == line.key }) {
                if entries[index].value == line.value { continue }
                entries.remove(at: index)
            }
            entries.append(line)
        }
        let named = Set(entries.lazy.filter { !$0.isPattern }.map(\.key))
        return entries.last { entry in
            entry.value != nil
                && one.names.contains { entry.key == $0 || entry.isPattern && !named.contains($0) && entry.matches($0) }
        }
    }
}
