import ClusterModel
import Manifests
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What a new cluster is made of")
struct NewClusterTests {
    private func cluster(at prefix: String, vip: String, pods: String?, services: String?) -> Cluster {
        let sample = Cluster.sample(workers: 2)
        var networks = ClusterNetworks()
        (networks.pods, networks.services) = (pods, services)
        let hosts = sample.hosts.enumerated().map { index, host in
            Host(name: host.name, role: host.role, ssh: host.ssh, clusterAddress: "\(prefix)\(index + 1)")
        }
        return Cluster(id: sample.id, vip: vip, networks: networks, hosts: hosts)
    }

    private static let layouts: [(String, String, String?, String?, String)] = [
        ("10.0.1.", "10.0.1.99", nil, nil, ""),
        ("fd77::", "fd77::99", "fd00:1::/56", "fd00:2::/108", ""),
        ("fd77::", "fd77::99", nil, nil, "the pod range 10.244.0.0/16 is not of the family"),
        ("fd77::", "fd77::99", "fd00:1::/56", nil, "the service range 10.96.0.0/12 is not of the family"),
        ("fd77::", "10.0.1.99", "fd00:1::/56", "fd00:2::/108", "cannot be mixed"),
        ("fd77::", "fd77::99", "fd00:1::/56", "fd00:2::/64", "not between /108 and /124"),
        ("fd77::", "fd77::99", "fd00:1::/32", "fd00:2::/108", "too large"),
        ("10.100.0.", "10.100.0.99", nil, nil, "inside of the service range 10.96.0.0/12"),
        ("10.0.1.", "10.0.1.99", "10.96.0.0/16", nil, "overlaps"),
        ("10.0.1.", "10.0.1.99", "172.20.0.0/22", nil, "each of 5 nodes needs a /24"),
        ("10.0.1.", "10.0.1.99", "172.20.0.0/25", nil, "too small"),
    ]

    @Test("addresses and ranges must fit together, also kubeadm's defaults", arguments: layouts.indices)
    func layout(index: Int) throws {
        let (prefix, vip, pods, services, refusal) = Self.layouts[index]
        let layout = NewLayout(cluster: cluster(at: prefix, vip: vip, pods: pods, services: services))
        var said = ""
        do {
            try layout.requirePossible(hasEndpoint: false)
            try layout.requireRoomForNodes(flags: [:])
        } catch let message as OperatorMessage { said = message.event }
        #expect(refusal.isEmpty ? said.isEmpty : said.contains(refusal), "\(said)")
    }

    private func settings(_ server: String) throws -> FirstSettings {
        let own = try SettingsLoader.load(Array("format: 1\napiServer: \(server)\n".utf8), path: "s.yaml")
        return FirstSettings(own, auditLog: true, encryptSecrets: true, in: .sample())
    }

    @Test("without settings there is an audit log that is rotated, and a key")
    func defaults() throws {
        let first = FirstSettings(nil, auditLog: true, encryptSecrets: true, in: .sample())
        #expect(first.makesKey && first.parts[0].flags["audit-log-maxbackup"] == "3")
        #expect(first.parts[0].volumes.filter { !$0.readOnly }.map(\.hostPath) == ["/var/log/kubernetes/audit"])
        #expect(try first.expectedFiles() == [])
        #expect(FirstSettings(nil, auditLog: false, encryptSecrets: false, in: .sample()).parts[0].flags == [:])
    }

    @Test("an operator's settings win, and only what they lack is added")
    func own() throws {
        let volume = "volumes: [{ name: audit, hostPath: /srv/own, mountPath: /own }]"
        let first = try settings("{ flags: { encryption-provider-config: /own/k, audit-log-path: '-' }, \(volume) }")
        #expect(!first.makesKey && first.parts[0].flags["audit-log-maxage"] == nil)
        #expect(first.parts[0].volumes.map(\.name) == ["audit", "rollbook-audit"])
        #expect(try first.expectedFiles() == ["/srv/own/k"])
        #expect(try settings("{ remove: [audit-policy-file] }").files == [:])
    }

    @Test(
        "a file that the API server would not see, and a log that would stay in its container, are refused",
        arguments: [
            ("oidc-ca-file: /srv/ca.pem", "would not see /srv/ca.pem"),
            ("audit-log-path: /var/log/audit.log", "not on a writable volume"),
            ("audit-log-path: /etc/kubernetes/audit/log", "not on a writable volume"),
        ]
    )
    func unmounted(flag: String, refusal: String) throws {
        let found = #expect(throws: OperatorMessage.self) { try settings("{ flags: { \(flag) } }").expectedFiles() }
        #expect(found?.event.contains(refusal) == true)
    }

    @Test("each cluster gets a key of its own, which can be rotated")
    func key() throws {
        let run = try #require(RunID("20261120T221302Z-9f3a12c4"))
        let keys = try EncryptionConfiguration.forSecrets(at: "/k", madeBy: run)
        try keys.requireRotatable()
        #expect(try keys.providers.map { $0[0] } == ["- secretbox:", "- identity: {}"])
        #expect(try keys.text != EncryptionConfiguration.forSecrets(at: "/k", madeBy: run).text)
    }

    @Test("a pod of CoreDNS is moved only when all are ready on one node, and another can take it")
    func spreading() {
        func outlook(_ second: String, isReady: Bool = true, nodes: Int = 5, ready: Int = 5) -> SpreadDNS.Outlook {
            let pods = [
                SpreadDNS.Pod(name: "a", node: "m1", isReady: true), .init(name: "b", node: second, isReady: isReady),
            ]
            return SpreadDNS.outlook(pods, replicas: 2, nodes: nodes, readyNodes: ready)
        }
        #expect(outlook("m1") == .move(pod: "b"))
        #expect(outlook("w1") == .spread && outlook("m1", nodes: 1, ready: 1) == .spread)
        #expect(outlook("m1", ready: 1) == .waiting("only one node is Ready"))
        #expect(outlook("w1", isReady: false) == .waiting("1 of 2 pods are ready"))
    }

