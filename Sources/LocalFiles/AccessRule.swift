import SystemPackage

/// Who may own a local file or folder, and what others may do with it.
///
/// Source: OpenSSH's `safe_path` and `sshkey_perm_ok`.
package enum AccessRule: Sendable {
    /// A folder above a private one: no other user can replace what is in it. A sticky one, such as /tmp, may be writable by all.
    case ancestor
    /// This user's alone.
    case own
    /// Like `own`, but root may have put it there.
    case secret

    package func allows(owner: UInt32) -> Bool { owner == effectiveUser.rawValue || (owner == 0 && self != .own) }

    package func allows(mode: UInt32) -> Bool {
        self == .ancestor ? mode & 0o022 == 0 || mode & 0o1000 != 0 : mode & 0o077 == 0
    }
}

/// The advice for a mode that is too open; on a share, chmod can succeed and change nothing.
package func chmodAdvice(_ mode: String, _ path: String) -> String {
    "chmod \(mode) \(path) (if the mode stays, it comes from the mount: for CIFS, use dir_mode=0700,file_mode=0600)"
}

/// A mode as chmod takes it: `0644`.
package func octal(mode: UInt32) -> String { String(String(0o10000 | mode & 0o7777, radix: 8).dropFirst()) }
