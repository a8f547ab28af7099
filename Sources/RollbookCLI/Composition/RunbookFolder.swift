import Manifests
import ClusterModel
import ClusterSteps
import FoundationEssentials
import RunEngine
import SystemPackage

/// Files that steps name: beside their runbook, or in the current folder when the name comes from the command line.
struct RunbookFolder: RunbookFiles {
    let surroundings: Surroundings
    /// The values of inputs from the command line.
    var given: Set<String> = []

    func path(of name: String, namedIn runbook: SourceLocation) throws -> String {
        if name.hasPrefix("/") { return name }
        if given.contains(name) || runbook.file.hasSuffix(RunbookSource.builtInMark) {
            return surroundings.absolute(name)
        }
        let folder = surroundings.absolute(runbook.file).split(separator: "/").dropLast().joined(separator: "/")
        return "/\(folder)/\(name)"
    }

    func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }

    func read(_ path: String) throws -> [UInt8] {
        guard let status = try? Stat(FilePath(path), followTargetSymlink: true), status.type != .directory else {
            throw OperatorMessage(.invalidInput, at: path, "there is no such file")
        }
        guard status.size <= PutFile.longestFile else {
            throw OperatorMessage(.invalidInput, at: path, "it has more than \(PutFile.longestFile >> 10) KiB")
        }
        guard let data = FileManager.default.contents(atPath: path) else {
            throw OperatorMessage(.invalidInput, at: path, "it cannot be read")
        }
        return Array(data)
    }
}

extension RunbookFolder: InputFiles {
    func isFolder(_ path: String) -> Bool? {
        var isFolder = false
        return FileManager.default.fileExists(atPath: surroundings.absolute(path), isDirectory: &isFolder)
            ? isFolder : nil
    }
}

extension RunbookFolder: OperatorFiles {
    func write(_ text: String, to path: String) throws {
        let file = URL(filePath: path)
        do {
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try Data(text.utf8).write(to: file, options: .atomic)
        } catch {
            throw OperatorMessage(.storage, at: path, "it cannot be written")
        }
    }
}

extension RunbookFolder: SettingsFiles {
    func settings(at path: String) throws -> ControlPlaneSettings {
        let bytes = try ManifestFile.read(path)
        do { return try SettingsLoader.load(bytes, path: path) } catch {
            for diagnostic in error.diagnostics { Terminal.error(diagnostic.rendered) }
            throw CommandEnding(error.diagnostics)
        }
    }
}
