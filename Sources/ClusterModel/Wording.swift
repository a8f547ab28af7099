/// `4.2 MiB`: three significant figures, for people.
package func byteCount(_ bytes: Int64) -> String {
    var value = bytes * 10
    for unit in ["B", "KiB", "MiB", "GiB"] {
        if value < 10240 || unit == "GiB" {
            return unit == "B" || value >= 1000 ? "\(value / 10) \(unit)" : "\(value / 10).\(value % 10) \(unit)"
        }
        value /= 1024
    }
    return "\(bytes) B"
}

extension String {
    /// A finding with the command that helps, on one line.
    package func followed(by next: String?) -> String { next.map { "\(self). Next: \($0)" } ?? self }
}

extension [String] {
    /// `a, b and 3 more`.
    package func shortened(to limit: Int) -> String {
        prefix(limit).joined(separator: ", ") + (count > limit ? " and \(count - limit) more" : "")
    }
}
