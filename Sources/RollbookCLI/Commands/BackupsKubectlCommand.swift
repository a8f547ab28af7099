import ArgumentParser
import BackupStore
import ClusterModel
import ClusterSteps

/// `backups kubectl [ID] -- ARGUMENTS`: the cluster's own kubectl, on an API server that has a backup's data.
struct BackupsKubectlCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kubectl",
        abstract: "Look into a backup with kubectl, read-only.",
        discussion: """
            Example: rollbook backups kubectl -- get deploy -A -o yaml

            kubectl runs in isolation, and sees no file of this machine. For many questions, or other tools, use backups serve.
            """
    )

    @OptionGroup var backup: OpenedBackupOptions
    @Argument(parsing: .postTerminator, help: "kubectl's arguments, after --.") var arguments: [String] = []

    func validate() throws {
        guard !arguments.isEmpty else {
            throw ValidationError("kubectl's arguments go after --, as in: -- get deploy -A")
        }
        guard Set(arguments).isDisjoint(with: ["-w", "--watch", "--watch-only"]) else {
            throw ValidationError("a backup does not change, so there is nothing to watch")
        }
    }

    func run() async throws {
        let chosen = try backup.choose(deadline: .minutes(30))
        let answer = try await OfflineAPIServer.open(
            chosen.id,
            in: chosen.store,
            chosen.access,
            withSecrets: backup.secrets
        ) { server in
            try await OfflineKubectl(of: server).run(arguments) {
                try Terminal.machineAnswer(bytes: Array($0), readerMayLeave: true)
            }
        }
        for line in answer.errors.split(separator: "\n") { Terminal.error(String(line)) }
        guard answer.exitCode != 0 else { return }
        throw OperatorMessage(
            .stepFailed,
            at: chosen.id.text,
            "kubectl exited with code \(answer.exitCode)",
            state: "A backup can only be read" + (backup.secrets ? "" : ", and its Secrets only with --secrets")
        )
    }
}
