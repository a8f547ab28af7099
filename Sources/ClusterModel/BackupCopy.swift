/// A place outside of the admin machine that keeps copies of backups, as the inventory names it.
package struct BackupCopy: Sendable, Hashable, Codable {
    /// Permanent: what is known about the place is stored under this name.
    package var name: HostName
    /// A folder on the host of `ssh`, or without one a path for rclone, such as `offsite:bucket/folder`.
    package var path: String
    package var ssh: SSHSettings?
    /// rclone's own configuration file on the admin machine, which has the credentials.
    package var rcloneConfig: String?
    /// Nil where Rollbook never removes anything: `retention: none`.
    package var retention: RetentionPolicy?

    package init(
        name: HostName,
        path: String,
        ssh: SSHSettings? = nil,
        rcloneConfig: String? = nil,
        retention: RetentionPolicy? = RetentionPolicy()
    ) {
        self.name = name
        self.path = path
        self.ssh = ssh
        self.rcloneConfig = rcloneConfig
        self.retention = retention
    }

    /// As the inventory has it.
    package var location: String {
        guard let ssh else { return "rclone:" + path }
        let host = ssh.address.contains(":") ? "[\(ssh.address)]" : ssh.address
        return "ssh://\(ssh.user)@\(host)\(ssh.port == 22 ? "" : ":\(ssh.port)")\(path)"
    }
}
