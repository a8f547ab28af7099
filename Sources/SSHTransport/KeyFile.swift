import ClusterModel
import FoundationEssentials
import RemoteShell

/// Makes keys to log in with out of private key files.
enum KeyFile {
    /// Reads a key, and takes its passphrase off when a file has it.
    static func load(_ path: String, passphraseFile: String?) throws(LinkFault) -> LoginKey {
        if let line = text(of: path), PrivateKeyFile(line) == nil, PrivateKeyFile.publicKey(inLine: line) != nil {
            throw LinkFault(.authenticationFailed, "\(path) is not a private key", next: "name the file without .pub")
        }
        let bytes = try readSecret(path)
        guard let file = PrivateKeyFile(bytes) else {
            throw LinkFault(
                .authenticationFailed,
                "\(path) is not a private key",
                next: "name a file that ssh-keygen made"
            )
        }
        let publicKey = (file.publicKey ?? publicKey(beside: path)).map(UserKeyBlob.init)
        guard !(publicKey?.type.hasPrefix("sk-") ?? false) else {
            throw LinkFault(.authenticationFailed, "\(path) is the handle of a security key", next: "ssh-add \(path)")
        }
        guard !file.isEncrypted || passphraseFile != nil else {
            throw LinkFault(
                .authenticationFailed,
                "key \(path) needs a passphrase",
                next: "name a passphraseFile for it in the inventory, or load it into an agent: ssh-add \(path)"
            )
        }
        var secret = file.signingKey.map(LoginKey.Secret.key) ?? .file(bytes + [0], passphrase: nil)
        if file.isEncrypted, let passphraseFile {
            let passphrase = try passphrase(in: passphraseFile)
            secret = .file(bytes + [0], passphrase: passphrase)
            switch file.container?.decrypted(with: passphrase) {
            case .plain(let plain):
                secret =
                    PrivateKeyFile(plain)?.signingKey.map(LoginKey.Secret.key) ?? .file(plain + [0], passphrase: nil)
            case .wrongPassphrase:
                let name = publicKey.map { LoginKey($0, place: path, secret: secret).name } ?? path
                throw LinkFault(.authenticationFailed, "wrong passphrase for key \(name)")
            case .unsupported, nil: break
            }
        }
        if case .file = secret, file.isRSA || publicKey?.type == RSAKey.type, !LibSSH2.isModern {
            throw LinkFault(
                .authenticationFailed,
                "RSA key \(path) is written in a way that libssh2 \(LibSSH2.version) cannot use",
                next: "ssh-keygen -p -f \(path) writes it in today's format"
            )
        }
        if case .key(.rsa(let key)) = secret, publicKey == nil {
            return LoginKey(UserKeyBlob(key.publicKey), place: path, secret: secret)
        }
        return LoginKey(publicKey, place: path, secret: secret)
    }

    /// The public half of the key that a path names: of itself, or of the file beside it.
    static func publicKey(of path: String) -> [UInt8]? {
        guard let bytes = text(of: path) else { return publicKey(beside: path) }
        guard let file = PrivateKeyFile(bytes) else { return PrivateKeyFile.publicKey(inLine: bytes) }
        return file.publicKey ?? publicKey(beside: path)
    }

    private static func publicKey(beside path: String) -> [UInt8]? {
        text(of: path + ".pub").flatMap(PrivateKeyFile.publicKey(inLine:))
    }

    /// The content of a file for which it does not matter who may read it.
    static func text(of path: String) -> [UInt8]? {
        var isFolder = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), !isFolder else { return nil }
        return (try? Data(contentsOf: URL(filePath: path))).map { Array($0) }
    }

    /// The first line of the file; a passphrase has no line break.
    private static func passphrase(in path: String) throws(LinkFault) -> String {
        let line = try readSecret(path).prefix { $0 != UInt8(ascii: "\n") && $0 != 0 }
        return String(decoding: line, as: UTF8.self)
    }
}

/// The certificates of a user: those that are named, or else the one beside each key file, as OpenSSH has it.
struct UserCertificates {
    private struct Certificate {
        let key: UserKeyBlob
        let path: String
    }

    private var named: [Certificate] = []
    private let hasNames: Bool
    private(set) var problems: [LinkFault] = []

    init(named identities: [SSHIdentity]) {
        let paths = identities.compactMap { if case .certificate(let path) = $0 { path } else { nil } }
        hasNames = !paths.isEmpty
        for path in paths {
            if let certificate = Self.read(path) {
                named.append(certificate)
            } else {
                problems.append(LinkFault(.authenticationFailed, "there is no certificate in \(path)"))
            }
        }
    }

    /// `key` once more for each certificate that was made for it.
    func made(for key: LoginKey, besides path: String? = nil) -> [LoginKey] {
        let candidates = hasNames ? named : [path.flatMap { Self.read($0 + "-cert.pub") }].compactMap(\.self)
        return candidates.compactMap { certificate in
            guard let blob = key.blob, certificate.key.plainKey == blob.bytes, !blob.isCertificate else { return nil }
            return key.with(certificate.key, place: certificate.path)
        }
    }

    private static func read(_ path: String) -> Certificate? {
        guard let line = KeyFile.text(of: path), let bytes = PrivateKeyFile.publicKey(inLine: line) else { return nil }
        let key = UserKeyBlob(bytes)
        return key.isCertificate ? Certificate(key: key, path: path) : nil
    }
}
