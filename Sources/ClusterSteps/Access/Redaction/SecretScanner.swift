/// Finds the places of secrets in one line of any text.
struct SecretScanner {
    private let line: [UInt8]
    private(set) var found: [Range<Int>] = []
    /// Whole objects that were dumped into the log; any part of them may be secret, although most is not.
    private(set) var dumps: [Range<Int>] = []

    private static let blanks = ByteSet(" \t")
    private static let beforeCommand = ByteSet(" (")
    private static let quoting = ByteSet("\"'\\")
    private static let bare = ByteSet(allBut: " \t\r\"'")
    private static let ofAuthority = ByteSet(allBut: " \t\"'")
    private static let schemes = ["Bearer ", "bearer ", "Basic ", "basic "].map { Array($0.utf8) }
    /// Words that are followed by a secret with nothing but a blank between.
    private static let spoken = ByteSet("pPtTsSaAbBi-")

    init(_ line: [UInt8]) {
        self.line = line
        var index = 0
        while index < line.count {
            let end = line.end(from: index, while: .ofWords)
            if end > index { look(at: index..<end) }
            index = max(end + 1, found.last?.upperBound ?? 0, dumps.last?.upperBound ?? 0)
        }
        findKeys()
    }

    private mutating func look(at word: Range<Int>) {
        if word.count >= 20, SecretSigns.isToken(Array(line[word].trimmingDot)) { return found.append(word) }
        if let dump = dump(after: word) ?? command(after: word) { return dumps.append(dump) }
        let after = line.end(from: word.upperBound, while: Self.quoting)
        guard after < line.count, word.count >= 2 else { return }
        if line.has([0x3A, 0x2F, 0x2F], at: after) { return findUser(from: after + 3) }
        let sign = line.end(from: after, while: Self.blanks)
        guard sign < line.count else { return }
        if line[sign] == UInt8(ascii: "=") || line[after] == UInt8(ascii: ":") {
            let name = Array(line[word]).text
            guard SecretSigns.isSecretName(name) else { return }
            findValue(from: sign + 1, isCertain: true, hasScheme: name.lowercased().hasSuffix("authorization"))
        } else if sign > after || line[after] == UInt8(ascii: ","), Self.spoken.contains(line[word.lowerBound]) {
            findSpoken(after: Array(line[word]), from: line[sign] == UInt8(ascii: ",") ? sign + 1 : sign)
        }
    }

    /// The kubelet logs the arguments and environment of a container that does not start, and all of a manifest that it cannot read.
    private func dump(after word: Range<Int>) -> Range<Int>? {
        guard word.lowerBound > 0, word.upperBound + 2 < line.count else { return nil }
        let (before, from) = (line[word.lowerBound - 1], word.upperBound)
        func rest(from start: Int, until end: String) -> Range<Int> {
            start..<(line.place(of: Array(end.utf8), from: start) ?? line.count)
        }
        func isWord(_ text: String) -> Bool {
            word.count == text.utf8.count && line.has(Array(text.utf8), at: word.lowerBound)
        }
        switch before {
        case UInt8(ascii: "&") where isWord("Container"): return rest(from: from, until: " start failed")
        case UInt8(ascii: ",") where isWord("Value") && line[from] == UInt8(ascii: ":"):
            return rest(from: from + 1, until: ",ValueFrom:")
        case UInt8(ascii: " ")
        where word.count == 7 && line[from + 1] == UInt8(ascii: "i")
            && line.has(Array("missing in '".utf8), at: word.lowerBound):
            return from + 4..<line.count
        case UInt8(ascii: "\"") where ["data", "stringData", "env", "args"].contains(where: isWord):
            let colon = line.end(from: from, while: Self.quoting)
            return line.has([0x3A, 0x7B], at: colon) || line.has([0x3A, 0x5B], at: colon) ? colon + 1..<line.count : nil
        default: return nil
        }
    }

    /// The kubelet and the runtimes quote the whole command of a probe or a hook that fails, and `-pSECRET` has no name.
    private func command(after word: Range<Int>) -> Range<Int>? {
        guard [3, 4, 7, 11].contains(word.count), case let name = Array(line[word]).text.lowercased(),
            ["cmd", "command", "execcommand", "hook"].contains(name)
        else { return nil }
        let sign = line.end(from: word.upperBound, while: Self.quoting)
        guard sign < line.count, "=: ".utf8.contains(line[sign]) else { return nil }
        let start = line.end(from: sign + 1, while: Self.beforeCommand)
        guard start < line.count else { return nil }
        if line[start] == UInt8(ascii: "[") { return start..<line.count }
        // `command "…" timed out`, `command timed out: "…" timed out after 1s`, `command '…' exited with 1`.
        let opening = Array("timed out: ".utf8)
        let from = line.has(opening, at: start) ? start + opening.count : start
        guard name == "command", line[sign] == 0x20, from < line.count, Self.quoting.contains(line[from]) else {
            return nil
        }
        let ends = [" timed out", " exited with"].compactMap {
            line[from...].ranges(of: Array($0.utf8)).last?.lowerBound
        }
        return from..<(ends.max() ?? line.count)
    }

