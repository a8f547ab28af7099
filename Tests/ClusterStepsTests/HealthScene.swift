import ClusterModel
import RunEngine
import TestSupport

@testable import ClusterSteps

/// Makes clusters out of short words: `etcd` as `Members` reads it, `api` with `r` ready and `x` not, `balancers` with `H` holds the
/// VIP, `s` stands by, `x` haproxy stopped, `k` keepalived stopped, `b` not enabled at boot, `C` and `c` are `H` and `s` in containers;
/// `through` is what masters are told through the VIP; hosts in `away` do not answer.
struct HealthScene {
    var etcd = "Lvv"
    var api = "rrr"
    var balancers = "Hs"
    var away: Set<String> = []
    var topology = EtcdTopology.stacked
    var vip: String? = "10.0.3.100"
    var through: String?
    var why = ExitCode.unreachable
    /// Parts that could not be looked at, by host.
    var unseen: [String: HostObservation.Part] = [:]
    var isServedFromAfar: Bool?
    var above: KubernetesObservation?
    var damage: DamageObservation?
    var means = RepairMeans()
    var certificates: HostCertificates.Value?
    var backup: BackupAge?
    var silences = Silences()
    var change: (inout [EtcdStatus.Value]) -> Void = { _ in }

    var health: ClusterHealth {
        let sample = Cluster.sample(masters: api.count, workers: 1, loadBalancers: balancers.count)
        let members = topology == .external ? Array(etcd.indices) : []
        let own = members.enumerated().compactMap { index, _ in
            HostName("etcd\(index + 1)").map {
                Host(name: $0, role: .etcd, ssh: SSHSettings(address: "10.0.4.\(index + 1)"))
            }
        }
        let cluster = Cluster(id: sample.id, topology: topology, vip: vip, hosts: sample.hosts + own)
        var statuses = Members.health(etcd, change).statuses.map(\.status).makeIterator()
        var ready = api.makeIterator()
        var kinds = balancers.makeIterator()
        return ClusterHealth(
            cluster,
            cluster.hosts.map { host in
                var seen = HostObservation(host: host)
                if HostObservation.runsEtcd(host, in: cluster) { seen.etcd = statuses.next() }
                if host.role == .master {
                    seen.api = APIServerReadiness.Value(problem: ready.next() == "r" ? nil : "connection refused")
                    seen.certificates = certificates
                }
                if host.role == .master, let through {
                    seen.vip = VIPReadiness.Value(problem: through == "ok" ? nil : through)
                }
                if host.role == .loadBalancer, let kind = kinds.next() {
                    seen.balancer = Self.balancer(kind)
                    seen.addresses = Self.addresses(holds: kind == "H" || kind == "C")
                }
                if let part = unseen[host.name.text] {
                    seen.unseen[part] = "no way to ask"
                    if part == .api { seen.api = nil }
                    if part == .balancer { seen.balancer = nil }
                    if part == .addresses { seen.addresses = nil }
                }
                guard away.contains(host.name.text) else { return seen }
                var silent = HostObservation(host: host)
                silent.failure = OperatorMessage(why, at: host.name.text, "no answer within 10 s")
                return silent
            },
            isServedFromAfar: isServedFromAfar,
            above: above,
            damage: damage,
            backup: backup,
            means: means,
            silences: silences
        )
    }

    private static func balancer(_ kind: Character) -> LoadBalancerState.Value {
        let isContained = kind == "C" || kind == "c"
        func unit(_ program: LoadBalancerState.Program, _ isActive: Bool) -> LoadBalancerState.Unit {
            LoadBalancerState.Unit(
                program: program,
                isInstalled: program != .nginx && !isContained,
                isConfigured: program != .nginx && !isContained,
                state: isContained
                    ? UnitState([])
                    : UnitState([
                        program.rawValue, isActive ? "active" : "inactive", kind == "b" ? "disabled" : "enabled",
                    ]),
                verdict: nil
            )
        }
        return LoadBalancerState.Value(
            units: [unit(.haproxy, kind != "x"), unit(.keepalived, kind != "k"), unit(.nginx, false)],
            haproxyOptions: "",
            backends: HAProxyBackends([]),
            vrrp: KeepalivedConfiguration([]),
            bindsForeignAddresses: false,
            processes: isContained
                ? ["haproxy", "keepalived"].map { BalancingProcess(name: $0, isContained: true) } : nil
        )
    }

    private static func addresses(holds: Bool) -> HostAddresses.Value {
        HostAddresses.Value(
            addresses: holds ? [HostAddresses.Address(link: "eth0", prefix: "10.0.3.100/32")] : [],
            isKnown: true,
            keepalived: UnitState(["keepalived", "active", "enabled"]),
            isConfigured: true
        )
    }
}
