import CLibCrypto

/// The hash functions that SSH and webhooks need, for short inputs.
package enum HashAlgorithm: Sendable {
    case sha1, sha256, sha384, sha512

    var method: OpaquePointer? {
        switch self {
        case .sha1: unsafe EVP_sha1()
        case .sha256: unsafe EVP_sha256()
        case .sha384: unsafe EVP_sha384()
        case .sha512: unsafe EVP_sha512()
        }
    }

    private var emptyDigest: [UInt8] { [UInt8](repeating: 0, count: Int(unsafe EVP_MD_get_size(method))) }

    package func hash(data: [UInt8]) -> [UInt8] {
        var digest = emptyDigest
        require(unsafe EVP_Digest(data, data.count, &digest, nil, method, nil))
        return digest
    }

    /// The HMAC of RFC 2104.
    package func authenticationCode(for data: [UInt8], key: [UInt8]) -> [UInt8] {
        var code = emptyDigest
        let isDone = unsafe HMAC(method, key, Int32(key.count), data, data.count, &code, nil) != nil
        require(isDone ? 1 : 0)
        return code
    }
}

/// Decrypts AES in counter mode; nil unless the key has 16, 24 or 32 bytes and the counter 16.
package func decryptAESCounter(_ data: [UInt8], key: [UInt8], counter: [UInt8]) -> [UInt8]? {
    let context = unsafe EVP_CIPHER_CTX_new()
    defer { unsafe EVP_CIPHER_CTX_free(context) }
    var (plain, length) = (data, Int32(0))
    guard counter.count == 16, let cipher = unsafe EVP_get_cipherbyname("aes-\(key.count * 8)-ctr"),
        unsafe EVP_DecryptInit_ex(context, cipher, nil, key, counter) == 1,
        unsafe EVP_DecryptUpdate(context, &plain, &length, data, Int32(data.count)) == 1
    else { return nil }
    return plain
}
