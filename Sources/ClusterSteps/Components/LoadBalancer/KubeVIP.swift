import ClusterModel
import RunEngine

/// The static pod of kube-vip that carries the API's VIP on a master, and its leases; nil where there is none.
///
/// Source: kube-vip's `pkg/kubevip/config_envvar.go`, and `cmd/kube-vip.go` for the defaults.
struct KubeVIP: ChangingFact {
    static let name = "kubevip.lease"

    let api: KubernetesAPI

    init(on master: Host, in cluster: Cluster) { api = KubernetesAPI(on: master, in: cluster) }

    struct Lease: Codable, Sendable, Hashable {
        let namespace: String
        let name: String
        /// Empty if it is free, or cannot be read.
        var holder = ""
        /// False after a handover, until the new holder has taken it.
        var isRenewed = false
        /// Why this master's API server does not tell.
        var problem: String?
    }

    struct Pod: Codable, Sendable, Hashable {
        /// Of the VIP's lease; all three are empty without leader election, as with BGP.
        let namespace: String
        let name: String
        let holder: String
        /// The name under which this master takes a lease.
        let node: String
        let manifest: String
        let address: String
        let port: Int
        let isRunning: Bool
        let hasAddress: Bool
        /// The VIP's lease first; then that of the addresses of Services, if they have a common one of their own.
        let leases: [Lease]
        let carriesServices: Bool
        /// `svc_election`: each Service has a lease.
        let electsPerService: Bool
        /// `lb_enable`: the holder spreads the API's connections over all masters.
        let balances: Bool
        /// In seconds.
        let leaseDuration: Int
        let renewDeadline: Int
        let retryPeriod: Int
        /// `vip_preserve_on_leadership_loss`; nil for no.
        let keepsAddress: Bool?

        var endpointAndLease: String { "\(address.withPort(port)) and the lease \(namespace)/\(name)" }
        var hasLease: Bool { !leases.isEmpty }
        var problemOfLeases: String? { leases.lazy.compactMap(\.problem).first }
        /// Newer releases of kube-vip write a host name in lower case.
        func holds(_ lease: Lease) -> Bool { lease.holder.lowercased() == node.lowercased() }
        /// A standby asks for a lease at most this far apart: client-go adds up to 120 % to the retry period.
        var longestRetry: Duration { .seconds(retryPeriod) * 2.2 }
        /// How long the VIP can be away after its holder has failed.
        var longestFailover: Duration { .seconds(leaseDuration) + longestRetry * 2 }
    }

    var command: RemoteCommand { api.command(Script.kubeVipLease, limit: .seconds(5)) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Pod? {
        let rows = try KubernetesRows(answer)
        guard let pod = try rows.about("pod", columns: 4).first else { return nil }
        let settings = try rows.about("setting", columns: 2)
        let switches = try rows.about("on", columns: 1).map { $0[0] }
        func seconds(_ name: String) -> Int? { settings.first { $0[0] == name }.flatMap { Int($0[1]) } }
        let leaseRows = try rows.about("lease", columns: 5)
        var leases = leaseRows.map(Self.lease)
        // Both may have the same name.
        if leases.count == 2, leaseRows[0][1...2] == leaseRows[1][1...2] { leases.removeLast() }
        return Pod(
            namespace: leases.first?.namespace ?? "",
            name: leases.first?.name ?? "",
            holder: leases.first?.holder ?? "",
            node: pod[1],
            manifest: pod[0],
            address: pod[2],
            port: Int(pod[3]) ?? 6443,
            isRunning: try !rows.about("process", columns: 1).isEmpty,
            hasAddress: try !rows.about("address", columns: 1).isEmpty,
            leases: leases,
            carriesServices: leaseRows.contains { $0[0] == "services" },
            electsPerService: switches.contains("svc_election"),
            balances: switches.contains("lb_enable"),
            leaseDuration: seconds("vip_leaseduration") ?? 15,
            renewDeadline: seconds("vip_renewdeadline") ?? 10,
            retryPeriod: seconds("vip_retryperiod") ?? 2,
            keepsAddress: switches.contains("vip_preserve_on_leadership_loss") ? true : nil
        )
    }

    private static func lease(_ row: [String]) -> Lease {
        var lease = Lease(namespace: row[1], name: row[2])
        guard row[3] == "ok" else {
            lease.problem = row[4].isEmpty ? "kubectl timed out" : row[4]
            return lease
        }
        let parts = row[4].split(separator: " ", omittingEmptySubsequences: false)
        lease.holder = String(parts.first ?? "")
        lease.isRenewed = parts.count > 1 && !parts[1].isEmpty
        return lease
    }
}