    @Test("a Service or a name server that could not be tried is not proven")
    func proof() {
        func problem(_ reaches: Bool?, _ server: String?, _ code: Int?) -> String? {
            let seen = ServiceProbe.Value(reachesService: reaches, nameServer: server, answerCode: code)
            return ProveNetwork.problem(seen, hasDNS: true)
        }
        #expect(problem(true, "10.96.0.10", 0) == nil)
        #expect(problem(nil, nil, nil) != nil && problem(false, "10.96.0.10", 0) != nil)
        #expect(problem(true, nil, nil) != nil && problem(true, "10.96.0.10", 3) != nil)
    }

    @Test(
        "a kubeconfig gets an address in place of a server that only the nodes can use",
        arguments: [
            ("api.example:6443", true, "https://api.example:6443", ""),
            ("127.example:6443", true, "https://127.example:6443", ""),
            ("api.sample.internal:6443", true, "https://10.0.1.99:6443", "api.sample.internal"),
            ("127.0.0.1:6443", true, "https://10.0.1.99:6443", "kubernetes"),
            ("localhost:8443", false, "https://10.0.1.2:6443", "kubernetes"),
            ("[::1]:6443", false, "https://10.0.1.2:6443", "kubernetes"),
        ]
    )
    func kubeconfig(endpoint: String, hasVIP: Bool, server: String, name: String) {
        let sample = Cluster.sample(workers: 2, loadBalancers: 0)
        let cluster = Cluster(id: sample.id, vip: hasVIP ? "10.0.1.99" : nil, hosts: sample.hosts)
        let text = "- cluster:\n    server: https://\(endpoint)\n"
        let found = OperatorKubeconfig.reachable(text, at: endpoint, from: cluster.hosts[1], in: cluster)
        #expect(found.server == server)
        #expect(
            found.text == "- cluster:\n    server: \(server)\n" + (name.isEmpty ? "" : "    tls-server-name: \(name)\n")
        )
    }

    @Test("kubeadm-config gets the members of an external etcd, unless it has them in another order")
    func endpoints() throws {
        let text = "etcd:\n  external:\n    caFile: /ca\n    endpoints:\n    - https://a\n    - https://b\nkind: K\n"
        #expect(try PointAtEtcd.listing(["https://b", "https://a"], in: text) == text)
        for (second, isCopy) in [("https://b", true), ("https://own", false)] {
            let lists = "etcd:\n  external:\n    endpoints:\n    - https://b\n    httpEndpoints:\n    - \(second)\n"
            let edited = try PointAtEtcd.listing(["https://c"], in: lists)
            #expect(edited.ranges(of: "https://c").count == (isCopy ? 2 : 1), "\(edited)")
        }
        #expect(try PointAtEtcd.listing(["https://a", "https://c"], in: text) == text.replacing("//b", with: "//c"))
    }

    private func shell(
        _ library: StaticString,
        _ line: String,
        files: [String: String],
        reading path: String = ""
    )
        async throws -> String
    {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        for (path, text) in files { try tree.write(path, text) }
        try tree.write("/library", "\(library)".replacing("/etc/", with: "@/etc/"))
        let script: StaticString = #"library=$1/library; (eval "$2") 2>&1; echo $?; [ -z "$3" ] || grep . "$1$3""#
        return try await tree.run(RemoteCommand(script, [tree.root, line, path])).text.replacing(tree.root, with: "")
    }

    @Test(
        "the API's name is entered once, and reaches cloud-init's template also from an operator's own line",
        arguments: [
            ("# 1.1.1.1 api.x", "10.0.0.9", "0\nheader\n10.0.0.9 api.x\n"),
            ("10.0.0.7 other API.x", "''", "0\nheader\n10.0.0.7 api.x\n"), ("10.0.0.7 api.xy", "''", "0\nheader\n"),
            (
                "10.0.0.7 api.x", "10.0.0.9",
                "/etc/hosts has api.x as 10.0.0.7, not 10.0.0.9: delete that line\n1\nheader\n"
            ),
        ]
    )
    func entry(hosts: String, address: String, expected: String) async throws {
        let template = "/etc/cloud/templates/hosts.debian.tmpl"
        let line = "set -- api.x \(address); for _ in 1 2; do (. \"$library\") || exit; done"
        let files = ["/etc/hosts": hosts, template: "header"]
        #expect(try await shell(Script.endpointEntry, line, files: files, reading: template) == expected)
    }

    @Test("another address in cloud-init's template, which would be back after a boot, is named")
    func staleTemplate() async throws {
        let files = ["/etc/hosts": "", "/etc/cloud/templates/hosts.debian.tmpl": "10.0.0.7 api.x\n"]
        let said = try await shell(Script.endpointEntry, #"set -- api.x 10.0.0.9; . "$library""#, files: files)
        #expect(said.hasSuffix("hosts.debian.tmpl has api.x as 10.0.0.7, not 10.0.0.9: delete that line\n1\n"))
    }

    @Test(
        "Docker's file for containerd counts as packaged only while no one has added to it",
        arguments: [("", "0\n"), ("root = \"/data/containerd\"\n", "1\n")]
    )
    func packaged(added: String, expected: String) async throws {
        let files = [
            "/etc/containerd/config.toml": "# Copyright\n\ndisabled_plugins = [\"cri\"]\n#root = \"x\"\n" + added
        ]
        #expect(
            try await shell(Script.containerdAsPackaged, #". "$library"; is_as_packaged || exit 1"#, files: files)
                == expected
        )
    }
}
