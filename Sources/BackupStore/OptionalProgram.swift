/// A program of the admin machine that Rollbook starts without, and needs for one feature.
package enum OptionalProgram: String, Sendable, CaseIterable {
    case bubblewrap, curl, zstd, age, rclone, socat

    /// The name of its file; the raw value is the name of its package, in Debian and in RHEL with EPEL.
    var binary: String { self == .bubblewrap ? "bwrap" : rawValue }

    package var use: String {
        switch self {
        case .bubblewrap: "restores and restore tests"
        case .curl: "objects-restore, verification level 4, webhooks and pings"
        case .zstd: "smaller backups than with gzip, and to read such backups"
        case .age: "encrypted backups"
        case .rclone: "copies of backups in S3 and other remote storage"
        case .socat: "rollbook backups serve"
        }
    }

    /// What a message says when it is missing.
    package var absence: String { "the binary \(rawValue) is not installed; it is needed for \(use)" }
}

extension ToolPath {
    package func has(_ program: OptionalProgram) -> Bool { find(program.binary) != nil }

    /// The program's path; refuses unless it is installed.
    @discardableResult
    package func require(_ program: OptionalProgram) throws(BackupError) -> String {
        guard let path = find(program.binary) else {
            throw .toolMissing(program.absence, next: installCommand(program.rawValue))
        }
        return path
    }

    /// The command that installs a package on this machine.
    package func installCommand(_ package: String) -> String {
        find("apt-get") == nil && find("dnf") != nil ? "dnf install \(package)" : "apt-get install \(package)"
    }
}
