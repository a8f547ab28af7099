extension String {
    /// This text with `***` in the place of each login in a URL: `https://***@mirror.example/`.
    ///
    /// Hosts quote such URLs in their answers and error messages. The user name is masked too, since it is often a token.
    /// `ssh://user@host` has no password, and stays.
    package var withLoginsMasked: String {
        guard utf8.contains(UInt8(ascii: "@")) else { return self }
        let pieces = Array(utf8).split(separator: Array("://".utf8), omittingEmptySubsequences: false)
        var masked = Array(pieces[0])
        for (before, piece) in zip(pieces, pieces.dropFirst()) {
            masked += "://".utf8
            let isWeb = [Array("http".utf8), Array("https".utf8)].contains { before.suffix($0.count).elementsEqual($0) }
            if let end = Self.endOfLogin(in: piece), isWeb || piece[..<end].contains(UInt8(ascii: ":")) {
                masked += Array("***".utf8) + piece[end...]
            } else {
                masked += piece
            }
        }
        return String(decoding: masked, as: UTF8.self)
    }

    /// The place of the `@` that ends the login, in the text that follows `://`.
    private static func endOfLogin(in text: ArraySlice<UInt8>) -> Int? {
        let (at, colon) = (UInt8(ascii: "@"), UInt8(ascii: ":"))
        let url = text.prefix { $0 > 0x20 && $0 != UInt8(ascii: "\"") }
        let authority = url.prefix { $0 != UInt8(ascii: "/") }
        // A colon that no port follows starts a password, which may have a slash in it.
        let afterColon = authority.drop { $0 != colon }.dropFirst()
        let hasNoPort = afterColon.contains { !(0x30...0x39).contains($0) } && authority.first != UInt8(ascii: "[")
        guard let end = authority.lastIndex(of: at) ?? (hasNoPort ? url.firstIndex(of: at) : nil) else { return nil }
        return url[end...].starts(with: "@sha256:".utf8) ? nil : end
    }
}

extension JSONValue {
    /// The same value with the logins of URLs masked in all its texts.
    package var withLoginsMasked: JSONValue {
        switch self {
        case .string(let text): .string(text.withLoginsMasked)
        case .array(let items): .array(items.map(\.withLoginsMasked))
        case .object(let members): .object(members.mapValues(\.withLoginsMasked))
        case .null, .bool, .integer, .unsigned, .fraction: self
        }
    }
}
