import ClusterModel
import RunEngine

/// The component that fails in a drill.
enum Fault: String, ParameterValue, CaseIterable {
    case proxy, keepalived, holder, apiserver, etcd, kubelet, master

    var isOfVIP: Bool { [.proxy, .keepalived, .holder].contains(self) }

    var cutsOff: Bool { self == .holder || self == .master }

    func movesVIP(on host: Host?) -> Bool { isOfVIP || cutsOff && host?.has(.loadBalancer) == true }

    /// Whether the host's Node stops reporting.
    func silencesNode(_ host: Host) -> Bool {
        (cutsOff || self == .kubelet) && (host.has(.master) || host.has(.worker))
    }

    var action: String {
        switch self {
        case .proxy: "stop HAProxy or nginx"
        case .keepalived: "stop keepalived"
        case .holder, .master: "isolate the host with firewall rules, except for SSH"
        case .apiserver: "kill the API server"
        case .etcd: "kill the etcd member"
        case .kubelet: "stop the kubelet"
        }
    }

    /// What clients notice if failover works as it should.
    func effect(behind kubeVIP: KubeVIP.Pod?) -> String {
        guard let kubeVIP, kubeVIP.hasLease, self != .kubelet else { return effectBehindLoadBalancers }
        let gap = "no answer for up to \(kubeVIP.longestFailover.brief), until another master has kube-vip's lease"
        let services =
            kubeVIP.carriesServices || kubeVIP.electsPerService ? "; the same for the addresses of Services" : ""
        return (self == .holder ? "" : "if it has the VIP, ") + gap + services
    }

    private var effectBehindLoadBalancers: String {
        switch self {
        case .proxy: "connections are reset, and refused for about 3 s"
        case .keepalived: "connections are reset, and new ones wait about 1 s"
        case .holder: "connections are reset, and new ones wait about 4 s"
        case .apiserver: "its connections are reset"
        case .etcd, .master: "its clients hang until the load balancers notice; writes wait about 2 s if it leads etcd"
        case .kubelet: "nothing, because its pods keep running"
        }
    }
}
