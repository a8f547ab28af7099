package import BackupStore
import ClusterModel
import FoundationEssentials

/// The cluster's own kubectl, in the room of an API server on a backup.
///
/// It sees no file of this machine.
package struct OfflineKubectl {
    private let room: Workroom
    private let command: [String]

    package init(of server: OfflineAPIServer) async throws {
        room = server.backup.room
        command = try await server.backup.install(.kubectl, server.settings.version).command("kubectl")
        try await room.put(server.token, as: "token")
        let configuration = Self.configuration(
            "backup",
            port: OfflineAPIServer.port,
            certificates: try await server.certificates,
            tokenFile: "../token"
        )
        try await room.require("mkdir .kube")
        try await room.put(configuration, as: ".kube/config")
    }

    /// Passes kubectl's output to `sink` after kubectl has exited.
    package func run(
        _ arguments: [String],
        into sink: (ArraySlice<UInt8>) throws -> Void
    ) async throws -> Workroom.Answer {
        try await room.run(command + arguments, into: sink)
    }

    /// A kubeconfig that holds no secret: whoever cannot read `tokenFile` can do nothing with it.
    package static func configuration(_ name: String, port: Int, certificates: String, tokenFile: String) -> String {
        func quoted(_ text: String) -> String {
            String(decoding: CanonicalJSON.bytes(of: .string(text)), as: UTF8.self)
        }
        return """
            apiVersion: v1
            kind: Config
            current-context: \(quoted(name))
            contexts:
            - name: \(quoted(name))
              context: { cluster: \(quoted(name)), user: \(quoted(name)) }
            clusters:
            - name: \(quoted(name))
              cluster:
                server: https://127.0.0.1:\(port)
                certificate-authority-data: \(Data(certificates.utf8).base64EncodedString())
            users:
            - name: \(quoted(name))
              user: { tokenFile: \(quoted(tokenFile)) }

            """
    }
}
