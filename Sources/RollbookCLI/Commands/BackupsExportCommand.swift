import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps
import FoundationEssentials
import RunEngine
import SystemPackage

/// `backups export [ID] --out FOLDER`: the objects of a backup as YAML, one file for each resource.
struct BackupsExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Write the objects of a backup as YAML files, one for each resource.",
        discussion: "Files are named GROUP/RESOURCE.yaml, with core for the group without a name. Events are left out."
    )

    @OptionGroup var backup: OpenedBackupOptions
    @Option(help: "New folder for the files.") var out: String
    @Option(name: .shortAndLong, help: "Only the objects of this namespace.") var namespace: String?

    func validate() throws {
        guard namespace.map({ $0.wholeMatch(of: /[a-z0-9]([a-z0-9-]*[a-z0-9])?/) != nil }) ?? true else {
            throw ValidationError("--namespace takes the name of one namespace")
        }
    }

    func run() async throws {
        let folder = FilePath(try Surroundings.current().absolute(out))
        guard !FileManager.default.fileExists(atPath: folder.string) else {
            throw OperatorMessage(.refused, at: folder.string, "already exists", next: "name a new folder with --out")
        }
        let chosen = try backup.choose(deadline: .minutes(120))
        let export = Export(folder: folder, namespace: namespace, withSecrets: backup.secrets)
        let (files, missing) = try await OfflineAPIServer.open(
            chosen.id,
            in: chosen.store,
            chosen.access,
            withSecrets: backup.secrets
        ) {
            try await export.write(from: $0)
        }
        guard files > 0 || !missing.isEmpty else {
            throw OperatorMessage(
                .usage,
                at: chosen.id.text,
                "the backup has no objects" + (namespace.map { " in the namespace \($0)" } ?? ""),
                next: "rollbook backups kubectl \(chosen.id) -- get namespaces"
            )
        }
        Terminal.answer(
            "\(chosen.id): \(files) files in \(folder)\(backup.secrets ? "" : ", without Secrets (--secrets)")"
        )
        guard missing.isEmpty else {
            throw OperatorMessage(.partial, at: chosen.id.text, "not exported: \(missing.joined(separator: "; "))")
        }
    }
}

private struct Export: Sendable {
    let folder: FilePath
    let namespace: String?
    let withSecrets: Bool

    /// Returns how many files there are, and which resources could not be listed.
    func write(from server: OfflineAPIServer) async throws -> (files: Int, missing: [String]) {
        let kubectl = try await OfflineKubectl(of: server)
        var files = 0
        var missing: [String] = []
        for resource in try await ServedResources(of: server).resources where isWanted(resource) {
            do {
                guard try await server.hasObjects(of: resource, in: namespace) else { continue }
                try await write(resource, with: kubectl)
                files += 1
            } catch let problem as OperatorMessage where problem.code == .stepFailed {
                missing.append("\(resource.fullName): \(problem.event)")
            }
        }
        return (files, missing)
    }

    private func isWanted(_ resource: ServedResource) -> Bool {
        let leftOut = ["events", "events.events.k8s.io"] + (withSecrets ? [] : ["secrets"])
        return !leftOut.contains(resource.fullName) && (namespace == nil || resource.isNamespaced)
    }

    /// Gives the file its final name only when it is complete.
    private func write(_ resource: ServedResource, with kubectl: OfflineKubectl) async throws {
        // The names come from a binary that was copied from a host, so they are not trusted.
        let names = [resource.group.isEmpty ? "core" : resource.group, resource.name]
        guard names.allSatisfy({ $0.wholeMatch(of: /[a-z0-9][a-z0-9.-]*/) != nil }) else {
            throw OperatorMessage(.stepFailed, "its name cannot be used as a file name")
        }
        let path = folder.appending(names[0]).appending(names[1] + ".yaml").string
        let part = path + ".part"
        func storing<Value>(_ work: () throws -> Value) throws(OperatorMessage) -> Value {
            do { return try work() } catch { throw OperatorMessage(.storage, at: path, "cannot write it: \(error)") }
        }
        let file = try storing {
            try FileManager.default.createDirectory(
                atPath: folder.appending(names[0]).string,
                withIntermediateDirectories: true
            )
            return try FileDescriptor.open(
                FilePath(part),
                .writeOnly,
                options: [.create, .exclusiveCreate, .closeOnExec],
                permissions: .ownerReadWrite
            )
        }
        defer {
            try? file.close()
            try? FileManager.default.removeItem(atPath: part)
        }
        let scope = namespace.map { "--namespace=\($0)" } ?? "--all-namespaces"
        let answer = try await kubectl.run(["get", resource.kubectlName, scope, "--output=yaml"]) { piece in
            _ = try storing { try file.writeAll(piece) }
        }
        guard answer.exitCode == 0 else { throw OperatorMessage(.stepFailed, answer.complaint) }
        try storing { try FileManager.default.moveItem(atPath: part, toPath: path) }
    }
}
