/// The value of a variable, as Ansible holds it.
package enum AnsibleValue: Sendable, Hashable {
    case text(String)
    case integer(Int64)
    case number(Double)
    case boolean(Bool)
    case nothing
    case list([AnsibleValue])
    /// In the order of the file; no key is there twice.
    case mapping([AnsibleEntry])
    /// Locked by ansible-vault.
    case encrypted

    /// A single value as an operator would write it; nil for lists, mappings, nothing, and what is encrypted.
    package var single: String? {
        switch self {
        case .text(let text): text
        case .integer(let number): String(number)
        case .number(let number): String(number)
        case .boolean(let isTrue): isTrue ? "true" : "false"
        case .nothing, .list, .mapping, .encrypted: nil
        }
    }

    var entries: [AnsibleEntry]? {
        switch self {
        case .mapping(let entries): entries
        case .nothing: []
        default: nil
        }
    }

    subscript(key: String) -> AnsibleValue? { entries?.first { $0.key == key }?.value }
}

/// One `key: value` of a mapping.
package struct AnsibleEntry: Sendable, Hashable {
    package let key: String
    package var value: AnsibleValue

    package init(key: String, value: AnsibleValue) {
        self.key = key
        self.value = value
    }
}

extension AnsibleValue {
    /// What PyYAML makes of a scalar without quotes.
    ///
    /// Source: the implicit resolvers of PyYAML's resolver.py (YAML 1.1): `yes` is true, `010` is eight, `1:30` is ninety.
    static func plain(_ text: String) -> AnsibleValue {
        switch text {
        case "", "~", "null", "Null", "NULL": return .nothing
        case "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON": return .boolean(true)
        case "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF": return .boolean(false)
        default: break
        }
        guard let first = text.utf8.first, first < 0x3A else { return .text(text) }
        return number(text) ?? .text(text)
    }

    private static func number(_ text: String) -> AnsibleValue? {
        let isNegative = text.hasPrefix("-")
        let isSigned = isNegative || text.hasPrefix("+")
        let body = text.dropFirst(isSigned ? 1 : 0)
        func integer(_ digits: some StringProtocol, _ radix: Int) -> AnsibleValue? {
            let plain = digits.filter { $0 != "_" }
            return Int64((isNegative ? "-" : "") + plain, radix: radix).map(AnsibleValue.integer)
        }
        func isMade(_ text: some StringProtocol, of digits: String) -> Bool {
            !text.isEmpty && text.utf8.allSatisfy { digits.utf8.contains($0) || $0 == UInt8(ascii: "_") }
        }
        let digits = "0123456789"
        guard let first = body.utf8.first, digits.utf8.contains(first) || first == UInt8(ascii: ".") else { return nil }
        if body.hasPrefix("0b"), isMade(body.dropFirst(2), of: "01") { return integer(body.dropFirst(2), 2) }
        if body.hasPrefix("0x"), isMade(body.dropFirst(2), of: "0123456789abcdefABCDEF") {
            return integer(body.dropFirst(2), 16)
        }
        if isMade(body, of: digits) {
            guard body.hasPrefix("0"), body != "0" else { return integer(body, 10) }
            return isMade(body, of: "01234567") ? integer(body, 8) : nil
        }
        if body.contains(":") { return baseSixty(body, isNegative) }
        guard isFraction(body, isSigned: isSigned) else { return nil }
        return Double(text.filter { $0 != "_" }).map(AnsibleValue.number)
    }

    /// `1.5`, `1.`, `.5`, `1.5e+3`: an exponent needs its sign.
    private static func isFraction(_ body: Substring, isSigned: Bool) -> Bool {
        func isDigits(_ text: Substring, _ more: String = "_") -> Bool {
            text.utf8.allSatisfy { (0x30...0x39).contains($0) || more.utf8.contains($0) }
        }
        guard let point = body.firstIndex(of: ".") else { return false }
        let rest = body[body.index(after: point)...]
        let fraction = rest.prefix { $0 != "e" && $0 != "E" }
        let exponent = rest[fraction.endIndex...].dropFirst()
        guard isDigits(body[..<point]), isDigits(fraction), fraction.endIndex == rest.endIndex || !exponent.isEmpty
        else { return false }
        // Without a digit before it, there is one behind the point, and no sign.
        if point == body.startIndex { guard !isSigned, fraction.first?.isNumber == true else { return false } }
        guard let sign = exponent.first else { return true }
        return (sign == "+" || sign == "-") && exponent.count > 1 && isDigits(exponent.dropFirst(), "")
    }

    private static func baseSixty(_ body: Substring, _ isNegative: Bool) -> AnsibleValue? {
        let parts = body.split(separator: ":", omittingEmptySubsequences: false)
        guard let first = parts.first, !first.hasPrefix("0") else { return nil }
        var sum: Int64 = 0
        for (index, part) in parts.enumerated() {
            let digits = part.filter { $0 != "_" || index > 0 }
            guard digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let value = Int64(digits),
                index == 0 || part.count <= 2 && value < 60, sum < Int64(1) << 50
            else { return nil }
            sum = sum * 60 + value
        }
        return .integer(isNegative ? -sum : sum)
    }
}
