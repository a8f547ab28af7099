import FoundationEssentials

/// Removes secrets from text, and counts them.
///
/// A secret that was found once is also removed everywhere else, in all encodings that logs use. A password is recognizable in a manifest,
/// but may appear in a log without its name.
struct Redactor {
    static let mark = Array("[redacted]".utf8)

    private(set) var count = 0
    /// Words that are not treated as secrets elsewhere, such as host names.
    private let harmless: Set<String>
    private var learned: Set<[UInt8]> = []
    /// The learned forms by their first two bytes.
    private var forms = [[[UInt8]]](repeating: [], count: 1 << 16)
    /// How many more lines may belong to a private key whose first line was seen.
    private var linesOfKey = 0
    /// Whether the current file belongs to a component whose flags are known.
    var knowsFlags = false

    /// Each learned secret costs time for every byte of the bundle, and a log can have a new token on every line.
    private static let mostLearnedFromLogs = 2000
    private static let keyMark = Array("PRIVATE KEY-----".utf8)
    private static let keyStart = Array("-----BEGIN".utf8)
    private static let keyEnd = Array("-----END".utf8)

    init(harmless: [String]) { self.harmless = Set(harmless) }

    /// The first pass: removes secrets that are recognizable by their name or shape.
    mutating func redacted(_ line: [UInt8]) -> [UInt8] { redactedAndOpen(line).text }

    /// Like `redacted`, and also reports whether the line ends inside a dumped object.
    mutating func redactedAndOpen(_ line: [UInt8]) -> (text: [UInt8], endsInDump: Bool) {
        let scanner = SecretScanner(line)
        for place in scanner.found where learned.count < Self.mostLearnedFromLogs {
            learn(Array(line[place]), isCertain: false)
        }
        let text = replacing(scanner.found + scanner.dumps + placeOfKey(in: line), in: line)
        return (text, scanner.dumps.last?.upperBound == line.count)
    }

    mutating func redacted(_ text: String) -> String { redacted(Array(text.utf8)).text }

    /// The mark, in place of a value that is not on a list of harmless ones.
    ///
    /// `isCertain` means that the value's name marks it as a secret.
    mutating func withheld(_ value: String, isCertain: Bool = false) -> String {
        count += 1
        learn(Array(value.utf8), isCertain: isCertain)
        for word in value.utf8.split(whereSeparator: " \t\n\"':=".utf8.contains) {
            learn(Array(word), isCertain: false)
        }
        let line = Array(value.utf8)
        for place in SecretScanner(line).found { learn(Array(line[place]), isCertain: true) }
        return Self.mark.text
    }

    /// The second pass, after the whole bundle has been through the first: removes the learned secrets.
    mutating func withoutLearned(_ line: [UInt8]) -> [UInt8] {
        var places: [Range<Int>] = []
        var index = 0
        let last = line.count - 1
        while index < last {
            let key = Int(line[index]) << 8 | Int(line[index + 1])
            if !forms[key].isEmpty {
                for form in forms[key] where line.has(form, at: index) { places.append(index..<index + form.count) }
            }
            index += 1
        }
        return replacing(places, in: line)
    }

    /// Both passes, for text that is made after all else was read.
    mutating func cleaned(_ text: String) -> String { withoutLearned(redacted(Array(text.utf8))).text }

    /// A key's lines may each have a log prefix, or be joined into one line with escapes between them.
    private mutating func placeOfKey(in line: [UInt8]) -> [Range<Int>] {
        if let mark = line.place(of: Self.keyMark) {
            let start = mark + Self.keyMark.count
            let end = line.place(of: Self.keyEnd)
            linesOfKey = end == nil ? 120 : 0
            let hasStart = line.place(of: Self.keyStart) != nil
            return hasStart && start < end ?? line.count ? [start..<(end ?? line.count)] : []
        }
        guard linesOfKey > 0 else { return [] }
        linesOfKey -= 1
        let start = line.lastIndex(of: 0x20).map { $0 + 1 } ?? 0
        return start < line.count && line.end(from: start, while: .ofBase64) >= line.count - 1
            ? [start..<line.count] : []
    }

    mutating func replacing(_ places: [Range<Int>], in line: [UInt8]) -> [UInt8] {
        guard !places.isEmpty else { return line }
        var result: [UInt8] = []
        var done = 0
        for place in places.sorted(by: { $0.lowerBound < $1.lowerBound }) where !place.isEmpty {
            if place.lowerBound > done || result.isEmpty {
                result += line[done..<place.lowerBound] + Self.mark
                count += 1
            }
            done = max(done, place.upperBound)
        }
        return result + line[done...]
    }

    /// A common word, a path or an address is not looked for elsewhere: that would leave little of the logs.
    private mutating func learn(_ whole: [UInt8], isCertain: Bool) {
        for value in [whole, Array(whole.trimmingPunctuation)] where (6...4096).contains(value.count) {
            let text = value.text
            let isPlace =
                text.hasPrefix("/") || text.hasPrefix("http") && !text.contains("@") || text.hasPrefix("kube-")
            let isTelling =
                SecretSigns.isUnusual(value) && value.count >= (isCertain ? 6 : 8) || isCertain && value.count >= 12
            // A name in DNS, or the version of an API.
            let isName =
                !isCertain && text.contains(".")
                && text.allSatisfy { $0.isLowercase || $0.isNumber || ".-/=,:".contains($0) }
            guard isTelling, !isPlace, !isName, !text.hasPrefix("eyJ"), !harmless.contains(text),
                value.place(of: Self.mark) == nil
            else { continue }
            guard learned.insert(value).inserted else { continue }
            for form in Set(Self.encodings(of: value)) { forms[Int(form[0]) << 8 | Int(form[1])].append(form) }
        }
    }

    /// As it is, in hexadecimal, in a URL, in JSON, and in base64 at each of the three places where it may begin in a group.
    static func encodings(of value: [UInt8]) -> [[UInt8]] {
        func hex(_ byte: UInt8) -> String { String(String(Int(byte) + 256, radix: 16).dropFirst()) }
        let digits = value.map(hex).joined()
        let inURL = value.map { ByteSet.ofWords.contains($0) || $0 == 0x7E ? [$0].text : "%" + hex($0).uppercased() }
            .joined()
        let escaped = value.text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
        let asGoDoes = escaped.replacing("&", with: "\\u0026").replacing("<", with: "\\u003c").replacing(
            ">",
            with: "\\u003e"
        )
        let base64 = (0..<3).flatMap { shift -> [String] in
            let whole = Data([UInt8](repeating: 0, count: shift) + value).base64EncodedString()
            // The characters that depend on the value alone.
            let own = String(whole.prefix((shift + value.count) * 8 / 6).dropFirst((shift * 8 + 5) / 6))
            return [own, own.replacing("+", with: "-").replacing("/", with: "_")]
        }
        let texts = [digits, digits.uppercased(), inURL, inURL.replacing("%20", with: "+"), escaped, asGoDoes] + base64
        return [value] + texts.map { Array($0.utf8) }
    }
}
