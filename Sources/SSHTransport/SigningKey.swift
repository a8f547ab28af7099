import Cryptography

/// A private key that signs here, read once for all logins.
///
/// libssh2 would read the key file again for every login, and OpenSSL 3 spends more on that than on the whole key
/// exchange: it tries one decoder after another. It also knows no RSA with SHA-2 and no certificates before 1.11.
enum SigningKey: Sendable {
    case ed25519(AsymmetricKey)
    case rsa(RSAKey)
    case ecdsa(AsymmetricKey, HashAlgorithm)

    /// Reads the secret part of OpenSSH's container behind its two check numbers; nil for other kinds and damage.
    init?(_ reader: inout WireReader) {
        guard let type = reader.string() else { return nil }
        switch String(decoding: type, as: UTF8.self) {
        case "ssh-ed25519":
            // The secret is the seed and the public key once more.
            guard let publicPart = reader.string(), let pair = reader.string(), pair.count == 64,
                Array(pair.suffix(32)) == publicPart,
                let key = AsymmetricKey(ed25519Seed: Array(pair.prefix(32))),
                key.rawPublicKey == publicPart
            else { return nil }
            self = .ed25519(key)
        case RSAKey.type:
            guard let key = RSAKey(&reader) else { return nil }
            self = .rsa(key)
        case "ecdsa-sha2-nistp256": self.init(&reader, bits: 256, hash: .sha256)
        case "ecdsa-sha2-nistp384": self.init(&reader, bits: 384, hash: .sha384)
        case "ecdsa-sha2-nistp521": self.init(&reader, bits: 521, hash: .sha512)
        default: return nil
        }
    }

    private init?(_ reader: inout WireReader, bits: Int, hash: HashAlgorithm) {
        guard reader.string() != nil, let point = reader.string(), let secret = reader.string(),
            let key = AsymmetricKey(curveBits: bits, point: point, secret: secret)
        else { return nil }
        self = .ecdsa(key, hash)
    }

    /// The signature as SSH has it behind the algorithm's name, or nil if the library fails.
    func signature(of data: [UInt8]) -> [UInt8]? {
        switch self {
        case .ed25519(let key): return key.signature(of: data, hash: nil)
        case .rsa(let key): return key.signature(of: data)
        case .ecdsa(let key, let hash):
            // RFC 5656 section 3.1.2.
            guard let (r, s) = key.ecdsaSignature(of: data, hash: hash) else { return nil }
            var writer = WireWriter()
            writer.positive(r)
            writer.positive(s)
            return writer.bytes
        }
    }
}
