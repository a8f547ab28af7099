import ClusterModel
import FoundationEssentials
import LocalFiles
import SystemPackage

/// Where file systems are mounted on the controller.
struct MountPoints {
    private let paths: [String]

    /// From the text of `/proc/self/mountinfo`, whose fifth field has a space as `\040`.
    init(_ table: String) {
        paths = table.split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ")
            // Its file system is a further line, once it is really mounted.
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

    /// The disk or share of a folder; nil where that is one without which the system does not start.
    func separateMount(of folder: String) -> String? {
        let real = FilePath(Self.resolved(folder))
        let mount = paths.filter { real.starts(with: FilePath($0)) }.max { $0.count < $1.count }
        return ["/", "/var", "/var/lib", "/home", "/tmp"].contains(mount) ? nil : mount
    }

    /// With the share away, a backup would go to the empty folder below it and end with 0.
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

    /// Also of a folder that does not exist yet, below a symbolic link.
    private static func resolved(_ folder: String) -> String {
        let path = FilePath(folder).lexicallyNormalized()
        guard !FileManager.default.fileExists(atPath: path.string), let last = path.lastComponent else {
            return URL(filePath: path.string).resolvingSymlinksInPath().path
        }
        return FilePath(resolved(path.removingLastComponent().string)).appending(last).string
    }
}
