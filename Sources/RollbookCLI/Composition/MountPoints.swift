import ClusterModel
import FoundationEssentials
import LocalFiles
import SystemPackage

/// Where file systems are mounted on the admin machine.
struct MountPoints {
    private let paths: [String]

    /// From the text of `/proc/self/mountinfo`, whose fifth field has a space as `\040`.
    init(_ table: String) {
        paths = table.split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ")
            // An automounted file system gets a line of its own once it is really mounted.
            guard fields.count > 4, !line.contains(" - autofs ") else { return nil }
            return String(fields[4]).replacing(/\\([0-7]{3})/) { String(UnicodeScalar(UInt8($0.1, radix: 8) ?? 0x3F)) }
        }
    }

    /// Looks into the folder first, so that an automounter mounts it.
    init(touching folder: String) {
        _ = FileManager.default.fileExists(atPath: folder + "/.")
        let bytes = try? readFile("/proc/self/mountinfo", limit: 16 << 20)
        self.init(String(decoding: bytes ?? [], as: UTF8.self))
    }

    /// The mount point of a folder's disk or share; nil if the system cannot boot without that mount.
    func separateMount(of folder: String) -> String? {
        let real = FilePath(Self.resolved(folder))
        let mount = paths.filter { real.starts(with: FilePath($0)) }.max { $0.count < $1.count }
        return ["/", "/var", "/var/lib", "/home", "/tmp"].contains(mount) ? nil : mount
    }

    /// Fails unless the folder is a mount point: otherwise a backup would go to the empty folder below the mount and exit with 0.
    static func require(_ folder: String) throws(OperatorMessage) {
        guard !Self(touching: folder).paths.contains(resolved(folder)) else { return }
        throw OperatorMessage(
            .storage,
            at: folder,
            "nothing is mounted there",
            state: "Nothing was contacted",
            next: "mount \(folder)"
        )
    }

    /// Resolves symbolic links, even if the folder does not exist yet.
    private static func resolved(_ folder: String) -> String {
        let path = FilePath(folder).lexicallyNormalized()
        guard !FileManager.default.fileExists(atPath: path.string), let last = path.lastComponent else {
            return URL(filePath: path.string).resolvingSymlinksInPath().path
        }
        return FilePath(resolved(path.removingLastComponent().string)).appending(last).string
    }
}
