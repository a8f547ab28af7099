package import ClusterModel
package import RunEngine

extension Cluster {
    /// The cluster with etcd placed on the hosts that its members report, using only facts that were already read.
    ///
    /// Some installers put members on workers. The inventory need not say so, because member addresses can be matched to hosts.
    /// This reads no new fact: a plan that is not about etcd must not wait for etcd.
    package func placingEtcd(by facts: FactCache) async -> Cluster {
        for host in etcdHosts {
            guard let status = await facts.known(EtcdStatus(pki: paths.pki), on: host.name), !status.members.isEmpty
            else {
                continue
            }
            return placingEtcd(at: status.members.flatMap(\.peerURLs).map { $0.hostOfURL })
        }
        return self
    }
}
