import LocalFiles
import Glibc
import SystemPackage

/// Paths outside the store, which other users may own or read: binaries and keys.
extension Directory {

    /// Refuses a private key file that others can read, as ssh does (fault I12).
    static func requirePrivateKey(at path: String) throws(BackupError) {
        var status = stat()
        guard unsafe stat(path, &status) == 0 else {
            throw errno == ENOENT ? .noIdentity(path) : .storage(path: path, doing: "look at", errno: errno)
        }
        let found = FileAttributes(status)
        guard found.kind == .file, AccessRule.secret.allows(owner: found.owner) else {
            throw .unsafePath(path, why: "is not a file that this user owns")
        }
        guard AccessRule.secret.allows(mode: found.permissions) else {
            throw .unsafePath(path, why: "has mode \(found.octalMode), want 0600")
        }
    }

    /// Whether `path` is a binary that this user may run.
    static func isExecutableFile(_ path: String) -> Bool {
        var status = stat()
        guard unsafe stat(path, &status) == 0, FileAttributes(status).kind == .file else { return false }
        return unsafe access(path, X_OK) == 0
    }
}
