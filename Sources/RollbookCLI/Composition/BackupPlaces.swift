import BackupStore
import ClusterModel
import ClusterSteps
import FoundationEssentials
import Manifests
import RemoteShell
import RunEngine
import SSHTransport

/// Opens the places for copies with the admin machine's own SSH connections and binaries.
struct BackupPlaces: CopyPlaces {
    let connections: any HostConnections
    let surroundings: Surroundings

    func open(_ copy: BackupCopy) throws -> any CopyPlace {
        if let ssh = copy.ssh {
            // The role does not affect a connection, and the host is not part of the cluster.
            let host = Host(name: copy.name, role: .worker, ssh: ssh)
            return FolderPlace(copy.path) { try await connections.connection(to: host) }
        }
        return try RclonePlace(
            remote: copy.path,
            configuration: copy.rcloneConfig ?? "",
            tools: .standard,
            environment: surroundings.environment,
            time: surroundings.time
        )
    }
}

extension ClusterContext {
    /// What a new admin machine needs to reach the cluster: inventory and host keys, and login keys if the backup is encrypted.
    func ownFiles(withSecrets: Bool) throws -> [(name: String, content: [UInt8])] {
        let bytes = try ManifestFile.read(inventory.path)
        let portable = PortableInventory(bytes, of: inventory, context: try Self.inventoryContext(surroundings).context)
        let hostKeys = Self.knownHostsFiles(of: cluster, surroundings)
            .compactMap { FileManager.default.contents(atPath: $0) }
            .flatMap { [UInt8]($0) + [UInt8(ascii: "\n")] }
        var files = [
            (name: "inventory.yaml", content: portable.map { Array($0.text.utf8) } ?? bytes),
            (name: PortableInventory.knownHosts, content: hostKeys),
        ]
        guard withSecrets, let secrets = portable?.secrets else { return files }
        for (name, path) in secrets.sorted(by: { $0.key < $1.key }) {
            if let data = FileManager.default.contents(atPath: path) {
                files.append((name: name, content: [UInt8](data)))
            }
        }
        return files
    }
}
