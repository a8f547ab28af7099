import ClusterModel
import Cryptography
import Testing

/// Signatures are proven by logins at a real sshd.
@Suite("The layer over libcrypto")
struct CryptographyTests {
    @Test("SHA-256 gives the known hashes, also in pieces, and a copy does not change its original")
    func hashes() {
        var hash = SHA256()
        let empty = hash
        hash.update(data: "a".utf8)
        _ = hash.finalize()
        hash.update(data: "cb".utf8.reversed())
        #expect(hash.finalize().hexadecimal == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
        #expect(empty.finalize().hexadecimal == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
    }

    @Test("what is not a key is refused")
    func refused() {
        #expect(AsymmetricKey(curveBits: 256, point: [4] + Array(repeating: 1, count: 64)) == nil)
        #expect(AsymmetricKey(curveBits: 256, point: []) == nil)
        #expect(AsymmetricKey(ed25519Seed: [1, 2, 3]) == nil)
        #expect(AsymmetricKey(n: [], e: [], d: [], iqmp: [], p: [1], q: [1]) == nil)
        #expect(AsymmetricKey(pem: "-----BEGIN RSA PRIVATE KEY-----\n") == nil)
        #expect(decryptAESCounter([1], key: [1], counter: Array(repeating: 0, count: 16)) == nil)
    }
}
