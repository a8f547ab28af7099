import ClusterModel
import RunEngine

/// Everything that `advise` reads; each part is a value, or the reason why it could not be read.
struct AdviceFacts: Sendable {
    typealias Seen<Value> = Result<Value, OperatorMessage>
    typealias OfHosts<Value> = [(host: Host, value: Seen<Value>)]

    var cluster: Cluster
    var now: UTCMoment
    var nodes: Seen<ClusterNodes.Value>
    var load: Seen<ClusterLoad.Value>
    var members: OfHosts<EtcdStatus.Value> = []
    var activity: OfHosts<EtcdActivity.Value> = []
    var hardware: OfHosts<HardwareSize.Value> = []
    /// The settings of the masters.
    var settings: OfHosts<NodeSettings.Value> = []
    /// The types of the authorizers in the file of `--authorization-config`, for masters that have one.
    var authorizers: [HostName: Seen<[String]>] = [:]
    /// The type of the provider that Secrets are written with.
    var secretProviders: OfHosts<String> = []
    var exposure: OfHosts<NodeExposure.Value> = []
    /// The URL of the proxy for the API that each worker has.
    var workerProxy: String?
}

extension AdviceFacts {
    init(_ named: Cluster, _ cache: FactCache, now: UTCMoment) async {
        await cache.prefetch(Self.requests(in: named))
        let layout = await ClusterLayout(of: Self.hostsOfLayout(in: named), cache.reader(of: named))
        let cluster = await layout.cluster.placingEtcd(by: cache)
        let (facts, paths, masters) = (cache.reader(of: cluster), cluster.paths, cluster.hosts(in: .master))
        func look<F: Fact>(at fact: F, on host: Host) async -> Seen<F.Value> {
            switch await facts.look(at: fact, on: host.name) {
            case .seen(let value): .success(value)
            case .couldNotLook(let why): .failure(OperatorMessage(why.code, "\(host.name): \(why.event)"))
            }
        }
        func look<F: Fact>(on hosts: [Host], at fact: (Host) -> F) async -> OfHosts<F.Value> {
            var all: OfHosts<F.Value> = []
            for host in hosts { all.append((host, await look(at: fact(host), on: host))) }
            return all
        }
        do {
            let api = try await KubernetesAPI.chosen(facts)
            let (nodes, load) = (
                await look(at: ClusterNodes(api), on: api.master), await look(at: ClusterLoad(api), on: api.master)
            )
            self.init(cluster: cluster, now: now, nodes: nodes, load: load)
        } catch {
            let why = OperatorMessage.refusal("no API server is known to be ready")
            self.init(cluster: cluster, now: now, nodes: .failure(why), load: .failure(why))
        }
        workerProxy = layout.workerProxy
        members = await look(on: cluster.etcdHosts) { _ in EtcdStatus(pki: paths.pki) }
        activity = await look(on: cluster.etcdHosts) { _ in EtcdActivity(paths) }
        hardware = await look(on: masters) { _ in HardwareSize() }
        settings = await look(on: masters) { _ in NodeSettings(paths) }
        exposure = await look(on: cluster.nodes, at: NodeExposure.init)
        secretProviders = await look(on: masters) { _ in EncryptionConfiguration.fact(paths) }.map { host, files in
            (host, files.flatMap { Self.secretProvider(in: $0, on: host) })
        }
        for (host, found) in settings {
            guard let server = (try? found.get())?[.apiServer], let file = server.flags["authorization-config"]?.last
            else { continue }
            let texts = await look(at: FileTexts([server.hostPath(of: file) ?? file]), on: host)
            authorizers[host.name] = texts.flatMap { Self.authorizers(in: $0, on: host) }
        }
    }

    private static func hostsOfLayout(in cluster: Cluster) -> [Host] {
        cluster.hosts(in: .master) + cluster.hosts(in: .worker).prefix(1)
    }

    private static func requests(in cluster: Cluster) -> [FactRequest] {
        let paths = cluster.paths
        let ofMasters = cluster.hosts(in: .master).map(\.name).flatMap {
            [
                FactRequest(HardwareSize(), on: $0), FactRequest(NodeSettings(paths), on: $0),
                FactRequest(EncryptionConfiguration.fact(paths), on: $0),
            ]
        }
        let ofMembers = cluster.etcdHosts.map(\.name).flatMap {
            [FactRequest(EtcdStatus(pki: paths.pki), on: $0), FactRequest(EtcdActivity(paths), on: $0)]
        }
        return KubernetesAPI.facts(in: cluster) + ofMasters + ofMembers
            + ClusterLayout.facts(on: hostsOfLayout(in: cluster), in: cluster)
            + cluster.nodes.map { FactRequest(NodeExposure(of: $0), on: $0.name) }
    }

    /// Returns the first provider of the first group that covers Secrets, because the API server writes with that provider.
    static func secretProvider(in files: [String: String], on host: Host) -> Seen<String> {
        guard let (path, text) = files.first else { return .success("identity") }
        guard let groups = (try? JSONValue(yaml: text))?["resources"]?.arrayValue else {
            return .failure(.refusal("\(host.name): \(path) cannot be parsed"))
        }
        let covering = groups.first { group in
            (group["resources"]?.arrayValue ?? []).contains { ["secrets", "*.", "*.*"].contains($0.stringValue) }
        }
        return .success(covering?["providers"]?.arrayValue?.first?.objectValue?.keys.first ?? "identity")
    }

    private static func authorizers(in files: [String: String], on host: Host) -> Seen<[String]> {
        guard let text = files.first?.value, let all = (try? JSONValue(yaml: text))?["authorizers"]?.arrayValue else {
            return .failure(.refusal("\(host.name): the file of --authorization-config cannot be read"))
        }
        return .success(all.compactMap { $0["type"]?.stringValue })
    }

    /// Throws unless every host could be read, because a rule is met only if every host is known to meet it.
    static func requireAll<Value>(_ hosts: OfHosts<Value>) throws(OperatorMessage) {
        for (_, value) in hosts { _ = try value.get() }
    }

    /// Returns the faults on the hosts that could be read; if there are none, throws unless every host could be read.
    static func faults<Value>(
        on hosts: OfHosts<Value>,
        _ fault: (Host, Value) throws(OperatorMessage) -> String?
    ) throws(OperatorMessage) -> String? {
        var found: [(text: String, hosts: [String])] = []
        var unseen: OperatorMessage?
        for (host, value) in hosts {
            do {
                guard let text = try fault(host, try value.get()) else { continue }
                if let place = found.firstIndex(where: { $0.text == text }) {
                    found[place].hosts.append(host.name.text)
                } else {
                    found.append((text, [host.name.text]))
                }
            } catch { unseen = unseen ?? error }
        }
        if found.isEmpty, let unseen { throw unseen }
        return found.isEmpty ? nil : found.map { "\($0.hosts.briefly): \($0.text)" }.joined(separator: "; ")
    }
}

extension [String] {
    /// The first three, and how many more there are.
    var briefly: String { Array(prefix(3)).listed + (count > 3 ? " and \(count - 3) more" : "") }
}
