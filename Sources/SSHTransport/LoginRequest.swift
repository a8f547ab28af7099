import CLibSSH2
import Glibc

/// Puts right what libssh2 writes behind a login request that it signs for.
///
/// For the signature's algorithm it writes the name of the key offered. That is wrong for most certificates before
/// libssh2 1.11, which also has no place for a security key's counter; servers refuse both. The whole request lies in one piece of memory
/// that comes from this program's allocator, and the signature is given back to it before the request is sent. That is the
/// moment when the right signature takes the place of a stand-in of the same length, if all is where it should be.
///
/// `@safe` holds because the pointers are compared and, while libssh2 owns their memory, followed within its size.
@safe struct LoginRequest {
    private static let length = MemoryLayout<UInt32>.size

    /// Bytes of the piece of memory, as `_libssh2_userauth_publickey` counts them.
    private let size: Int
    /// Where the signature begins.
    private let place: Int
    /// What libssh2 writes as the signature's algorithm.
    private let written: [UInt8]
    /// For a security key, libssh2 1.11 writes no length, and takes all that follows the algorithm from the caller.
    private let wantsEncodedSignature: Bool
    private var memory: UnsafeMutableRawPointer?
    private var standIn: UnsafeMutableRawPointer?
    private var signature: UserSignature?

    init(user: String, key: UserKeyBlob) {
        let (name, blob) = (HostKey.type(of: key.offered), key.offered.count)
        place = user.utf8.count + name.utf8.count + blob + 45
        size = place + Self.length * 3 + name.utf8.count + blob
        let isKnown = key.isCertificate && (LibSSH2.isModern || name.hasPrefix("ecdsa-"))
        written = Array((isKnown ? key.plainType : name).utf8)
        wantsEncodedSignature = LibSSH2.isModern && name.hasPrefix("sk-")
    }

    /// What libssh2 is to be given for `signature`: the signature itself, or a stand-in.
    mutating func answer(_ signature: UserSignature) -> (bytes: [UInt8], isStandIn: Bool) {
        if wantsEncodedSignature {
            return (Array(signature.blob.dropFirst(Self.length + signature.algorithm.count)), false)
        }
        let count = signature.blob.count - 2 * Self.length - written.count
        guard written != signature.algorithm || !signature.addition.isEmpty, count > 0 else {
            return (signature.bytes, false)
        }
        self.signature = signature
        return ([UInt8](repeating: 0xA5, count: count), true)
    }

    mutating func standsIn(at pointer: UnsafeMutableRawPointer) { unsafe standIn = pointer }

    /// Memory was asked for.
    mutating func allocated(_ pointer: UnsafeMutableRawPointer?, size: Int) {
        if size == self.size { unsafe memory = pointer }
    }

    /// Memory is given back; when it is the stand-in, the request is complete but for the signature.
    mutating func freed(_ pointer: UnsafeMutableRawPointer) {
        if unsafe pointer == memory { return unsafe memory = nil }
        guard unsafe pointer == standIn, let memory = unsafe memory, let signature else { return }
        unsafe standIn = nil
        var expected = WireWriter()
        expected.string(written)
        expected.string([UInt8](repeating: 0xA5, count: signature.blob.count - expected.bytes.count - Self.length))
        let bytes = unsafe UnsafeMutableRawBufferPointer(start: memory, count: size)
        let end = place + Self.length + signature.blob.count
        guard end <= size, unsafe bytes[place + Self.length..<end].elementsEqual(expected.bytes) else { return }
        unsafe bytes[place + Self.length..<end].copyBytes(from: signature.blob)
    }
}
