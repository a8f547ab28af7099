import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// Each test makes files from a seed, which a failure names.
@Suite("An edit of a configuration changes only what it names")
struct ConfigurationPropertyTests {
    private static let seeds = UInt64(1)...25
    private let cluster = Cluster.sample()

    /// Comments that no encoding, and no idea of a line's end, may change.
    private static let comments: [[UInt8]] = [
        Array("# server m9 10.0.1.9:6443 { }".utf8), [0x23, 0x20, 0xFC, 0xDF, 0xE9], Array("# a\u{2028}server b".utf8),
        Array("# a\u{0C}}\u{85} b".utf8), Array("\t# 한글 \u{10FE80}".utf8), [0x23, 0xF0, 0x9F], [],
    ]

    /// The lines among random comments, each with a random end.
    private func file(_ lines: [String], _ random: inout SplitMix64) -> [[UInt8]] {
        lines.flatMap { line in
            let noise = Self.comments.shuffled(using: &random).prefix(Int.random(in: 0...1, using: &random))
            return (noise + [Array(line.utf8)]).map { $0 + (Bool.random(using: &random) ? [0x0D, 0x0A] : [0x0A]) }
        }
    }

    private func lines(of text: String?) -> [[UInt8]] {
        (text ?? "").anyBytes.split(separator: 0x0A, omittingEmptySubsequences: false).dropLast().map { $0 + [0x0A] }
    }

    private static let haproxy = (
        before: ["defaults", "  timeout client 1h", "listen shop", "  bind :443", "  server web 10.0.2.1:30443"],
        api: [
            "listen api", "  bind :6443", "  server master1 10.0.1.1:6443 check",
            "  server master3 10.0.1.3:6443 check",
        ],
        after: ["listen staging", "  bind :7443", "  server master1 10.7.0.1:6443 check"]
    )
    private static let nginx = (
        before: [
            "http {", "  server {", "    listen 80;", #"    if ($host !~ "^a{2}}") {"#, "    }", "  }", "}", "stream {",
        ],
        api: [
            "  upstream api {", "    server 10.0.1.1:6443;", "    server 10.0.1.3:6443;", "  }", "  server {",
            "    listen 6443;", "    proxy_pass api;", "  }",
        ],
        after: ["  server { listen 443; proxy_pass 10.0.2.1:30443; }", "}"]
    )

