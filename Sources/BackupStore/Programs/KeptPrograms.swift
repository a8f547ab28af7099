package import ClusterModel

extension ProgramVersion {
    package func hasMinor(of other: Self) -> Bool { (major, minor) == (other.major, other.minor) }

    func isAtLeastMinor(of other: Self) -> Bool { (major, minor) >= (other.major, other.minor) }
}

/// Binaries of a cluster that are kept together, named after the main one.
package enum ProgramKit: String, Sendable, Hashable, Codable, CaseIterable {
    /// Includes etcdctl, and etcdutl if the host has it.
    case etcd
    case apiServer = "kube-apiserver"
    case kubectl

    /// The arguments that make the main binary print its version.
    var versionQuestion: [String] { self == .kubectl ? ["version", "--client"] : ["--version"] }
}

/// One archive of a cluster's own binaries beside its backups; the file name holds all its metadata (Format.md §8).
package struct KeptPrograms: Sendable, Hashable, CustomStringConvertible {
    package let kit: ProgramKit
    package let version: ProgramVersion
    /// As `uname -m` prints it.
    package let architecture: String
    let sha256: String

    static let suffix = ".tar.gz"

    /// Returns nil unless the parts form a name that can be parsed again.
    init?(_ kit: ProgramKit, _ version: ProgramVersion, architecture: String, sha256: String) {
        guard architecture.wholeMatch(of: /[a-z0-9_]{1,20}/) != nil, isHexDigest(sha256) else { return nil }
        self.kit = kit
        self.version = version
        self.architecture = architecture
        self.sha256 = sha256
    }

    package init?(name: String) {
        guard let parts = name.wholeMatch(of: /([a-z-]+)_([0-9.]+)_(.+)_([0-9a-f]{64})/),
            let kit = ProgramKit(rawValue: String(parts.1)), let version = ProgramVersion(parts.2)
        else { return nil }
        self.init(kit, version, architecture: String(parts.3), sha256: String(parts.4))
        guard self.name == name else { return nil }
    }

    package var name: String { "\(kit.rawValue)_\(version)_\(architecture)_\(sha256)" }
    var fileName: String { name + Self.suffix }
    package var description: String { "\(kit.rawValue) \(version)" }
    package var isNative: Bool { architecture == ToolPath.ownArchitecture }
}

extension ToolPath {
    #if arch(x86_64)
    package static let ownArchitecture = "x86_64"
    #elseif arch(arm64)
    package static let ownArchitecture = "aarch64"
    #else
    package static let ownArchitecture = "unknown"
    #endif

    /// The command prefix that runs binaries of that architecture on this machine: empty, or QEMU.
    func emulator(for architecture: String) throws(BackupError) -> [String] {
        if architecture == Self.ownArchitecture { return [] }
        if let qemu = find("qemu-\(architecture)") ?? find("qemu-\(architecture)-static") { return [qemu] }
        throw .toolMissing(
            "the cluster's binaries are for \(architecture), this machine is \(Self.ownArchitecture), and QEMU is not installed",
            next: installCommand("qemu-user")
        )
    }
}
