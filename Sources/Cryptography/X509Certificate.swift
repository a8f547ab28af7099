import CLibCrypto

/// The fields of a certificate that libcrypto reads; its signature is not verified.
package struct X509Certificate: Sendable {
    /// Seconds since 1970.
    package let notBefore: Int64
    package let notAfter: Int64
    /// As `openssl x509 -issuer` prints it, such as `CN = kubernetes`.
    package let issuer: String
    /// In the same form.
    package let subject: String
    /// Whether it may sign other certificates.
    package let isCA: Bool
    /// The identifiers of its own key and of its issuer's; old certificates have none.
    private let keyID: [UInt8]?
    private let issuerKeyID: [UInt8]?
    /// The SHA-256 of the whole certificate.
    package let fingerprint: [UInt8]

    /// Reads the first certificate of a PEM text; nil if there is none, or if it is damaged.
    package init?(pem: String) {
        // libssh2 shares this thread's queue of errors.
        defer { ERR_clear_error() }
        let source = unsafe BIO_new(BIO_s_mem())
        defer { unsafe BIO_free(source) }
        unsafe BIO_puts(source, pem)
        // Without a callback, libcrypto would ask for a passphrase on the terminal.
        guard let certificate = unsafe PEM_read_bio_X509_AUX(source, nil, { _, _, _, _ in -1 }, nil) else { return nil }
        defer { unsafe X509_free(certificate) }

        var digest = [UInt8](repeating: 0, count: 32)
        guard unsafe X509_digest(certificate, EVP_sha256(), &digest, nil) == 1,
            let start = unsafe Self.seconds(of: X509_get0_notBefore(certificate)),
            let end = unsafe Self.seconds(of: X509_get0_notAfter(certificate))
        else { return nil }
        notBefore = start
        notAfter = end
        issuer = unsafe Self.text(of: X509_get_issuer_name(certificate))
        subject = unsafe Self.text(of: X509_get_subject_name(certificate))
        isCA = unsafe X509_check_ca(certificate) != 0
        keyID = unsafe Self.bytes(of: X509_get0_subject_key_id(certificate))
        issuerKeyID = unsafe Self.bytes(of: X509_get0_authority_key_id(certificate))
        fingerprint = digest
    }

    /// Whether it names that CA as its issuer; two CAs of the same name differ in their keys.
    package func namesAsIssuer(_ authority: X509Certificate) -> Bool {
        guard issuer == authority.subject else { return false }
        guard let issuerKeyID, let keyID = authority.keyID else { return true }
        return issuerKeyID == keyID
    }

    private static func bytes(of string: UnsafePointer<ASN1_OCTET_STRING>?) -> [UInt8]? {
        guard let string = unsafe string else { return nil }
        let count = unsafe Int(ASN1_STRING_length(string))
        return unsafe Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(string), count: count))
    }

    private static func seconds(of time: UnsafePointer<ASN1_TIME>?) -> Int64? {
        // In place of a missing time, libcrypto would take the present.
        guard let time = unsafe time, let epoch = unsafe ASN1_TIME_set(nil, 0) else { return nil }
        defer { unsafe ASN1_TIME_free(epoch) }
        var days: Int32 = 0
        var seconds: Int32 = 0
        guard unsafe ASN1_TIME_diff(&days, &seconds, epoch, time) == 1 else { return nil }
        return Int64(days) * 86400 + Int64(seconds)
    }

    private static func text(of name: OpaquePointer?) -> String {
        let target = unsafe BIO_new(BIO_s_mem())
        defer { unsafe BIO_free(target) }
        let length = unsafe X509_NAME_print_ex(target, name, 0, rollbook_one_line_name)
        guard length > 0 else { return "" }
        var bytes = [UInt8](repeating: 0, count: Int(length))
        let count = unsafe BIO_read(target, &bytes, length)
        return String(decoding: bytes.prefix(Int(max(0, count))), as: UTF8.self)
    }
}
