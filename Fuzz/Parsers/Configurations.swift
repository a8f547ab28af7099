import ClusterModel
import ClusterSteps

/// As HAProxy's and as nginx's: the block is written or refused, and no other file is made than the program's own.
func feedProxy(_ bytes: [UInt8]) {
    guard let cluster else { return }
    let masters = cluster.hosts(in: .master)
    for isNginx in [false, true] {
        let path = isNginx ? cluster.paths.nginx : cluster.paths.haproxy
        let files = BalancerFiles([path: String(decoding: bytes, as: UTF8.self)])
        var proxy = ProxyConfiguration(files: files, isNginx: isNginx, cluster: cluster)
        _ = proxy.faults(masters: masters)
        precondition(proxy.files.edited.isEmpty)
        try? proxy.write(nil, masters: masters)
        precondition(proxy.files.edited.keys.allSatisfy { $0 == path })
    }
}

func feedKeepalived(_ bytes: [UInt8]) {
    guard let cluster, let vip = cluster.vip else { return }
    let path = cluster.paths.keepalived
    let files = BalancerFiles([path: String(decoding: bytes, as: UTF8.self)])
    var vrrp = VRRPConfiguration(files: files, vip: vip, cluster: cluster.id)
    try? vrrp.write(nil, main: path, proxy: "haproxy", interface: "eth0", rank: 1, peer: nil)
    precondition(vrrp.files.edited.keys.allSatisfy { $0 == path })
}

/// An edit that changes no entry changes no line.
func feedBlockYAML(_ bytes: [UInt8]) {
    for path in [["spec", "containers", "command"], ["apiServer", "extraArgs"]] {
        var document = BlockYAML(String(decoding: bytes, as: UTF8.self))
        let before = document.text
        try? document.edit(path) { _ in }
        precondition(document.text == before)
        try? document.edit(path) { $0.append(["- --v=2"]) }
        _ = try? document.entries(path)
    }
}
