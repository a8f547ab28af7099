import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps
import RunEngine

/// `backups serve [ID]`: keeps an API server with a backup's data open on the loopback, and prints a kubeconfig for it.
struct BackupsServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: "Serve a backup read-only on the loopback, and print a kubeconfig for kubectl, helm or k9s.",
        discussion: """
            The kubeconfig holds no secret: it names a token file that only you can read. However the command ends, \
            the servers end with it, and their data and the token are gone.
            """
    )

    @OptionGroup var backup: OpenedBackupOptions
    @Option(help: "Port on 127.0.0.1 (else any free one).") var port: Int?
    @Option(name: .customLong("for"), help: "End after this time.") var time = "1h"

    /// The time allowed for opening the backup, in addition to the time for which it is served.
    private static let startLimit = Duration.minutes(30)

    func validate() throws {
        guard (1...65535).contains(port ?? 1) else { throw ValidationError("--port takes a number from 1 to 65535") }
    }

    func run() async throws {
        guard let span = parseDuration(time), span > .zero else {
            throw OperatorMessage(.usage, at: "--for \(time)", "is not a time, such as 20m or 8h")
        }
        let chosen = try backup.choose(deadline: Self.startLimit + span)
        let (id, store, access, withSecrets) = (chosen.id, chosen.store, chosen.access, backup.secrets)
        try await WorkroomDoor.open(
            from: port ?? 0,
            to: OfflineAPIServer.port,
            in: store,
            scratch: access.time.newBackupID(),
            access
        ) {
            door in
            try await OfflineAPIServer.open(id, in: store, access, withSecrets: withSecrets, door: door) { server in
                let configuration = OfflineKubectl.configuration(
                    "backup-\(id)",
                    port: door.port,
                    certificates: try await server.certificates,
                    tokenFile: try door.keep(server.token, as: "token")
                )
                try Terminal.machineAnswer(configuration)
                Terminal.error(
                    "serving \(id) read-only on 127.0.0.1:\(door.port), \(withSecrets ? "with" : "without") Secrets, "
                        + "for \(span.brief); Ctrl-C ends it"
                )
                try await server.keepRunning(for: span)
            }
        }
    }
}