    @Test("HAProxy and nginx: one master comes and one goes, or the API's part is replaced", arguments: [false, true])
    func proxy(isNginx: Bool) throws {
        let masters = cluster.hosts(in: .master)
        let parts = isNginx ? Self.nginx : Self.haproxy
        for seed in Self.seeds {
            var random = SplitMix64(seed: seed)
            let (before, after) = (file(parts.before, &random), file(parts.after, &random))
            let old = before + file(parts.api, &random) + after
            let files = BalancerFiles(["/f": String(anyBytes: Array(old.joined()))])
            var listed = ProxyConfiguration(files: files, isNginx: isNginx, cluster: cluster)
            var written = listed

            _ = listed.list(removing: .init(leaving: [masters[2]]))
            let changes = lines(of: listed.files.edited["/f"]).difference(from: old)
            let changed = changes.map { change in
                switch change {
                case .insert(_, let line, _): "+" + String(anyBytes: line)
                case .remove(_, let line, _): "-" + String(anyBytes: line)
                }
            }
            #expect(
                changed.map { [$0.prefix(1), $0.firstMatch(of: /10[0-9.]+/)?.0] } == [
                    ["-", "10.0.1.3"], ["+", "10.0.1.2"],
                ],
                "\(seed)"
            )

            try written.write(nil, masters: masters)
            let new = lines(of: written.files.edited["/f"])
            #expect(new.starts(with: before) && new.reversed().starts(with: after.reversed()), "\(seed)")
            #expect(written.faults(masters: masters) == [], "\(seed)")
        }
    }

    private static let keepalived = [
        "vrrp_script check {", #"  script "/bin/sh -c { true""#, "  weight -20", "}", "vrrp_instance api {",
        "  virtual_router_id 51", "  priority 150", "  virtual_ipaddress {", "    10.0.9.1/24", "  }",
        "  track_script {",
        "    check", "  }", "}",
    ]

    @Test("keepalived: the same configuration is read, wherever it is cut into files or marked for hosts")
    func includes() {
        let whole = KeepalivedConfiguration(Self.keepalived)
        #expect(whole.instance(of: "10.0.9.1")?.priority == 150)
        for seed in Self.seeds {
            var random = SplitMix64(seed: seed)
            var main = Self.keepalived.flatMap { line in
                [[line], ["@lb1 " + line], ["@lb2 priority 1", "@^lb2 " + line]].randomElement(using: &random) ?? []
            }
            let start = Int.random(in: main.indices, using: &random)
            let cut = start...Int.random(in: start..<main.count, using: &random)
            let inner = Array(main[cut])
            main.replaceSubrange(cut, with: ["@lb2 include other", "  @lb1 include \"a*\" # the rest"])
            let layout = ConfigurationLayout([
                "id\tlb1", "start\t/k/main", "include\t/k/main\ta*\t/k/a", "include\t/k/main\tother\t/k/other",
            ])
            let texts = ["/k/main": main, "/k/a": inner, "/k/other": ["priority 2"]].mapValues {
                String(anyBytes: Array(file($0, &random).joined()))
            }
            #expect(KeepalivedConfiguration(BalancerFiles(texts, layout: layout).lines) == whole, "\(seed)")
        }
    }

    @Test("keepalived: replacing the instance keeps its settings, and all around it")
    func instance() throws {
        for seed in Self.seeds {
            var random = SplitMix64(seed: seed)
            let before = file(["global_defs {", "  router_id a", "}"], &random)
            let after = file(["vrrp_instance shop {", "  virtual_ipaddress {", "    10.0.9.2", "  }", "}"], &random)
            let old = before + file(Self.keepalived, &random) + after
            let files = BalancerFiles(["/k": String(anyBytes: Array(old.joined()))])
            var vrrp = VRRPConfiguration(files: files, vip: "10.0.9.1", cluster: cluster.id)
            try vrrp.write(nil, main: "/k", proxy: "haproxy", interface: "eth0", rank: 0, peer: nil)
            let new = lines(of: vrrp.files.edited["/k"])
            #expect(new.starts(with: before) && new.reversed().starts(with: after.reversed()), "\(seed)")
            #expect(vrrp.instance?.routerID == 51 && vrrp.instance?.tracks.map(\.weight) == [0], "\(seed)")
            #expect(KeepalivedConfiguration(vrrp.files.lines).instances.count == 2, "\(seed)")
        }
    }

    @Test(
        "keepalived: what may hide the VIP's instance gets no second one",
        arguments: [
            "~SEQ(N, 1, 2) $INSTANCE", "$INSTANCE= \\", "include {a,b}.conf",
            "vrrp_instance a { virtual_ipaddress { 10.0.9.1 } }",
        ]
    )
    func notUnderstood(line: String) {
        var vrrp = VRRPConfiguration(files: BalancerFiles(["/k": line + "\n"]), vip: "10.0.9.1", cluster: cluster.id)
        #expect(throws: OperatorMessage.self) {
            try vrrp.write(nil, main: "/k", proxy: "haproxy", interface: "eth0", rank: 0, peer: nil)
        }
    }

    @Test(
        "HAProxy: timeouts are those that count, and variables prove nothing",
        arguments: [
            ("timeout client 20s", "client timeout of 20 s"), ("timeout server 50000", "server timeout of 50 s"),
            ("timeout server 20s\ntimeout tunnel 1h", nil), ("timeout client 0", nil),
            ("timeout client 20s\ndefaults", nil),
        ]
    )
    func timeouts(defaults: String, says: String?) {
        func route(_ text: String) -> APIRoute { APIRoute(HAProxyBackends(text.lines).sections, of: cluster) }
        let text = "defaults\n\(defaults)\n" + Self.haproxy.api.asText
        #expect(route(text).shortTimeout.map { $0.contains(says ?? "nothing") } == says.map { _ in true })
        #expect(route(text).doubt == nil && route(text.replacing(":6443\n", with: ":\"${PORT}\"\n")).doubt != nil)
        #expect(route(text.replacing("10.0.1.3", with: "\"${THIRD}\"")).doubt != nil)
    }

    @Test("YAML: an entry is added, and no other line changes")
    func yaml() throws {
        for seed in Self.seeds {
            var random = SplitMix64(seed: seed)
            let step = String(repeating: " ", count: Int.random(in: 1...4, using: &random))
            let dash = step + (Bool.random(using: &random) ? step : "")
            let groups = [
                [
                    "apiServer:", step + "extraArgs: # flags", dash + "- name: v", dash + "  value: '2'",
                    step + "certSANs: [a]",
                ],
                ["scheduler:", step + "extraArgs:", dash + "- name: apiServer"], ["kind: \"a: b\""], ["dns: {}"],
            ]
            let old = groups.shuffled(using: &random).joined().flatMap {
                [[$0], [$0], ["", $0], ["# extraArgs:", $0]].randomElement(using: &random) ?? []
            }
            var document = BlockYAML(old.asText)
            try document.edit(["apiServer", "extraArgs"]) { $0.append(["- name: new"]) }
            #expect(
                document.lines.filter { $0 != dash + "- name: new" } == old && document.lines.count == old.count + 1,
                "\(seed)"
            )
            #expect(try document.entries(["apiServer", "extraArgs"]).last == ["- name: new"], "\(seed)")
        }
    }
}
