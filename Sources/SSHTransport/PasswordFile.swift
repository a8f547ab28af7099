import LocalFiles
package import ClusterModel
package import RemoteShell

/// The password for `sudo` on a host, kept in a file on the admin machine.
package enum PasswordFile {
    /// Reads the password: the file's first line, from a file that group and others cannot read.
    package static func read(_ path: String, for host: HostName) throws(TransportError) -> Secret {
        let bytes: [UInt8]
        do { bytes = try readSecret(path) } catch { throw error.error(for: host) }
        let line = bytes.prefix { $0 != UInt8(ascii: "\n") }
        guard !line.isEmpty, !line.contains(0) else {
            throw TransportError(.localFile, host: host, "\(path): its first line is not a valid password")
        }
        return Secret(line)
    }
}

/// `SecretFile.read`, with the errors of this module.
func readSecret(_ path: String) throws(LinkFault) -> [UInt8] {
    do { return try SecretFile.read(path) } catch { throw LinkFault(.localFile, error.event, next: error.next) }
}
