import SystemPackage

/// A small file that others must not be able to read: a key, a password, the address of a webhook.
package enum SecretFile {
    package struct Problem: Error, CustomStringConvertible {
        package let event: String
        /// The command that fixes it.
        package var next: String?

        package var description: String { event + (next.map { ": \($0)" } ?? "") }
    }

    /// Reads a regular file of at most `limit` bytes that `AccessRule.secret` allows; symbolic links are followed.
    package static func read(_ path: String, limit: Int = 64 << 10) throws(Problem) -> [UInt8] {
        do {
            let file = try FileDescriptor.open(FilePath(path), .readOnly, options: [.closeOnExec, .nonBlocking])
            defer { file.discard() }
            let status = try file.status()
            let (owner, mode) = (status.userID.rawValue, status.permissions.rawValue)
            guard status.type == .regular else { throw Problem(event: "\(path): not a regular file") }
            guard AccessRule.secret.allows(owner: owner) else {
                throw Problem(event: "\(path): owned by user id \(owner); want \(effectiveUser.rawValue) or root")
            }
            guard AccessRule.secret.allows(mode: mode) else {
                throw Problem(event: "\(path): mode \(octal(mode: mode)); want 0600", next: "chmod 600 \(path)")
            }
            let bytes = try file.readAll(limit: limit)
            guard bytes.count <= limit else { throw Problem(event: "\(path): larger than \(limit) bytes; not a key") }
            return bytes
        } catch {
            throw error as? Problem ?? Problem(event: "\(path): \(asErrno(error).description.lowercased())")
        }
    }
}
