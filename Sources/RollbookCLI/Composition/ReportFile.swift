import ClusterModel
import LocalFiles
import SystemPackage

/// A report on its way into a file that only its owner reads, for it holds what the journal holds.
///
/// Guarantee: whoever opens the name finds the old file or all of the new one. A regular file is replaced; what is anything
/// else under that name is left alone.
struct ReportFile {
    private let path: FilePath
    private let shown: String

    init(_ path: String) {
        self.path = FilePath(path)
        shown = path
    }

    /// - Throws: `usage` for a folder or another thing that is no file, `security` for a symbolic link, `storage` when it cannot be
    ///   written.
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
                throw OperatorMessage(.storage, at: shown, "cannot look at it: \(error)", state: "Nothing was stored")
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
