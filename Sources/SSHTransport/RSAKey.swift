import Cryptography

/// An RSA private key that signs here with SHA-2, which libssh2 1.10 cannot.
struct RSAKey: Sendable {
    static let type = "ssh-rsa"
    /// The algorithm that is asked for (RFC 8332); a key offered under this name is not signed for with SHA-1.
    static let algorithm = "rsa-sha2-256"

    private let key: AsymmetricKey
    /// The public key blob.
    let publicKey: [UInt8]

    /// Returns nil for another kind of key, and for one shorter than 1024 bits.
    private init?(key: AsymmetricKey?) {
        guard let key, let e = key.number("e"), let n = key.number("n"), n.count >= 128 else { return nil }
        var writer = WireWriter()
        writer.string(Self.type.utf8)
        writer.positive(e)
        writer.positive(n)
        (self.key, publicKey) = (key, writer.bytes)
    }

    /// Reads PKCS#1 and PKCS#8 in PEM.
    init?(pem: String) { self.init(key: AsymmetricKey(pem: pem)) }

    /// Takes the key apart as OpenSSH's container has it.
    init?(_ reader: inout WireReader) {
        guard let n = reader.string(), let e = reader.string(), let d = reader.string(), let iqmp = reader.string(),
            let p = reader.string(), let q = reader.string()
        else { return nil }
        self.init(key: AsymmetricKey(n: n, e: e, d: d, iqmp: iqmp, p: p, q: q))
    }

    /// A PKCS#1 v1.5 signature with SHA-256, or nil if the library fails.
    func signature(of data: [UInt8]) -> [UInt8]? { key.signature(of: data, hash: .sha256) }
}
