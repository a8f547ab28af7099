import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// The masters are 10.0.1.1 to 10.0.1.3, and each configuration lacks the last.
@Suite("Proxies as people configure them, read on the host")
struct ProxyLayoutTests {
    private let tree: HostTree
    private let cluster: Cluster

    init() throws {
        tree = try HostTree(try #require(HostName("lb1")))
        var paths = ClusterPaths()
        paths.haproxy = tree.root + "/haproxy/haproxy.cfg"
        paths.nginx = tree.root + "/nginx/nginx.conf"
        paths.keepalived = tree.root + "/keepalived.conf"
        let sample = Cluster.sample(workers: 0, loadBalancers: 1)
        cluster = Cluster(id: sample.id, paths: paths, hosts: sample.hosts)
        try activate("none")
    }

    private func activate(_ program: String) throws {
        let show = """
            [ "$1" != is-enabled ] || echo enabled
            [ "$2" = -p ] || exit 0
            shift 3
            for unit; do
                if [ "$unit" = \(program) ]; then state=active boot=enabled; else state=inactive boot=; fi
                printf 'LoadState=loaded\\nActiveState=%s\\nUnitFileState=%s\\n\\n' "$state" "$boot"
            done
            """
        try tree.program("systemctl", show)
    }

    private func install(_ program: String) throws {
        try tree.program(program, "exit 0")
        try activate(program)
    }

    /// What the check and `health` say, and the lines that configuring adds, by file.
    private func judged(
        _ program: LoadBalancerState.Program,
        _ starts: [String]
    ) async throws -> (check: String, health: [String], added: [String: [String]]) {
        let host = try #require(cluster.hosts(in: .loadBalancer).first)
        let fact = LoadBalancerState(cluster.paths)
        let answer = try await tree.run(fact.command)
        #expect(!answer.text.contains("hunter2"))
        var seen = HostObservation(host: host)
        let state = try fact.parse(answer)
        seen.balancer = state

        let trial = EngineTrial(cluster, registry: .shipped)
        trial.hosts["lb1"].answers[fact.command] = CommandResult(text: answer.text)
        let call = StepCall(
            kind: "preflight.load-balancer",
            parameters: [:],
            location: SourceLocation(file: "test", line: 1, column: 1)
        )
        let decision = try #require(await trial.plan(.toy([.toy(on: "lb1", [call])])).steps.last).decision

        let texts = FileTexts(command: RemoteCommand(Script.balancerFiles, [program.rawValue] + starts))
        let old = try texts.parse(try await tree.run(texts.command))
        let files = BalancerFiles(old, layout: state.layout(of: program))
        let proxy = ProxyConfiguration(files: files, isNginx: program == .nginx, cluster: cluster)
        var added: [String: [String]] = [:]
        for (path, text) in try ConfigureProxy(parameters: [:]).edit(proxy, on: host, in: cluster).files.edited {
            let before = try #require(old[path]).lines
            #expect(text.lines.filter(before.contains) == before)
            added[String(path.dropFirst(tree.root.count))] = text.lines.filter { !before.contains($0) }
        }
        return ("\(decision)", seen.balancerRemarks(in: cluster), added)
    }

    @Test("nginx, with its stream in an included file, on two ports, beside a web server")
    func nginx() async throws {
        defer { tree.remove() }
        try install("nginx")
        try tree.write(
            "/nginx/nginx.conf",
            """
            http { server { listen 80; return 200 '{"a": "; }"}'; # }
                location / { proxy_set_header Authorization "hunter2"; proxy_pass http://me:hunter2@web/?k=hunter2; } } }
            include tcpconf.d/*;

            """
        )
        try tree.write(
            "/nginx/tcpconf.d/api",
            """
            stream {
                upstream masters {
                    least_conn;
                    server 10.0.1.1:6443 weight=5 down;
                    server 10.0.1.2:6443 weight=5 max_fails=2;
                }
                server {
                    listen 443; listen
                        6443;
                    proxy_pass masters;
                }
            }

            """
        )
        let (check, health, added) = try await judged(.nginx, [cluster.paths.nginx])
        #expect(check.contains("master3 (10.0.1.3) is not a server of nginx") && check.contains("is disabled"))
        #expect(!check.contains("has no check"))
        #expect(health == ["nginx sends no clients to master3"])
        #expect(added == ["/nginx/tcpconf.d/api": ["        server 10.0.1.3:6443 weight=5 max_fails=2;"]])
    }

    @Test("HAProxy, with a listen section in conf.d, tabs, default-server and servers by name")
    func haproxy() async throws {
        defer { tree.remove() }
        try install("haproxy")
        try tree.write("/haproxy/haproxy.cfg", "defaults\n  mode tcp\n  timeout client 1h\n  timeout server 1h\n")
        try tree.write(
            "/haproxy/conf.d/20-api.cfg",
            """
            listen api
            \tbind 10.0.9.1:6443 name outside transparent
            \tbind 127.0.0.1:6443
            \tdefault-server inter 1s fall 2 slowstart 30s

            \t  server first master1.corp.example:6443 check check-ssl verify none
            \t  server second master2.corp.example:6443 check check-ssl verify none # moved

            listen ingress
            \tbind :443
            \tserver web 10.0.2.1:30443 check

            """
        )
        let starts = [cluster.paths.haproxy, tree.root + "/haproxy/conf.d"]
        try tree.process(7, "haproxy", ["haproxy"] + starts.flatMap { ["-f", $0] })
        let (check, health, added) = try await judged(.haproxy, starts)
        #expect(check.contains("master3 (10.0.1.3) is not a server of haproxy"))
        #expect(health == ["haproxy sends no clients to master3"])
        #expect(
            added == ["/haproxy/conf.d/20-api.cfg": ["\t  server master3 10.0.1.3:6443 check check-ssl verify none"]]
        )
    }

    @Test("health claims nothing of a server whose name may be the missing master's")
    func unknownName() {
        defer { tree.remove() }
        let lines = ["listen api", "bind :6443", "server a 10.0.1.1:6443", "server c third.corp.example:6443"]
        let route = APIRoute(HAProxyBackends(lines).sections, of: cluster)
        #expect(route.missingMasters.count == 2 && route.unservedMasters == [])
    }

    @Test(
        "a password that keepalived cuts to eight characters is a remark, and another complaint is not",
        arguments: [
            ("(/k: Line 9) Truncating auth_pass to 8 characters", false), ("(/k: Line 9) Unknown keyword", true),
        ]
    )
    func longPassword(said: String, isRefused: Bool) async throws {
        defer { tree.remove() }
        try tree.write("/keepalived.conf", "vrrp_instance V {\n authentication {\n auth_pass hunter2-and-more\n }\n}\n")
        try tree.program("keepalived", "echo '\(said)' >&2; exit 5")
        let fact = LoadBalancerState(cluster.paths)
        let answer = try await tree.run(fact.command)
        #expect(!answer.text.contains("hunter2"))
        #expect(try fact.parse(answer)[.keepalived]?.refusesConfiguration == isRefused)
    }
}
