package import ClusterModel
package import RunEngine

extension Cluster {
    /// The cluster with etcd where its members say they are, as far as they were asked already.
    ///
    /// Installers put members on workers, too, and nobody has to repeat that in the inventory: members tell their addresses, and
    /// hosts have them. Nothing is read for it: a plan that is not about etcd must not wait for etcd.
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
