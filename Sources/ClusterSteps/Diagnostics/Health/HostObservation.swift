package import ClusterModel
package import RunEngine

/// The facts that a health check read from one host.
package struct HostObservation: Sendable, Hashable {
    package let host: Host
    /// Why nothing could be read from the host, or nil.
    package var failure: OperatorMessage?
    package var etcd: EtcdStatus.Value?
    package var api: APIServerReadiness.Value?
    /// What a master gets through the VIP.
    package var vip: VIPReadiness.Value?
    package var certificates: HostCertificates.Value?
    package var addresses: HostAddresses.Value?
    package var balancer: LoadBalancerState.Value?
    /// Why parts of a reachable host could not be checked; none of these parts is known to be down.
    package var unseen: [Part: String] = [:]

    package enum Part: String, Sendable, CaseIterable {
        case api = "API server"
        case vip = "the way through the VIP"
        case certificates
        case addresses
        case balancer = "load balancer"
    }

    /// Whether the host is reachable but Rollbook cannot read it: its host key has changed, sudo refuses, or it is too slow.
    package var isClosed: Bool { failure.map { [.security, .refused, .deadline].contains($0.code) } ?? false }

    /// Whether nothing is known about this part, although the host is reachable.
    func isUnseen(_ part: Part) -> Bool { isClosed || unseen[part] != nil }

    package init(host: Host) { self.host = host }

    /// All the facts that the check reads, for prefetching.
    static func facts(in cluster: Cluster, depth: HealthDepth = .full) -> [FactRequest] {
        cluster.hosts.flatMap { host in
            var wanted = [FactRequest(HostIdentity(), on: host.name)]
            if runsEtcd(host, in: cluster) {
                wanted.append(FactRequest(EtcdStatus(pki: cluster.paths.pki), on: host.name))
            }
            if depth == .full, host.has(.master) || runsEtcd(host, in: cluster) {
                wanted.append(
                    FactRequest(HostCertificates(paths: cluster.paths, address: host.clusterAddress), on: host.name)
                )
            }
            if host.has(.master) {
                wanted.append(FactRequest(APIServerReadiness(of: host, in: cluster), on: host.name))
                if cluster.front != nil {
                    wanted.append(FactRequest(VIPReadiness(from: host, in: cluster), on: host.name))
                }
            }
            if cluster.vip != nil { wanted.append(FactRequest(HostAddresses(cluster.paths), on: host.name)) }
            if host.has(.loadBalancer) {
                wanted.append(FactRequest(LoadBalancerState(cluster.paths), on: host.name))
            }
            return wanted
        }
    }

    static func runsEtcd(_ host: Host, in cluster: Cluster) -> Bool {
        cluster.etcdHosts.contains { $0.name == host.name }
    }

    /// Reads the facts of one host.
    ///
    /// A fact that cannot be read does not throw, but is recorded in the observation.
    package init(of host: Host, _ facts: any FactReader, depth: HealthDepth = .full) async {
        self.init(host: host)
        let cluster = facts.cluster
        do { _ = try await facts.read(HostIdentity(), on: host.name) } catch {
            failure = error.message
            return
        }
        if Self.runsEtcd(host, in: cluster) {
            etcd = EtcdStatus.Value(await facts.look(at: EtcdStatus(pki: cluster.paths.pki), on: host.name))
        }
        if depth == .full, host.has(.master) || Self.runsEtcd(host, in: cluster) {
            let fact = HostCertificates(paths: cluster.paths, address: host.clusterAddress)
            certificates = await read(fact, of: .certificates, facts)
        }
        if host.has(.master) {
            api = await read(APIServerReadiness(of: host, in: cluster), of: .api, facts)
            // Whatever prevents the check of the master's own API server also prevents the check of the VIP.
            if cluster.front != nil, api != nil {
                vip = await read(VIPReadiness(from: host, in: cluster), of: .vip, facts)
            }
        }
        if cluster.vip != nil { addresses = await read(HostAddresses(cluster.paths), of: .addresses, facts) }
        if addresses?.isKnown == false, host.has(.loadBalancer) { unseen[.addresses] = HostAddresses.withoutIP }
        if host.has(.loadBalancer) { balancer = await read(LoadBalancerState(cluster.paths), of: .balancer, facts) }
    }

    private mutating func read<F: Fact>(_ fact: F, of part: Part, _ facts: any FactReader) async -> F.Value? {
        switch await facts.look(at: fact, on: host.name) {
        case .seen(let value): return value
        case .couldNotLook(let why):
            unseen[part] = why.event
            return nil
        }
    }
}
