import ClusterModel
import RunEngine

/// Reads pods and workloads through one master, with as few requests as it can.
struct ApplicationReader {
    /// Beyond so many nodes or namespaces, one list of all pods is cheaper.
    private static let mostLists = 25

    let api: KubernetesAPI
    private let cache: FactCache
    private let facts: any FactReader

    init(_ cache: FactCache, of cluster: Cluster, avoiding host: HostName? = nil) async throws {
        self.cache = cache
        facts = cache.reader(of: cluster)
        api = try await KubernetesAPI.chosen(facts, avoiding: host, orItself: true)
    }

    func read<F: Fact>(_ fact: F) async throws -> F.Value { try await facts.read(fact, on: api.master.name) }

    func lists(on nodes: Set<String>) -> [ClusterPods] {
        nodes.count > Self.mostLists ? [ClusterPods(api)] : nodes.sorted().map { ClusterPods(api, on: $0) }
    }

    func lists(in namespaces: Set<String>) -> [ClusterPods] {
        namespaces.count > Self.mostLists ? [ClusterPods(api)] : namespaces.sorted().map { ClusterPods(api, in: $0) }
    }

    func pods(_ lists: [ClusterPods]) async throws -> [PodEntry] {
        await cache.prefetch(lists.map { FactRequest($0, on: api.master.name) })
        var pods: [PodEntry] = []
        for list in lists { pods += try await read(list).pods }
        return pods
    }

    /// The state with these pods; `namespaces` is empty for the workloads of all.
    func state(with pods: [PodEntry], workloadsIn namespaces: Set<String>) async throws -> ApplicationState {
        ApplicationState(
            nodes: try await read(ClusterNodes(api)),
            workloads: try await read(ClusterWorkloads(api, in: namespaces)),
            pods: pods
        )
    }

    func add(_ namespaces: Set<String>, to state: inout ApplicationState) async throws {
        state.replacePods(in: namespaces, with: try await pods(lists(in: namespaces)))
    }

    /// Asks whether these pods are still wanted, if a custom resource owns them; without an answer, they are.
    func addOwners(of lacking: [TurnBaseline.Pods], to state: inout ApplicationState) async {
        for entry in lacking {
            guard let group = entry.group else { continue }
            let look = await facts.look(at: CustomOwner(entry.owner, group: group, api), on: api.master.name)
            if case .seen(let owner) = look { state.desiredByOperator[entry.owner] = owner.desired }
        }
    }

    func boots(of hosts: [HostName]) async -> [HostName: String] {
        await cache.prefetch(hosts.map { FactRequest(HostIdentity(), on: $0) })
        var boots: [HostName: String] = [:]
        for host in hosts {
            // Another finding reports a host that does not answer.
            if case .seen(let identity) = await facts.look(at: HostIdentity(), on: host) {
                boots[host] = identity.bootID
            }
        }
        return boots
    }

    /// Turns a failure of `body` into the reason why nothing was seen.
    static func look<Value>(_ body: () async throws -> Value) async -> Look<Value> {
        do { return .seen(try await body()) } catch {
            let message = (error as? FactFailure)?.message ?? error as? OperatorMessage
            return .couldNotLook(message ?? OperatorMessage(.fault, "\(error)"))
        }
    }
}

extension ClusterNodes.Value {
    /// The hosts that are nodes, by the names of their nodes.
    func names(of hosts: [Host]) -> [String: HostName] {
        Dictionary(hosts.compactMap { host in node(of: host).map { ($0.name, host.name) } }) { $1 }
    }
}

extension [PodEntry] {
    /// Where the pods of custom resources are, which have no status to count them by.
    var namespacesOfOperators: Set<String> { Set(filter { $0.isOfOperator && $0.isReady }.map(\.namespace)) }
}
