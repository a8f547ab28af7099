package import ClusterModel

/// The path of one file inside a backup, before encryption: `etcd/master1.db`, `hosts/lb1.tar`.
///
/// The type cannot hold any other path, so no name from a manifest or an inventory can point outside the backup (Format.md §1).
package struct BackupFileName: Sendable, Hashable, Comparable, CustomStringConvertible {
    package enum Folder: String, Sendable, Hashable, CaseIterable { case etcd, hosts, cluster }

    package let folder: Folder
    /// The file's name within its folder, without what compression and encryption add.
    package let leaf: String

    private init(_ folder: Folder, _ leaf: String) {
        self.folder = folder
        self.leaf = leaf
    }

    /// The snapshot taken on `host`.
    package static func snapshot(of host: HostName) -> BackupFileName { BackupFileName(.etcd, host.text + ".db") }

    /// The archive of the files of `host`; a second role, such as `load-balancer` on a master, gets a separate archive.
    package static func archive(of host: HostName, besides part: String? = nil) -> BackupFileName {
        BackupFileName(.hosts, host.text + (part.map { "." + $0 } ?? "") + ".tar")
    }

    /// An archive of objects that belong to no host, such as exported API objects.
    package static func clusterArchive(named name: HostName) -> BackupFileName {
        BackupFileName(.cluster, name.text + ".tar")
    }

    /// Parses a path without compression or encryption suffixes; nil unless one of the three functions above could return it.
    package init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, let folder = Folder(rawValue: String(parts[0])) else { return nil }
        let suffix = folder == .etcd ? ".db" : ".tar"
        guard parts[1].hasSuffix(suffix), HostName(String(parts[1].dropLast(suffix.count))) != nil else { return nil }
        guard parts[1].utf8.count <= 200 else { return nil }
        self.init(folder, String(parts[1]))
    }

    package var description: String { "\(folder.rawValue)/\(leaf)" }

    /// The file's name on disk.
    package func storedLeaf(_ compression: FileCompression?, _ encryption: FileEncryption) -> String {
        leaf + (compression?.suffix ?? "") + encryption.suffix
    }

    package static func < (left: BackupFileName, right: BackupFileName) -> Bool {
        left.description < right.description
    }
}

/// How a stored file is encrypted.
package enum FileEncryption: String, Sendable, Hashable, Codable {
    case none, age

    var suffix: String { self == .age ? ".age" : "" }
}
