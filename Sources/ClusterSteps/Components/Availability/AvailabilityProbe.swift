import ClusterModel
import RunEngine

/// Whether a host can read and write through the VIP with its admin.conf.
struct AvailabilityProbe: Fact {
    static let name = "availability.means"
    private let kubernetes: String

    init(_ cluster: Cluster) { kubernetes = cluster.paths.kubernetes }

    struct Value: Codable, Sendable, Hashable {
        /// What the host lacks; nil if it can measure.
        let missing: String?
    }

    var command: RemoteCommand { RemoteCommand(Script.availabilityProbe, [kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let lastLine = answer.text.split(separator: "\n").last.map(String.init) ?? "it does not answer"
        return Value(missing: lastLine == "well" ? nil : lastLine)
    }
}

/// The actions of the script that controls the measuring transient unit on a host.
enum AvailabilityScript: String {
    case start, look, stop
    /// Stops the unit, and prints its count.
    case report
    /// Like `report`, for a master that hands the measurement over to another master.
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
