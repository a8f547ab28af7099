import BackupStore
import ClusterModel
import RunEngine

/// `kubernetes.resources`: an archive of all API objects, one JSON file per kind, for looking up or restoring single objects.
///
/// A whole cluster is restored from the etcd snapshots instead. The archive has every kind that API discovery lists, including custom
/// resources; `kubectl get all` covers only a dozen kinds. Events and metrics are skipped, and so are Secrets if the backup is not
/// encrypted. Objects are in the API server's preferred version, without `managedFields` (as in kubectl since 1.21). A kind that cannot be
/// listed is reported as missing, and does not fail the step.
struct CollectResources: Step {
    static let kind = "kubernetes.resources"
    static let summary = "Archive of all objects of Kubernetes, as JSON"
    static let stepClass = StepClass.idempotent
    /// The step only copies, and changes nothing that runs on any host.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    @Parameter("the timeout for listing 500 objects of a kind") var patience = Duration.minutes(1)

    struct Output: Codable, Sendable {
        let master: HostName
        let archive: StoredArchive
        let withSecrets: Bool
        let missing: [MissingKind]
    }

    struct MissingKind: Codable, Sendable, Hashable {
        let name: String
        let why: String
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        KubernetesAPI.facts(in: target.cluster)
            + target.cluster.hosts(in: .master).map { FactRequest(KubernetesClient(target.cluster.paths), on: $0.name) }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let api: KubernetesAPI
        do { api = try await KubernetesAPI.chosen(facts) } catch let message as OperatorMessage {
            return .warning("no objects are archived: \(message.event)")
        }
        let client = try await facts.read(KubernetesClient(facts.cluster.paths), on: api.master.name)
        if let problem = client.problem { return .noop("\(api.master.name) has \(problem)") }
        let secrets = facts.cluster.backup.encrypts ? "" : ", without Secrets, as the backup is not encrypted"
        return .change([
            PlannedChange(
                "archive all objects of Kubernetes through \(api.master.name)\(secrets)",
                commands: ["kubectl api-resources --verbs=list -o name", "kubectl get KIND -A -o json (each)"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let staged = try await context.stagedBackup()
        guard let label = HostName("resources") else { throw StepFault("'resources' cannot name a file") }
        let name = BackupFileName.clusterArchive(named: label)
        try staged.remove(name)
        let api = try await KubernetesAPI.chosen(context.freshFacts())
        let policy = context.target.cluster.backup
        let withSecrets = policy.encrypts
        let command = api.command(
            Script.collectResources,
            with: [context.run.text, withSecrets ? "with-secrets" : "without-secrets"],
            limit: patience
        )
        context.progress("listing all objects through \(api.master.name)")
        let connection = try await context.connection(to: api.master)
        let file = try staged.create(name)
        let sink = StagedFileSink(file: file)
        let result: CommandResult
        do {
            result = try await connection.download(command, to: sink, limits: CommandLimits(deadline: .seconds(3600)))
            guard result.exitCode == 0 else {
                let reason =
                    KubernetesAPI.complaint(result.errorOutput.text) ?? "the script ended with \(result.exitCode)"
                throw OperatorMessage(.stepFailed, at: api.master.name.text, reason)
            }
            _ = try file.finish()
        } catch {
            try? file.discard()
            throw sink.cause(of: error)
        }
        let entries = try staged.entries(of: name)
        let workspace = try context.service(BackupWorkspace.self)
        let encryption = try await AgeEncryption.required(by: policy, tools: workspace.tools, time: context.time)
        return Output(
            master: api.master.name,
            archive: StoredArchive(
                host: nil,
                kind: .cluster,
                file: try await staged.seal(name, with: encryption, time: context.time),
                entries: entries
            ),
            withSecrets: withSecrets,
            missing: Self.missing(result.errorOutput.text)
        )
    }

    /// Parses the lines `missing NAME WHY` in the script's output.
    static func missing(_ text: String) -> [MissingKind] {
        text.split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: true)
            guard words.count > 1, words[0] == "missing" else { return nil }
            return MissingKind(
                name: String(words[1]),
                why: words.count > 2 ? String(words[2]) : "kubectl did not say why"
            )
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "an archive is simply made again")
    }
}
