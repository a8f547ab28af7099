extension ParameterType {
    /// Whether a text from the command line can be a value of this type.
    package func accepts(_ text: String) -> Bool {
        switch self {
        case .string, .strings, .script: true
        case .integer: Int64(text).map { String($0) == text } ?? false
        case .boolean: text == "true" || text == "false"
        case .duration: parseDuration(text) != nil
        case .kubernetesVersion:
            canonical(text).split(separator: ".", omittingEmptySubsequences: false).count == 3
                && canonical(text).split(separator: ".", omittingEmptySubsequences: false).allSatisfy(isCanonicalNumber)
        case .choice(let words): words.contains(text)
        }
    }

    /// The text as steps get it: versions without the `v` that Kubernetes itself writes.
    func canonical(_ text: String) -> String {
        self == .kubernetesVersion && text.hasPrefix("v") ? String(text.dropFirst()) : text
    }
}

/// A whole number of at most nine digits without sign or leading zero.
private func isCanonicalNumber(_ text: Substring) -> Bool {
    (1...9).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
        && (text == "0" || !text.hasPrefix("0"))
}

/// Reads `90s`, `10m`, `2h` or `1d`: a whole number of at most nine digits without leading zeros, and one unit.
package func parseDuration(_ text: String) -> Duration? {
    guard let unit = text.last, isCanonicalNumber(text.dropLast()), let count = Int64(text.dropLast()) else {
        return nil
    }
    switch unit {
    case "s": return .seconds(count)
    case "m": return .seconds(count * 60)
    case "h": return .seconds(count * 3600)
    case "d": return .seconds(count * 86400)
    default: return nil
    }
}
