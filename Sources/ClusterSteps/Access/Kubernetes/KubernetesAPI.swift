import ClusterModel
import RunEngine

/// Access to Kubernetes: kubectl on one master, talking to that master's own API server.
///
/// Requests never use the VIP or the host that is being changed, because an answer must not depend on what is about to restart. admin.conf
/// stays on the master. kubeadm's serving certificate covers each master's address but not 127.0.0.1, so requests go to the address that
/// the API server advertises.
struct KubernetesAPI: Sendable, Hashable {
    /// Where kubectl runs, and whose API server it asks.
    let master: Host
    private let kubernetes: String
    private let port: Int

    init(on master: Host, in cluster: Cluster) {
        self.master = master
        kubernetes = cluster.paths.kubernetes
        port = cluster.apiPort
    }

    /// The facts that `chosen` reads, for prefetching.
    static func facts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts(in: .master).map { FactRequest(APIServerReadiness(of: $0, in: cluster), on: $0.name) }
    }

    /// The first master in inventory order that is not `host` and whose own API server is ready; `host` itself where it is the
    /// only master.
    ///
    /// With `orItself`, the host's own API server is used if no other is ready, so that a change on the host can be rolled back.
    ///
    /// With `takingTurns`, each worker starts with a different master, which spreads long parallel operations over the masters.
    ///
    /// - Throws: `OperatorMessage` with code `refused` that names the problem of each master.
    static func chosen(
        _ facts: any FactReader,
        avoiding host: HostName? = nil,
        orItself: Bool = false,
        takingTurns: Bool = false
    ) async throws -> KubernetesAPI {
        let masters = facts.cluster.hosts(in: .master)
        let others = masters.filter { $0.name != host }
        var candidates = others.isEmpty ? masters : others
        if takingTurns, let turn = facts.cluster.hosts(in: .worker).firstIndex(where: { $0.name == host }) {
            let first = turn % max(1, candidates.count)
            candidates = Array(candidates[first...] + candidates[..<first])
        }
        if orItself { candidates += masters.filter { !candidates.contains($0) } }
        var lacking: [Obstacle] = []
        var isAnyUnseen = false
        for master in candidates {
            do {
                let seen = try await facts.read(APIServerReadiness(of: master, in: facts.cluster), on: master.name)
                guard let problem = seen.problem else { return KubernetesAPI(on: master, in: facts.cluster) }
                lacking.append(
                    Obstacle(problem, next: Diagnosis.log(of: "kube-apiserver", on: master.name)).on(master.name)
                )
            } catch {
                isAnyUnseen = true
                lacking.append(Obstacle(unseen: master.name, error.message))
            }
        }
        let state = isAnyUnseen ? "is known to be ready" : "is ready"
        let which = host.map { "no API server besides \($0)'s \(state)" } ?? "no API server \(state)"
        let why = lacking.isEmpty ? "the inventory has no master" : lacking.refusal().event
        throw OperatorMessage(.refused, "\(which): \(why)", next: lacking.first?.next)
    }

    /// A script that asks this master's API server; its first four values are those of `set_up_kubectl`.
    ///
    /// `limit` is how long one kubectl may take before it is killed; a request within it may take 20 s, or as long as that.
    func command(
        _ script: StaticString,
        with arguments: [String] = [],
        limit: Duration = .seconds(30)
    ) -> RemoteCommand {
        RemoteCommand(
            script,
            [kubernetes, master.clusterAddress, String(port), String(max(1, limit.components.seconds))] + arguments
        ).using(.flags(in: kubernetes))
    }

    /// A fact's script that calls `set_up_api`; `limit` is for each request, and so for each page of a list.
    func reading(_ script: StaticString, with arguments: [String] = [], limit: Duration = .seconds(20)) -> RemoteCommand
    {
        command(script, with: arguments, limit: limit).using(.credentials(in: kubernetes))
    }

    /// kubectl's last error message, ignoring its log lines; nil if there is none.
    static func complaint(_ errorOutput: String) -> String? {
        let lines = errorOutput.split(separator: "\n").map { $0.drop { $0 == " " } }
        let spoken = lines.filter { !$0.isEmpty && !isLogLine($0) }
        return (spoken.last { !$0.hasPrefix("There are pending") } ?? spoken.last).map(String.init)
    }

    /// `E1120 23:02:39.690196    2334 memcache.go:265] …`, as klog writes.
    private static func isLogLine(_ line: Substring) -> Bool {
        guard let first = line.first, "EIWF".contains(first) else { return false }
        return line.dropFirst().prefix(4).count == 4 && line.dropFirst().prefix(4).allSatisfy(\.isNumber)
    }
}

extension KubernetesAPI {
    /// Runs a command made by `command` on the master, over a step's connections.
    ///
    /// Use this only for repeatable commands: if the connection is lost, it is unknown whether the command ran.
    ///
    /// - Returns: what it printed, whatever its exit code.
    func run(
        _ command: RemoteCommand,
        in context: StepContext,
        deadline: Duration = .seconds(60)
    ) async throws -> CommandResult {
        try await context.connection(to: master).run(command, limits: CommandLimits(deadline: deadline))
    }

    /// Like `run`, for commands that have to end with 0.
    ///
    /// - Throws: `OperatorMessage` with code `stepFailed` and kubectl's own error message.
    func output(
        of command: RemoteCommand,
        in context: StepContext,
        deadline: Duration = .seconds(60)
    ) async throws -> String {
        let result = try await run(command, in: context, deadline: deadline)
        guard result.succeeded else {
            let said = result.exitCode == 124 ? "kubectl timed out and was killed" : nil
            throw OperatorMessage(
                .stepFailed,
                said ?? Self.complaint(result.errorOutput.text)
                    ?? "kubectl on \(master.name) ended with \(result.exitCode)"
            )
        }
        return result.output.text
    }
}
