import CLibCrypto

/// The fields that libcrypto makes a key from; it refers to their memory until then, so this owns it.
@safe final class KeyFields {
    private let builder = unsafe OSSL_PARAM_BLD_new()
    private var cleanups: [() -> Void] = []
    private var isComplete = true

    deinit {
        unsafe OSSL_PARAM_BLD_free(builder)
        for cleanup in cleanups { cleanup() }
    }

    func number(_ bytes: [UInt8]) -> OpaquePointer? {
        guard let number = unsafe BN_bin2bn(bytes, Int32(bytes.count), BN_secure_new()) else { return nil }
        unsafe BN_set_flags(number, BN_FLG_CONSTTIME)
        cleanups.append { unsafe BN_clear_free(number) }
        return unsafe number
    }

    /// `d mod (prime - 1)`, which makes RSA several times faster and which OpenSSH does not store.
    func exponent(_ d: [UInt8], for prime: [UInt8]) -> OpaquePointer? {
        let scratch = unsafe BN_CTX_new()
        defer { unsafe BN_CTX_free(scratch) }
        guard let result = unsafe number([]), let d = unsafe number(d), let modulus = unsafe number(prime),
            unsafe BN_sub_word(modulus, 1) == 1, unsafe BN_nnmod(result, d, modulus, scratch) == 1
        else { return nil }
        return unsafe result
    }

    func add(_ name: StaticString, number: OpaquePointer?) {
        isComplete = unsafe isComplete && number != nil && OSSL_PARAM_BLD_push_BN(builder, name.utf8Start, number) == 1
    }

    func add(_ name: StaticString, _ bytes: [UInt8], isText: Bool) {
        let copy = UnsafeMutablePointer<UInt8>.allocate(capacity: bytes.count)
        unsafe copy.initialize(from: bytes, count: bytes.count)
        cleanups.append { unsafe copy.deallocate() }
        let status =
            unsafe isText
            ? OSSL_PARAM_BLD_push_utf8_string(builder, name.utf8Start, copy, bytes.count)
            : OSSL_PARAM_BLD_push_octet_string(builder, name.utf8Start, copy, bytes.count)
        isComplete = isComplete && status == 1
    }

    /// A new key, which the caller frees; nil if the fields do not make one.
    func key(of algorithm: String) -> OpaquePointer? {
        guard isComplete, let fields = unsafe OSSL_PARAM_BLD_to_param(builder) else { return nil }
        defer { unsafe OSSL_PARAM_free(fields) }
        let context = unsafe EVP_PKEY_CTX_new_from_name(nil, algorithm, nil)
        defer { unsafe EVP_PKEY_CTX_free(context) }
        var key: OpaquePointer?
        guard unsafe EVP_PKEY_fromdata_init(context) == 1,
            unsafe EVP_PKEY_fromdata(context, &key, rollbook_key_pair, fields) == 1
        else { return nil }
        return unsafe key
    }
}
