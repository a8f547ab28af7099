/// An inventory file as an operator would write it.
struct InventoryText {
    private(set) var text = ""

    mutating func line(_ depth: Int, _ line: String) {
        text += (line.isEmpty ? "" : String(repeating: "  ", count: depth) + line) + "\n"
    }

    mutating func entry(_ depth: Int, _ key: String, _ value: String) { line(depth, "\(key): \(Self.scalar(value))") }

    mutating func login(_ depth: Int, _ login: ImportedHost.Login) {
        guard login != ImportedHost.Login() else { return }
        line(depth, "ssh:")
        if let user = login.user { entry(depth + 1, "user", user) }
        if let port = login.port { line(depth + 1, "port: \(port)") }
        if let key = login.key { entry(depth + 1, "identityFile", key) }
        if let jump = login.jump { line(depth + 1, "jump: \(Self.list(jump))") }
    }

    mutating func host(_ host: ImportedHost, as name: String, common: ImportedHost.Login) {
        line(1, "- name: \(Self.scalar(name))")
        entry(2, "address", host.address)
        if let inner = host.clusterAddress { entry(2, "clusterAddress", inner) }
        login(2, host.login.without(common))
    }

    static func list(_ items: [String]) -> String { "[" + items.map(scalar).joined(separator: ", ") + "]" }

    /// Plain if no parser could read it as something else, else in quotes.
    static func scalar(_ text: String) -> String {
        let isPlain =
            !text.isEmpty
            && text.allSatisfy {
                $0.isASCII && ($0.isLetter || $0.isNumber || "._-/~@".contains($0))
            }
        let isWord = text.contains { $0.isLetter || $0 == "." || $0 == "/" }
        if isPlain, isWord, ScalarForms.misreading(ofPlain: text) == nil, Double(text) == nil, !text.hasPrefix("-"),
            !text.hasPrefix("@"), !["y", "n"].contains(text.lowercased())
        {
            return text
        }
        return "\"" + text.unicodeScalars.map(escaped).joined() + "\""
    }

    /// A scalar within double quotes; newlines are left out.
    ///
    /// By scalars: a quote with a combining mark after it is another Character than a quote, but ends the text.
    private static func escaped(_ scalar: Unicode.Scalar) -> String {
        switch scalar.value {
        case 0x0A...0x0D, 0x85, 0x2028, 0x2029: return ""
        case 0x22, 0x5C: return "\\" + String(scalar)
        case 0x00...0x1F, 0x7F...0x9F, 0xFEFF, 0xFFFE, 0xFFFF:
            let digits = String(scalar.value, radix: 16)
            return "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
        default: return String(scalar)
        }
    }
}
