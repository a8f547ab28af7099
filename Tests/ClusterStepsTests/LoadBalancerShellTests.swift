import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Asking load balancers, in a real shell")
struct LoadBalancerShellTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "rollbook-lb-\(UUID().uuidString)")

    private func put(_ text: String, _ path: String) throws {
        let url = folder.appending(path: path)
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: url)
    }

    private func answer(_ fact: some Fact) async throws -> ProbeBatch.Answer {
        let transport = LocalTransport(
            host: try #require(HostName("lb1")),
            folder: folder.appending(path: "host").path,
            replacing: [
                ("/proc/[0-9]*", "'\\''\(folder.path)'\\''/processes/[0-9]*"),
                ("/etc/systemd/system", "\(folder.path)/units"),
                ("me=${me%%.*}", "me=lb1"),
                // As below sshd, with a start file that would keep each dial waiting.
                ("export LC_ALL=C", "export LC_ALL=C HOME=\(folder.path) SSH_CLIENT=x SHLVL=0"),
                ("LC_ALL=C; PATH=", "export BASH_ENV=\(folder.path)/.bashrc; LC_ALL=C; PATH="),
            ]
        )
        let result = try await FramedConnection(transport, become: .no).run(fact.command)
        #expect(result.succeeded, "\(result.errorOutput.text)")
        return ProbeBatch.Answer(exitCode: 0, output: Array(result.output.text.utf8))
    }

    @Test("includes are followed, other hosts' lines left out, and no password leaves the host")
    func keepalived() async throws {
        defer { try? FileManager.default.removeItem(at: folder) }
        try put(
            """
            @lb1 $PRIO=110
            @lb2 $PRIO=90
            vrrp_script chk {   # what it is
                script "/usr/bin/sh -c { true"
                weight -20
            }
            smtp_password topsecret
            include conf.d/*.conf
            """,
            "keepalived.conf"
        )
        try put(
            """
            vrrp_instance V
            {
                @lb1 state MASTER
                @^lb1 state BACKUP
                virtual_router_id 51
                priority $PRIO
                authentication {
                    auth_type PASS
                    auth_pass "hush1234" ! do not tell
                }
                include ../peers
                virtual_ipaddress { 10.9.9.9/32 dev eth0 }
                track_script { chk }
            }
            """,
            "conf.d/10.conf"
        )
        try put("unicast_peer { 10.0.3.2 }\n", "peers")
        try put("include keepalived.conf\n", "conf.d/again.conf")
        var paths = ClusterPaths()
        paths.haproxy = folder.appending(path: "haproxy.cfg").path
        paths.keepalived = folder.appending(path: "keepalived.conf").path
        paths.nginx = folder.appending(path: "nginx.conf").path
        let answer = try await answer(LoadBalancerState(paths))
        #expect(!answer.text.contains("hush") && !answer.text.contains("topsecret"))
        let instance = try #require(try LoadBalancerState(paths).parse(answer).vrrp.instance(of: "10.9.9.9"))
        #expect(instance.state == "MASTER")
        #expect(instance.priority == 110)
        #expect(instance.routerID == 51)
        #expect(instance.unicastPeers == ["10.0.3.2"])
        #expect(instance.authDigest?.utf8.count == 4)
        #expect(instance.tracks == [KeepalivedConfiguration.Track(name: "chk", weight: -20, seconds: 1)])
    }

    @Test("checks and edits read the same, with links, Windows line ends and Latin-1")
    func oneReader() async throws {
        defer { try? FileManager.default.removeItem(at: folder) }
        try put("vrrp_instance V {\r\n@lb1 include linked\r\n@lb2 priority 9\r\n}\r\n", "keepalived.conf")
        let inner = Array("priority 120 # ".utf8) + [0xFC] + Array("\r\nvirtual_ipaddress { 10.9.9.9 }\r\n".utf8)
        try Data(inner).write(to: folder.appending(path: "the real one"))
        try FileManager.default.createSymbolicLink(atPath: folder.path + "/linked", withDestinationPath: "the real one")
        try put("stream { upstream a { include servers; } }\n", "nginx.conf")
        try put("server 10.0.1.1:6443;\n", "servers")
        var paths = ClusterPaths()
        paths.keepalived = folder.path + "/keepalived.conf"
        paths.nginx = folder.path + "/nginx.conf"
        let state = try LoadBalancerState(paths).parse(try await answer(LoadBalancerState(paths)))
        func lines(_ program: LoadBalancerState.Program, _ main: String) async throws -> [String] {
            let fact = FileTexts(
                command: RemoteCommand(Script.balancerFiles, [program.rawValue, main]),
                takesAnyBytes: true
            )
            return BalancerFiles(try fact.parse(try await answer(fact)), layout: state.layout(of: program)).lines
        }
        #expect(state.vrrp.instance(of: "10.9.9.9")?.priority == 120)
        #expect(KeepalivedConfiguration(try await lines(.keepalived, paths.keepalived)) == state.vrrp)
        #expect(try await lines(.nginx, paths.nginx) == ["stream { upstream a {", "server 10.0.1.1:6443;", " } }"])
    }

    @Test("HAProxy's files are those that the running one was started with, folders too")
    func haproxy() async throws {
        defer { try? FileManager.default.removeItem(at: folder) }
        let place = folder.path
        try put("listen a\n bind :6443\n stats auth admin:topsecret\n", "haproxy.cfg")
        try put(" server m1 10.0.1.1:6443 check\n", "conf.d/10.cfg")
        try put("listen b\n", "conf.d/10.cfg.old")
        try put("haproxy\n", "processes/7/comm")
        try put("haproxy\0-f\0/gone/haproxy.cfg\0", "processes/7/cmdline")
        try put("haproxy\n", "processes/8/comm")
        try put("haproxy\0-Ws\0-f\0\(place)/haproxy.cfg\0-f\0\(place)/conf.d\0", "processes/8/cmdline")
        let fact = LoadBalancerState(ClusterPaths())
        let answer = try await answer(fact)
        #expect(!answer.text.contains("topsecret"))
        let value = try fact.parse(answer)
        #expect(value.haproxyOptions == "-f \(place)/haproxy.cfg -f \(place)/conf.d")
        let section = try #require(APIRoute(value.backends.sections, of: .sample()).toCheck.first)
        #expect(value.backends.sections.count == 1)
        #expect(section.servers.map(\.address) == ["10.0.1.1"])
        #expect(section.servers.map(\.isChecked) == [true])
    }

    @Test("a pod's HAProxy is read only if the host has none of its own")
    func haproxyOfPod() async throws {
        defer { try? FileManager.default.removeItem(at: folder) }
        let place = folder.path
        for name in ["ingress.cfg", "haproxy.cfg"] { try put("listen a\n", name) }
        try put("haproxy\n", "processes/7/comm")
        try put("haproxy\0-f\0\(place)/ingress.cfg\0", "processes/7/cmdline")
        try put("", "processes/7/ns/pid")
        let fact = LoadBalancerState(ClusterPaths())
        #expect(try fact.parse(try await answer(fact)).haproxyOptions == "-f \(place)/ingress.cfg")

        try put("haproxy\n", "processes/8/comm")
        try put("haproxy\0-f\0\(place)/haproxy.cfg\0", "processes/8/cmdline")
        #expect(try fact.parse(try await answer(fact)).haproxyOptions == "-f \(place)/haproxy.cfg")

        try FileManager.default.removeItem(atPath: place + "/processes/8")
        try put("", "units/multi-user.target.wants/haproxy.service")
        var paths = ClusterPaths()
        paths.haproxy = place + "/haproxy.cfg"
        let whileDown = try fact.parse(try await answer(LoadBalancerState(paths)))
        #expect(whileDown.haproxyOptions == "-f \(place)/haproxy.cfg")
    }

    @Test(
        "a proxy in a container takes the place of a stopped unit only if that is not enabled",
        arguments: [
            ("haproxy failed enabled", "haproxy", false), ("haproxy failed enabled", "nginx", false),
            ("nginx failed enabled", "nginx", false), ("nginx failed enabled", "haproxy", true),
            ("haproxy inactive disabled", "haproxy", true),
        ]
    )
    func proxyOfPod(unit: String, contained: String, isSubstitute: Bool) throws {
        let text = """
            [processes]
            \(contained) container
            [installed]
            [configured]
            [units]
            \(unit)
            [haproxy-options]
            [backends]
            [nonlocal]
            0
            [vrrp]
            [end]

            """
        let state = try LoadBalancerState(ClusterPaths()).parse(
            ProbeBatch.Answer(exitCode: 0, output: Array(text.utf8))
        )
        let host = try #require(Cluster.sample().hosts(in: .loadBalancer).first)
        #expect((state.substitute(for: state.proxy, on: host) != nil) == isSubstitute)
    }

    @Test(
        "a port of this machine where nobody listens refuses, every dial is told of, and no shell reads start files for it"
    )
    func dialled() async throws {
        defer { try? FileManager.default.removeItem(at: folder) }
        try put("echo read >>\(folder.path)/start-files; exit 1\n", ".bashrc")
        let hosts = ["127.0.0.1", "127.0.0.2"].enumerated().compactMap { index, address in
            HostName("master\(index)").map {
                ClusterModel.Host(name: $0, role: .master, ssh: SSHSettings(address: address))
            }
        }
        // Port 1 (tcpmux) is nobody's.
        let balancer = ClusterModel.Host(
            name: try #require(HostName("lb1")),
            role: .loadBalancer,
            ssh: SSHSettings(address: "127.0.0.3")
        )
        let worker = ClusterModel.Host(
            name: try #require(HostName("worker1")),
            role: .worker,
            ssh: SSHSettings(address: "127.0.0.4")
        )
        let cluster = Cluster(id: Cluster.sample().id, apiPort: 1, hosts: hosts + [worker, balancer])
        let plan = DialPlan(of: worker, in: cluster)
        let value = try DialledPorts(plan).parse(try await answer(DialledPorts(plan)))
        #expect(value.missing == nil)
        #expect(value.outcomes(of: plan) == [.refused])
        #expect(!FileManager.default.fileExists(atPath: folder.path + "/start-files"))
    }
}
