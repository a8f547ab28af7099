import ArgumentParser
import ClusterModel
import FoundationEssentials
import Glibc

/// `manual --output DIR`: writes the manual pages, for packages.
struct ManualCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "manual",
        abstract: "Write manual pages of Rollbook, its commands and its runbooks.",
        shouldDisplay: false
    )

    @Option(help: "Folder to write the pages into; it must exist.") var output: String

    func run() throws {
        let folder = try Surroundings.current().absolute(output)
        for page in ManualPage.all(of: try .program(), runbooks: try RunbookSource.shipped()) {
            let path = "\(folder)/\(page.name)"
            do {
                try Data(page.text.utf8).write(to: URL(filePath: path), options: .atomic)
            } catch {
                throw OperatorMessage(.storage, at: path, "cannot write it: \(error)", next: "mkdir -p \(output)")
            }
            // Every user must be able to read manual pages, whatever the process's umask is.
            _ = unsafe chmod(path, 0o644)
            Terminal.answer(page.name)
        }
    }
}
