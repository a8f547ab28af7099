/// Words as a POSIX shell splits them, and Python's `shlex` with it.
///
/// - Returns: nil when a quote is not closed, or nothing follows a backslash.
package func shellWords(_ text: String, comments: Bool = false) -> [String]? {
    var words: [String] = []
    var word: String?
    var quote: Unicode.Scalar?
    var isEscaped = false
    func joined(_ scalar: Unicode.Scalar) -> String { (word ?? "") + String(scalar) }
    for scalar in text.unicodeScalars {
        if isEscaped {
            // Within double quotes a backslash escapes only those and itself.
            if quote != nil, scalar != "\"", scalar != "\\" { word = joined("\\") }
            word = joined(scalar)
            isEscaped = false
        } else if scalar == "\\", quote != "'" {
            isEscaped = true
        } else if let open = quote {
            if scalar == open { quote = nil } else { word = joined(scalar) }
        } else if scalar == "'" || scalar == "\"" {
            (quote, word) = (scalar, word ?? "")
        } else if " \t\r\n".unicodeScalars.contains(scalar) {
            if let whole = word { words.append(whole) }
            word = nil
        } else if scalar == "#", comments {
            break
        } else {
            word = joined(scalar)
        }
    }
    guard quote == nil, !isEscaped else { return nil }
    return words + (word.map { [$0] } ?? [])
}
