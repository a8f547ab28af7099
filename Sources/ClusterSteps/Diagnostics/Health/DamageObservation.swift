import ClusterModel
import RunEngine

/// What health reads in addition on hosts where something is down, to choose the repair.
///
/// A healthy cluster is asked none of this. A host that could not be looked at is missing here, and gets no advice.
struct DamageObservation: Sendable {
    /// Of the members that do not answer.
    var installations: [HostName: EtcdInstallation.Value] = [:]
    /// Masters and etcd hosts without any file of a cluster.
    var emptyHosts: Set<HostName> = []
    /// Of the workers whose Node is not Ready.
    var certificates: [HostName: HostCertificates.Value] = [:]
    /// The workers' mirror of the Kubernetes packages, if the masters are empty and have none.
    var mirror: String?
    /// How the cluster is built, by the masters and members that answer.
    var layout: ClusterLayout?

    init() {}

    init(
        after observations: [HostObservation],
        nodes: ClusterNodes.Value?,
        _ cache: FactCache,
        in cluster: Cluster
    ) async {
        let facts = cache.reader(of: cluster)
        let answering = observations.filter { $0.failure == nil }
        let members = answering.filter { $0.etcd?.answers == false }.map(\.host.name)
        let masters = answering.filter { $0.host.has(.master) && $0.api?.isReady != true }.map(\.host.name)
        let workers = answering.map(\.host).filter { $0.role == .worker }
        let notReady = workers.filter { nodes?.node(of: $0)?.isReady == false }.map(\.name)
        let suspects = (masters + members).uniqued
        let (installation, leftovers) = (EtcdInstallation(paths: cluster.paths), ClusterLeftovers(cluster.paths))
        let files = HostCertificates(paths: cluster.paths, address: "")
        let isDamaged = !suspects.isEmpty || !notReady.isEmpty || observations.contains(where: \.isSilent)
        let witnesses = answering.map(\.host).filter {
            isDamaged && ($0.has(.master) || cluster.etcdHosts.contains($0))
        }
        await cache.prefetch(
            members.map { FactRequest(installation, on: $0) } + suspects.map { FactRequest(leftovers, on: $0) }
                + notReady.map { FactRequest(files, on: $0) } + ClusterLayout.facts(on: witnesses, in: cluster)
        )
        if isDamaged { layout = await ClusterLayout(of: witnesses, facts) }
        for host in members {
            if case .seen(let value) = await facts.look(at: installation, on: host) { installations[host] = value }
        }
        for host in suspects {
            if case .seen(let value) = await facts.look(at: leftovers, on: host), value.files.isEmpty {
                emptyHosts.insert(host)
            }
        }
        for host in notReady {
            if case .seen(let value) = await facts.look(at: files, on: host) { certificates[host] = value }
        }
        if let master = masters.first, emptyHosts.isSuperset(of: cluster.hosts(in: .master).map(\.name)) {
            mirror = await Self.mirror(of: workers.prefix(3).map(\.name), for: master, facts)
        }
    }

    /// The address is printed, so the operator sees where the packages would come from.
    ///
    /// An address with a login is left to the operator.
    private static func mirror(of workers: [HostName], for master: HostName, _ facts: any FactReader) async -> String? {
        guard case .seen(let own) = await facts.look(at: KubernetesRepository(), on: master), own.entries.isEmpty else {
            return nil
        }
        var addresses: Set<RepositoryURL> = []
        for worker in workers {
            guard case .seen(let other) = await facts.look(at: KubernetesRepository(), on: worker),
                other.manager == own.manager,
                let newest = other.entry(toward: .max)
            else { continue }
            addresses.insert(newest.url)
        }
        guard addresses.count == 1, let url = addresses.first, url.withoutLogin == url.withLogin else { return nil }
        return url.withLogin.hostOfURL == "pkgs.k8s.io" ? nil : url.withLogin
    }
}
