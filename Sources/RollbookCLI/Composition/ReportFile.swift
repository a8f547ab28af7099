import ClusterModel
import LocalFiles
import SystemPackage

/// A report file that only its owner can read, because it contains data from the journal.
///
/// Guarantee: a reader finds either the old file or the complete new one. A regular file is replaced; anything else with that name is left
/// alone.
struct ReportFile {
    private let path: FilePath
    private let shown: String

    init(_ path: String) {
        self.path = FilePath(path)
        shown = path
    }

    /// - Throws: `usage` if the path is not a regular file, `security` for a symbolic link, `storage` if it cannot be written.
    func write(_ text: String) throws(OperatorMessage) {
        try checkName()
        do {
            try publish(
                Array(text.utf8),
                as: path.name,
                in: path.folder,
                mode: .privateFile,
                writer: "\(processNumber)"
            )
        } catch {
            throw OperatorMessage(.storage, at: shown, "cannot write it: \(error)", state: "Nothing was stored")
        }
    }

    private func checkName() throws(OperatorMessage) {
        let attributes: Stat
        do throws(Errno) { attributes = try Stat(path, followTargetSymlink: false) } catch {
            guard error == .noSuchFileOrDirectory else {
                throw OperatorMessage(.storage, at: shown, "cannot access it: \(error)", state: "Nothing was stored")
            }
            return
        }
        switch attributes.type {
        case .regular: return
        case .directory: throw refusal(.usage, "is a folder")
        case .symbolicLink: throw refusal(.security, "is a symbolic link")
        default: throw refusal(.usage, "is not a regular file")
        }
    }

    private func refusal(_ code: ExitCode, _ event: String) -> OperatorMessage {
        OperatorMessage(
            code,
            at: shown,
            event,
            state: "Nothing was stored",
            next: "name a file: rollbook show --html FILE"
        )
    }

}
