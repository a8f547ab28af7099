package import ClusterModel
import RemoteShell
package import RunEngine

/// What one host or the API returned for a bundle; it still contains secrets, so it never leaves memory.
package struct BundlePart: Sendable {
    /// A host's name, or `_api`, which no host can have.
    package let place: String
    /// Why the part is missing or incomplete; nil if it is complete.
    package private(set) var failure: OperatorMessage?
    /// How far the host's clock is ahead of the admin machine's, in milliseconds; nil if it could not be read.
    package private(set) var clockDifference: Int64?
    var items: [BundleItem] = []

    /// The correction for the times in the host's logs; without a reading of its clock, they stay as they are.
    var ahead: Int64 { clockDifference ?? 0 }

    /// What to collect.
    package struct Extent: Sendable {
        package let since: Duration
        /// The size limit for the logs of one host.
        package let bytes: Int

        package init(since: Duration, bytes: Int) {
            self.since = since
            self.bytes = bytes
        }
    }

    private static let limits = CommandLimits(deadline: .minutes(3), idle: .seconds(45))
    /// Besides its logs a host sends its state and its configuration, each file of a limited size.
    private static let besidesLogs = 16 << 20

    init(place: String, items: [BundleItem] = []) {
        self.place = place
        self.items = items
    }

    /// Collects from all hosts, `parallel` at a time.
    package static func ofHosts(
        in cluster: Cluster,
        _ extent: Extent,
        over connections: any HostConnections,
        parallel: Int,
        time: any TimeSource
    ) async -> [BundlePart] {
        let paths = cluster.paths
        let sizes = ["\(extent.since.components.seconds)", "\(extent.bytes)"]
        let command = RemoteCommand(
            Script.bundleHost,
            [paths.kubernetes] + sizes + [paths.haproxy, paths.keepalived, paths.nginx]
        )
        var parts = cluster.hosts.map { BundlePart(place: $0.name.text) }
        await withTaskGroup(of: (Int, BundlePart).self) { group in
            for (index, host) in cluster.hosts.enumerated() {
                if index >= parallel, let (done, part) = await group.next() { parts[done] = part }
                group.addTask {
                    var part = BundlePart(place: host.name.text)
                    await part.collect(command, from: host, limit: extent.bytes + besidesLogs, connections, time)
                    return (index, part)
                }
            }
            for await (done, part) in group { parts[done] = part }
        }
        return parts
    }

    /// Nodes, pods and events, through a master whose API server is ready.
    package static func ofAPI(
        _ health: ClusterHealth,
        _ extent: Extent,
        over connections: any HostConnections,
        time: any TimeSource
    ) async -> BundlePart {
        var part = BundlePart(place: "_api")
        guard let master = health.readyMasters.first.flatMap(health.cluster.host) else {
            part.failure = OperatorMessage(.unreachable, "no API server is known to be ready")
            return part
        }
        let command = KubernetesAPI(on: master, in: health.cluster).command(
            Script.bundleApi,
            with: ["\(extent.bytes)"],
            limit: .seconds(40)
        )
        await part.collect(command, from: master, limit: extent.bytes * 3 + besidesLogs, connections, time)
        return part
    }

    /// Keeps the items that arrived before a failure.
    private mutating func collect(
        _ command: RemoteCommand,
        from host: Host,
        limit: Int,
        _ connections: any HostConnections,
        _ time: any TimeSource
    ) async {
        let output = CollectingSink(limit: limit)
        var complaint = ""
        do {
            let connection = try await connections.connection(to: host)
            clockDifference = try await Self.clockDifference(over: connection, time)
            complaint = try await connection.download(command, to: output, limits: Self.limits).errorOutput.lastLine
        } catch {
            failure = error.message
        }
        let (items, isComplete) = BundleItem.all(in: output.bytes)
        self.items = items
        if failure == nil, !isComplete {
            failure = OperatorMessage(.stepFailed, complaint.isEmpty ? "its output is incomplete" : complaint)
        }
    }

    /// The host read its clock at some time between request and response, so only a reading outside that interval shows a difference.
    static func clockDifference(
        over connection: any HostConnection,
        _ time: any TimeSource
    ) async throws(TransportError) -> Int64? {
        let asked = time.now.milliseconds
        let command = RemoteCommand(Script.hostMilliseconds)
        let said = try await connection.run(command, limits: CommandLimits(deadline: .seconds(15))).output.text
        let answered = time.now.milliseconds
        guard let shown = Int64(said.words.first ?? ""), (1_000_000_000_000..<9_000_000_000_000).contains(shown) else {
            return nil
        }
        return shown >= asked && shown <= answered ? 0 : shown - (asked + answered) / 2
    }
}
