package import ClusterModel
import RunEngine

/// The VIP's instance in keepalived's configuration.
package struct VRRPConfiguration {
    package private(set) var files: BalancerFiles
    private let vip: String
    private let cluster: ClusterID

    package init(files: BalancerFiles, vip: String, cluster: ClusterID) {
        self.files = files
        self.vip = vip
        self.cluster = cluster
        self.files.owner = BlockOwner(cluster: cluster) { KeepalivedConfiguration($0).instance(of: vip) != nil }
    }

    /// Without a weight, a failed check always releases the VIP (keepalived 2599); with `fall 2`, a restart does not move it.
    private static let template = """
        vrrp_script {{check}} {
            script "{{proxyRuns}}"
            user root
            interval 1
            fall 2
            rise 2
        }

        vrrp_instance {{instance}} {
        {{settings}}
            track_script {
                {{check}}
            }
        }
        """

    /// SELinux lets keepalived look at processes, and not run systemctl.
    ///
    /// A proxy in a container is not a child of systemd.
    /// systemctl has no path: keepalived 2.3 treats a path through the link /bin as insecure, and older hosts have none in /usr/bin.
    /// Source: keepalived.te of Fedora's selinux-policy, for RHEL 9 and 10.
    private static func check(of proxy: String, isConfined: Bool) -> String {
        isConfined ? "/usr/bin/pgrep --exact --parent 1 \(proxy)" : "systemctl is-active --quiet \(proxy)"
    }

    /// With its password in place of the digest: it is only compared, in memory.
    var instance: KeepalivedConfiguration.Instance? { KeepalivedConfiguration(files.lines).instance(of: vip) }

    /// Why a configuration in which no instance with the VIP is found may still have one; nil where it has none.
    var doubt: String? {
        instance == nil ? KeepalivedConfiguration(files.lines).doubt : nil
    }

    private var span: BalancerFiles.Span? {
        files.blocks("vrrp_instance").first { $0.words.dropFirst().first == instance?.name }
    }

    /// All settings of the instance except its checks.
    ///
    /// They are kept, because peers that differ in router id, interval or password ignore each other, and both take the VIP.
    private var settings: [String]? { span.map { Self.settings(in: files[$0]) } }

    /// The same for another host, which has neither this one's name nor the files that it includes.
    private var portableSettings: [String]? {
        span.map { Self.settings(in: files.expanded($0).filter { !$0.isEmpty }) }
    }

    private static func settings(in instance: [String]) -> [String] {
        var inner = BalancerFiles(["": instance.drop { !$0.contains("{") }.dropFirst().dropLast().asText])
        while let track = (inner.blocks("track_script") + inner.blocks("track_process")).first { inner[track] = [] }
        return inner.lines
    }

    mutating func discard(_ main: String) {
        let end = files.end(of: main)
        files[BalancerFiles.Span(path: end.path, range: 0..<end.range.upperBound, words: [])] = []
    }

    /// Replaces the instance, and the checks that only it uses, with a managed block.
    ///
    /// A new instance takes its settings from `peer`, or gets defaults; `rank` is the host's place among the load balancers.
    package mutating func write(
        _ template: String?,
        main: String,
        proxy: String,
        isConfined: Bool = false,
        interface: String?,
        rank: Int,
        peer: Self?
    ) throws {
        try requireReplaceable()
        let priority = instance?.priority ?? max(1, (peer?.instance?.priority ?? 200) - 10 * (rank + 1))
        guard settings != nil || interface != nil || template != nil else {
            throw OperatorMessage.refusal(
                "no interface is in a network with the VIP \(vip), so nothing would reach it",
                next: "check cluster.vip in the inventory"
            )
        }
        guard settings != nil || template != nil || peer?.instance?.unicastPeers.isEmpty != false else {
            throw OperatorMessage.refusal(
                "the other load balancers use unicast_peer",
                next: "add this host there, and give it a template: --keepalived-template FILE"
            )
        }
        var own = ["state BACKUP", "nopreempt", "interface \(interface ?? "")", "priority \(priority)"]
        // In strict mode, the holder drops all packets to the VIP.
        if files.lines.contains(where: { BalancerFiles.code($0).first == "vrrp_strict" }) {
            own.append("strict_mode off")
        }
        let routerID = 1 + (Int(Array(vip.utf8).sha256.prefix(4), radix: 16) ?? 0) % 255
        let shared =
            peer?.portableSettings?.filter { line in !own.contains { $0.words.first == line.words.first } }
            ?? [
                "    virtual_router_id \(routerID)", "    advert_int 1", "    virtual_ipaddress {", "        \(vip)",
                "    }",
            ]
        let block = try BalancerFiles.render(
            template ?? Self.template,
            [
                "instance": instance?.name ?? unused("kubernetes_api"), "check": unused("rollbook_proxy"),
                "interface": interface ?? "", "priority": "\(priority)",
                "proxy": proxy, "proxyRuns": Self.check(of: proxy, isConfined: isConfined), "vip": vip,
                "settings": (settings ?? own.map { "    " + $0 } + shared).joined(separator: "\n"),
            ]
        )
        let all = KeepalivedConfiguration(files.lines).instances
        let unshared = (instance?.tracks ?? []).map(\.name).filter { name in
            all.count { $0.tracks.contains { $0.name == name } } == 1
        }
        let checks = (files.blocks("vrrp_script") + files.blocks("vrrp_track_process")).filter {
            $0.words.contains(where: unshared.contains)
        }
        if files.lines.isEmpty {
            files[files.end(of: main)] = [
                "global_defs {", "    script_user root", "    enable_script_security", "}", "",
            ]
        }
        let addresses = instance?.addresses ?? []
        files.manage(block, replacing: [span ?? files.end(of: main)] + checks)
        try requireKept(addresses.filter { !IPAddress.areSame($0, vip) })
    }

    /// A second instance with the VIP would fight the first one for it.
    private func requireReplaceable() throws {
        if let doubt { throw OperatorMessage.refusal("keepalived may have an instance with the VIP \(vip): \(doubt)") }
        guard let instance else { return }
        guard let span, span.range.count > 2 else {
            throw OperatorMessage.refusal(
                "the vrrp_instance \(instance.name) is not a plain block of several lines, so it cannot be replaced",
                next: "write it as one, without @NAME or parameters in its first line"
            )
        }
    }

    /// The name, with the cluster's id where something outside of its block has it already.
    private func unused(_ name: String) -> String {
        let named = (files.blocks("vrrp_instance") + files.blocks("vrrp_script")).filter { $0.words.contains(name) }
        let isTaken = named.contains { files.managed?.contains($0) != true }
        return isTaken ? "\(name)_\(cluster)" : name
    }

    /// An instance may carry the VIPs of other clusters too, which a template does not know.
    private func requireKept(_ addresses: [String]) throws {
        let now = KeepalivedConfiguration(files.lines)
        let lost = addresses.filter { now.instance(of: $0) == nil }
        guard !lost.isEmpty else { return }
        throw OperatorMessage.refusal(
            "the VIP's instance also carries \(lost.listed), which the template leaves out",
            next: "use {{settings}} in the template, or remove that address by hand"
        )
    }
}