    /// `--password x`, `"--password", "x"`, `Bearer x`, `the password is x`.
    private mutating func findSpoken(after word: [UInt8], from start: Int) {
        guard word.count >= 4 else { return }
        let name = word.text
        guard SecretSigns.isSecretName(name) || name == "Bearer" || name == "bearer" || name == "Basic" else { return }
        // Kubernetes says `secret "NAME" not found`.
        if name == "secrets" || name == "secret" && start < line.count && Self.quoting.contains(line[start]) { return }
        let isFlag = word[0] == UInt8(ascii: "-")
        guard !isFlag || start >= line.count || line[start] != UInt8(ascii: "-") else { return }
        findValue(from: line.has(Array("is ".utf8), at: start) ? start + 3 : start, isCertain: isFlag)
    }

    /// Without `isCertain`, the next word may be an ordinary part of the sentence.
    private mutating func findValue(from sign: Int, isCertain: Bool, hasScheme: Bool = false) {
        var start = line.end(from: sign, while: Self.blanks)
        // Go prints a header's values in brackets.
        if start < line.count, line[start] == UInt8(ascii: "[") { start += 1 }
        let opened = line.end(from: start, while: Self.quoting)
        let quote = Array(line[start..<opened])
        let behindWord = line.end(from: opened, while: .ofLetters)
        let isScheme = hasScheme && behindWord > opened && line.has([0x20], at: behindWord)
        start = isScheme ? behindWord + 1 : opened + (Self.schemes.first { line.has($0, at: opened) }?.count ?? 0)
        let end = quote.isEmpty ? line.end(from: start, while: Self.bare) : closing(quote, from: start)
        let value = Array(line[start..<end])
        guard !SecretSigns.isPlain(Array(value.trimmingPunctuation)), value != Redactor.mark else { return }
        guard isCertain || value.count >= 6 && SecretSigns.isUnusual(Array(value.trimmingPunctuation)) else { return }
        found.append(start..<end)
    }

    /// Where the quote comes again without a further backslash before it; the line's end if it does not.
    private func closing(_ quote: [UInt8], from start: Int) -> Int {
        // Two quotes in a row are an empty text.
        if quote.count > 1, quote.count.isMultiple(of: 2), quote[..<(quote.count / 2)] == quote[(quote.count / 2)...] {
            return start
        }
        var from = start
        while let place = line.place(of: quote, from: from) {
            if line[place - 1] != UInt8(ascii: "\\") { return place }
            from = place + 1
        }
        return line.count
    }

    /// `user:password@` of a URL; a password may contain any character, so the last `@` counts.
    private mutating func findUser(from start: Int) {
        let rest = line[start...].prefix(512).prefix(while: Self.ofAuthority.contains)
        guard let at = rest.lastIndex(of: UInt8(ascii: "@")) else { return }
        let colon = rest[..<at].firstIndex(of: UInt8(ascii: ":"))
        // A path with an `@`, such as an image with its digest.
        if rest[..<(colon ?? at)].contains(UInt8(ascii: "/")) { return }
        found.append((colon.map { $0 + 1 } ?? start)..<at)
    }

    /// Keys in base64, which need no name before them.
    private mutating func findKeys() {
        var index = 0
        while index + 32 <= line.count {
            let end = line.end(from: index, while: .ofBase64)
            if end - index >= 32, SecretSigns.isRandom(line[index..<end]) { found.append(index..<end) }
            index = end + 1
        }
    }
}

extension Collection<UInt8> where Self: BidirectionalCollection {
    fileprivate var trimmingDot: SubSequence { last == UInt8(ascii: ".") ? dropLast() : self[...] }

    /// Without trailing punctuation and closing brackets.
    var trimmingPunctuation: SubSequence {
        var rest = self[...]
        while let last = rest.last, ",;.:)]}\\".utf8.contains(last) { rest = rest.dropLast() }
        return rest
    }
}
