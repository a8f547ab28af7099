import ClusterModel
import RunEngine

/// Whether a host can read and write through the VIP with its admin.conf.
struct AvailabilityProbe: Fact {
    static let name = "availability.means"
    private let kubernetes: String

    init(_ cluster: Cluster) { kubernetes = cluster.paths.kubernetes }

    struct Value: Codable, Sendable, Hashable {
        /// What it lacks; nil when it can.
        let missing: String?
    }

    var command: RemoteCommand { RemoteCommand(Script.availabilityProbe, [kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let said = answer.text.split(separator: "\n").last.map(String.init) ?? "it does not answer"
        return Value(missing: said == "well" ? nil : said)
    }
}

/// What is done with the transient unit that measures, all by one script on its host.
enum AvailabilityScript: String {
    case start, look, stop
    /// Ends it, and prints its count.
    case report
    /// The same, for a master that another one takes over from.
    case relieve

    func run(on host: Host, in context: StepContext, for limit: Duration = .zero) async throws -> CommandResult {
        let cluster = context.cluster
        let command = command(
            context.availabilityUnit,
            kubernetes: cluster.paths.kubernetes,
            server: cluster.vipURL ?? "",
            for: limit
        )
        return try await context.connection(to: host).run(command, limits: CommandLimits(deadline: .seconds(60)))
    }

    func command(
        _ unit: String,
        kubernetes: String,
        server: String,
        below folder: String = "/run",
        for limit: Duration = .zero
    ) -> RemoteCommand {
        RemoteCommand(
            Script.availability,
            [
                rawValue, unit, kubernetes, server, Script.availabilityLoop.description, folder,
                "\(limit.components.seconds)",
            ]
        )
    }
}
