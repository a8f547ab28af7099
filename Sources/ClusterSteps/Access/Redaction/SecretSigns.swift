/// How a secret is recognized: by the name before it, or by its own shape.
enum SecretSigns {
    private static let names = [
        "pass", "passwd", "password", "passwords", "passphrase", "pwd", "secret", "secrets", "token", "tokens",
        "credential",
        "credentials", "auth", "authorization", "cookie", "signature", "sig", "keydata", "secretid", "dsn",
        "authstring",
    ]
    /// Go and Kubernetes use "key" for many things that are not secret, so only these names count.
    private static let keys = [
        "apikey", "accesskey", "secretkey", "privatekey", "certificatekey", "encryptionkey", "accountkey", "licensekey",
        "authkey",
    ]
    private static let plainValues: Set = ["true", "false", "null", "nil", "<nil>", "none", "yes", "no"]
    private static let prefixes = [
        "ghp_", "gho_", "ghs_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "hvs.", "AKIA", "ASIA", "AGE-SECRET-KEY-",
    ]
    .map { Array($0.utf8) }

    /// Whether a flag, variable or field of this name has a secret as its value.
    static func isSecretName(_ name: some StringProtocol) -> Bool {
        let plain = String(decoding: name.lowercased().utf8.filter { $0 >= 0x61 && $0 <= 0x7A }, as: UTF8.self)
        // The last two are a rate limit and a Kubernetes type.
        if ["bypass", "bursttokens", "vsecret"].contains(where: plain.hasSuffix) { return false }
        return names.contains(where: plain.hasSuffix) || keys.contains(where: plain.hasSuffix)
    }

    /// Values that are never secret, whatever their name.
    static func isPlain(_ value: [UInt8]) -> Bool {
        value.isEmpty || value.count <= 5 && plainValues.contains(value.text)
    }

    /// Whether a word is unlike prose and names: it mixes letters with digits or symbols.
    static func isUnusual(_ word: [UInt8]) -> Bool {
        let hasLetter = word.contains { ($0 | 0x20) >= 0x61 && ($0 | 0x20) <= 0x7A }
        let ofNames = ByteSet.ofPaths
        return hasLetter && word.contains { $0 >= 0x30 && $0 <= 0x39 || !ofNames.contains($0) }
    }

    /// Whether a whole word is a token of a known kind: a JWT, kubeadm's, or one of a well-known service.
    static func isToken(_ word: [UInt8]) -> Bool {
        if word.has(Array("eyJ".utf8), at: 0), word.count >= 20 { return true }
        if word.count == 23, word[6] == UInt8(ascii: ".") {
            let rest = word.filter { $0 >= 0x30 && $0 <= 0x39 || $0 >= 0x61 && $0 <= 0x7A }
            return rest.count == 22 && rest.contains { $0 <= 0x39 }
        }
        return word.count >= 20 && prefixes.contains { word.has($0, at: 0) }
    }

    /// Whether a run of base64's characters is a key rather than a path or a digest: those have few capitals, or none.
    static func isRandom(_ run: ArraySlice<UInt8>) -> Bool {
        guard run.count >= 32 else { return false }
        let capitals = run.count { $0 >= 0x41 && $0 <= 0x5A }
        let hasSmall = run.contains { $0 >= 0x61 && $0 <= 0x7A }
        return capitals * 4 >= run.count && hasSmall
            && run.contains { $0 >= 0x30 && $0 <= 0x39 || $0 == 0x2B || $0 == 0x3D }
    }
}

extension ByteSet {
    static let ofLetters = ByteSet("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
    static let ofWords = ByteSet(alphanumericsAnd: "_.-")
    static let ofPaths = ByteSet(alphanumericsAnd: "_.-/: ")
    static let ofBase64 = ByteSet(alphanumericsAnd: "+/=")
}
