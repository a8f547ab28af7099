import CLibCrypto

/// An Ed25519, ECDSA or RSA key in libcrypto; numbers are big-endian bytes.
///
/// Every initializer returns nil for what is not such a key. `@unchecked Sendable` holds because the key is never changed, and libcrypto
/// allows reading one from several threads.
@safe package final class AsymmetricKey: @unchecked Sendable {
    private let key: OpaquePointer

    private init?(adopting key: OpaquePointer?) {
        // libssh2 shares this thread's queue of errors.
        ERR_clear_error()
        guard let key = unsafe key else { return nil }
        unsafe self.key = key
    }

    deinit { unsafe EVP_PKEY_free(key) }

    package convenience init?(ed25519Seed seed: [UInt8]) {
        unsafe self.init(adopting: EVP_PKEY_new_raw_private_key(NID_ED25519, nil, seed, seed.count))
    }

    /// A key on the NIST curve of 256, 384 or 521 bits; the point must be on it, and without `secret` it cannot sign.
    package convenience init?(curveBits: Int, point: [UInt8], secret: [UInt8]? = nil) {
        let fields = KeyFields()
        fields.add("group", Array("P-\(curveBits)".utf8), isText: true)
        fields.add("pub", point, isText: false)
        if let secret { unsafe fields.add("priv", number: fields.number(secret)) }
        unsafe self.init(adopting: fields.key(of: "EC"))
    }

    /// An RSA key from the numbers that OpenSSH stores.
    package convenience init?(n: [UInt8], e: [UInt8], d: [UInt8], iqmp: [UInt8], p: [UInt8], q: [UInt8]) {
        let fields = KeyFields()
        let stored: [(StaticString, [UInt8])] = [
            ("n", n), ("e", e), ("d", d), ("rsa-coefficient1", iqmp), ("rsa-factor1", p), ("rsa-factor2", q),
        ]
        for (name, bytes) in stored { unsafe fields.add(name, number: fields.number(bytes)) }
        unsafe fields.add("rsa-exponent1", number: fields.exponent(d, for: p))
        unsafe fields.add("rsa-exponent2", number: fields.exponent(d, for: q))
        unsafe self.init(adopting: fields.key(of: "RSA"))
    }

    /// A private key in PKCS#1 or PKCS#8 without a passphrase.
    package convenience init?(pem: String) {
        let source = unsafe BIO_new(BIO_s_mem())
        defer { unsafe BIO_free(source) }
        unsafe BIO_puts(source, pem)
        // Without a callback, libcrypto would ask for a passphrase on the terminal.
        unsafe self.init(adopting: PEM_read_bio_PrivateKey(source, nil, { _, _, _, _ in -1 }, nil))
    }

    /// The public half of an Ed25519 key.
    package var rawPublicKey: [UInt8]? {
        var (bytes, length) = ([UInt8](repeating: 0, count: 32), 32)
        return unsafe EVP_PKEY_get_raw_public_key(key, &bytes, &length) == 1 ? bytes : nil
    }

    /// One of its numbers, such as `n` and `e` of RSA; nil for a key of another kind.
    package func number(_ name: String) -> [UInt8]? {
        var number: OpaquePointer?
        defer { unsafe BN_free(number) }
        return unsafe EVP_PKEY_get_bn_param(key, name, &number) == 1 ? Self.bytes(of: number) : nil
    }

    /// Signs with PKCS#1 v1.5, ECDSA in DER, or, without a hash, Ed25519.
    package func signature(of data: [UInt8], hash: HashAlgorithm?) -> [UInt8]? {
        let context = unsafe EVP_MD_CTX_new()
        defer { unsafe EVP_MD_CTX_free(context) }
        var length = Int(unsafe EVP_PKEY_get_size(key))
        var signature = [UInt8](repeating: 0, count: length)
        guard unsafe EVP_DigestSignInit(context, nil, hash?.method, nil, key) == 1,
            unsafe EVP_DigestSign(context, &signature, &length, data, data.count) == 1
        else { return nil }
        return Array(signature.prefix(length))
    }

    /// The two numbers of an ECDSA signature.
    package func ecdsaSignature(of data: [UInt8], hash: HashAlgorithm) -> (r: [UInt8], s: [UInt8])? {
        unsafe signature(of: data, hash: hash)?.withUnsafeBufferPointer { encoded in
            var start = encoded.baseAddress
            guard let pair = unsafe d2i_ECDSA_SIG(nil, &start, encoded.count) else { return nil }
            defer { unsafe ECDSA_SIG_free(pair) }
            return unsafe (Self.bytes(of: ECDSA_SIG_get0_r(pair)), Self.bytes(of: ECDSA_SIG_get0_s(pair)))
        }
    }

    private static func bytes(of number: OpaquePointer?) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: (Int(unsafe BN_num_bits(number)) + 7) / 8)
        unsafe BN_bn2bin(number, &bytes)
        return bytes
    }
}
