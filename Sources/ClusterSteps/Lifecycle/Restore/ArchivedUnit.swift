import BackupStore
import ClusterModel

/// A systemd service in an archive of a backup: its unit, its drop-ins and its environment files.
struct ArchivedUnit {
    static let folderOfOperator = "/etc/systemd/system"
    /// The first one that has a unit counts.
    private static let folders = [folderOfOperator, "/usr/lib/systemd/system", "/lib/systemd/system"]

    /// The unit, then its drop-ins in the order in which systemd reads them.
    let paths: [String]
    private let files: ArchivedFiles
    /// `KEY=VALUE`, with continued lines joined.
    private let settings: [(path: String, line: String)]

    /// Needs only the names of the archived files.
    static func path(of service: String, in archive: StoredArchive) -> String? {
        folders.map { "\($0)/\(service).service" }.first { archive.file(at: $0) != nil }
    }

    init?(_ service: String, in files: ArchivedFiles) {
        guard let unit = Self.path(of: service, in: files.archive) else { return nil }
        var dropIns: [Substring: String] = [:]
        for folder in Self.folders.reversed().map({ "\($0)/\(service).service.d/" }) {
            for path in files.archive.entries.map(\.absolutePath)
            where path.hasPrefix(folder) && path.hasSuffix(".conf") {
                dropIns[path.dropFirst(folder.count)] = path
            }
        }
        self.files = files
        paths = [unit] + dropIns.sorted { $0.key < $1.key }.map(\.value)
        settings = paths.flatMap { path in
            let code = (files.text(of: path) ?? "").lines.filter { $0.prefixMatch(of: /\s*[#;]/) == nil }
            return code.asText.replacing("\\\n", with: " ").lines.map { (path, $0) }
        }
    }

    /// The values of a key with their files; an empty value resets the list.
    private func values(of key: String) -> [(path: String, value: String)] {
        var found: [(path: String, value: String)] = []
        for (path, line) in settings {
            guard let setting = line.wholeMatch(of: /\s*(\w+)\s*=\s*(.*?)\s*/), setting.1 == key else { continue }
            found = setting.2.isEmpty ? [] : found + [(path, String(setting.2))]
        }
        return found
    }

    /// The binary that the service starts.
    var program: String? { values(of: "ExecStart").last?.value.words.first.map { String($0.drop { $0 != "/" }) } }

    /// A backup has no binaries, so a program that it has is a script.
    func startsBinary(named name: String) -> Bool {
        program.map { $0.hasSuffix("/" + name) && files.archive.file(at: $0) == nil } ?? false
    }

    /// The file that names `program`.
    var fileOfProgram: String? { values(of: "ExecStart").last?.path }

    var user: String { values(of: "User").last?.value ?? "root" }
    var group: String? { values(of: "Group").last?.value }

    var startsContainer: Bool {
        ["ExecStartPre", "ExecStart", "ExecStop"].flatMap(values).contains {
            $0.value.contains(/\/(docker|podman|nerdctl)\s/)
        }
    }

    /// Also those that the archive lacks.
    var environmentFiles: [String] { values(of: "EnvironmentFile").map { String($0.value.trimmingPrefix("-")) } }

    /// Everything that gives the binary a flag or a variable.
    var texts: [String] {
        ["Environment", "ExecStart"].flatMap(values).map(\.value) + environmentFiles.compactMap(files.text)
    }

    /// The unit and its drop-ins, to be written on a new host.
    var unitFiles: [RebuiltFiles.File] {
        paths.compactMap { path in
            guard let text = files.text(of: path), let entry = files.archive.file(at: path) else { return nil }
            return RebuiltFiles.File(path: path, text: text, mode: String(entry.mode, radix: 8))
        }
    }
}
