import CLibCrypto

/// A SHA-256 that is fed piece by piece; a copy continues on its own.
package struct SHA256: Sendable {
    /// `@unchecked Sendable` holds because a state is only changed through its one reference.
    @safe private final class State: @unchecked Sendable {
        let context = unsafe EVP_MD_CTX_new()

        init(copying other: State? = nil) {
            if let other {
                require(unsafe EVP_MD_CTX_copy_ex(context, other.context))
            } else {
                require(unsafe EVP_DigestInit_ex(context, EVP_sha256(), nil))
            }
        }

        deinit { unsafe EVP_MD_CTX_free(context) }
    }

    private var state = State()

    package init() {}

    /// The 32 bytes of the hash of `data`.
    package static func hash(data: some Sequence<UInt8>) -> [UInt8] {
        var hash = Self()
        hash.update(data: data)
        return hash.finalize()
    }

    package mutating func update(data: some Sequence<UInt8>) {
        let done: Void? = data.withContiguousStorageIfAvailable {
            unsafe update(bufferPointer: UnsafeRawBufferPointer($0))
        }
        if done == nil { update(data: Array(data)) }
    }

    package mutating func update(bufferPointer bytes: UnsafeRawBufferPointer) {
        if !isKnownUniquelyReferenced(&state) { state = State(copying: state) }
        require(unsafe EVP_DigestUpdate(state.context, bytes.baseAddress, bytes.count))
    }

    /// The hash of everything so far; more may follow.
    package func finalize() -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: 32)
        withExtendedLifetime(State(copying: state)) { require(unsafe EVP_DigestFinal_ex($0.context, &digest, nil)) }
        return digest
    }
}

/// Hashing fails only without memory, and a wrong hash must never be returned.
func require(_ status: Int32) { precondition(status == 1, "libcrypto cannot compute a hash") }
