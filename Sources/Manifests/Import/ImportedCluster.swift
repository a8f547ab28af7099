import ClusterModel

/// What variables of the masters say of the cluster as a whole, as Kubespray names it.
struct ImportedCluster {
    private(set) var name: String?
    private(set) var vip: String?
    private(set) var apiPort = "6443"
    private(set) var loadBalancerPort: String?
    private(set) var networks: [(key: String, range: String)] = []
    private(set) var paths: [(key: String, path: String)] = []
    private(set) var leftOut: [String] = []

    static let variables: Set<String> = [
        "cluster_name", "kube_service_addresses", "kube_pods_subnet", "kube_apiserver_port", "etcd_data_dir",
        "kube_config_dir", "kube_cert_dir", "loadbalancer_apiserver",
    ]

    /// `addresses` are those of the hosts: a VIP is none of them.
    init(_ variables: [String: AnsibleValue], of master: String, addresses: [String: String]) {
        var settings = AnsibleSettings(variables, of: master)
        name = settings.text("cluster_name")
        if let address = settings.text("loadbalancer_apiserver.address") {
            if let host = addresses.first(where: { IPAddress.areSame($0.key, address) })?.value {
                leftOut.append(
                    "loadbalancer_apiserver.address=\(address): is the address of \(host), and no VIP that moves"
                )
            } else if let ip = IPAddress(address) {
                vip = ip.description
            } else {
                leftOut.append("loadbalancer_apiserver.address=\(address): cluster.vip wants its IP address")
            }
        }
        func port(_ text: String?, _ name: String) -> String? {
            guard let text, ScalarForms.integer(text).map({ (1...65535).contains($0) }) != true else { return text }
            leftOut.append("\(name)=\(text): is not a valid port")
            return nil
        }
        apiPort = port(settings.text("kube_apiserver_port"), "kube_apiserver_port") ?? apiPort
        loadBalancerPort = port(settings.text("loadbalancer_apiserver.port"), "loadbalancer_apiserver.port")
        for (key, name) in [("pods", "kube_pods_subnet"), ("services", "kube_service_addresses")] {
            guard let text = settings.text(name) else { continue }
            let first = text.split(separator: ",").first.map { String($0.filter { !$0.isWhitespace }) } ?? ""
            do throws(CIDR.Problem) { networks.append((key, try CIDR(first).description)) } catch {
                guard case .hostBitsSet(let range) = error else {
                    leftOut.append("\(name)=\(text): is not a valid range of addresses")
                    continue
                }
                networks.append((key, range.description))
            }
            if networks.last?.range != text {
                leftOut.append("\(name)=\(text): is written \(networks.last?.range ?? "") here")
            }
        }
        for (key, name) in [("etcdData", "etcd_data_dir"), ("pki", "kube_cert_dir"), ("kubernetes", "kube_config_dir")]
        {
            guard let path = settings.text(name) else { continue }
            if path.hasPrefix("/"), !path.hasSuffix("/"), !path.contains("//"), !path.contains("/.") {
                if path != Self.usual[key] { paths.append((key, path)) }
            } else {
                leftOut.append("\(name)=\(path): is not a plain path")
            }
        }
        leftOut = settings.templates + leftOut
    }

    private static let usual = [
        "etcdData": ClusterPaths().etcdData, "pki": ClusterPaths().pki, "kubernetes": ClusterPaths().kubernetes,
    ]
}
