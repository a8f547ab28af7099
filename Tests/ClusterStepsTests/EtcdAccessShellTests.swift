import ClusterModel
@testable import ClusterSteps
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

/// How a host's etcd is found and asked, in a real shell with etcdctl and crictl that answer as recorded.
@Suite("Access to etcd, in a real shell")
struct EtcdAccessShellTests {
    private let host: HostTree

    init() throws { host = try HostTree(try #require(HostName("master1"))) }

    /// An etcdctl that notes how it was called and answers with the lines of a recorded case.
    private func etcdctl(_ name: String, _ recorded: String) throws {
        try host.write("/recorded", String(decoding: Fixtures.answer(EtcdStatus.name, recorded).output, as: UTF8.self))
        try host.program(
            name,
            """
            [ "$1" = ps ] && { echo c0ffee; exit 0; }
            printf '%s\\n' "$@" >>@/asked
            case "$*" in
                *'endpoint status'*) sed -n 's/^status //p' @/recorded ;;
                *'member list'*) sed -n 's/^members //p' @/recorded ;;
                *'alarm list'*) sed -n 's/^alarms //p' @/recorded ;;
            esac
            """
        )
    }

    private var asked: [String] {
        (try? String(contentsOfFile: host.root + "/asked", encoding: .utf8))?.split(separator: "\n").map(String.init)
            ?? []
    }

    private func read() async throws -> EtcdStatus.Value {
        let fact = EtcdStatus(pki: host.root + "/pki")
        return try fact.parse(try await host.run(fact.command))
    }

    private let flags = [
        "--name=master1", "--data-dir=/var/lib/etcd",
        "--listen-client-urls=https://10.78.0.11:2379,https://127.0.0.1:2379",
        "--trusted-ca-file=/p/ca.crt", "--cert-file=/p/server.crt", "--key-file=/p/server.key",
        "--peer-trusted-ca-file=/peer/ca.crt", "--peer-cert-file=/peer/peer.crt", "--peer-key-file=/peer/peer.key",
        "--quota-backend-bytes=8589934592",
    ]
    private let expected = [
        "--endpoints=https://127.0.0.1:2379", "--cacert=/p/ca.crt", "--cert=/p/server.crt", "--key=/p/server.key",
    ]

    private func check(_ value: EtcdStatus.Value, via: String) {
        #expect(value.problem == nil)
        #expect(value.via == via && value.name == "master1" && value.dataDirectory == "/var/lib/etcd")
        #expect(value.quotaBytes == 8_589_934_592)
        #expect(value.isLeader && value.members.count == 3 && value.revision == 990)
        for word in expected { #expect(asked.contains(word), "\(word) of \(asked)") }
    }

    @Test("flags written --flag=value", arguments: ["--", "-"])
    func joined(dashes: String) async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        try host.process(7, "sh", ["sh"])
        try host.process(4711, "etcd", ["etcd"] + flags.map { dashes + $0.dropFirst(2) })
        check(try await read(), via: "host")
    }

    @Test("flags written --flag value")
    func apart() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        let words = flags.flatMap { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        try host.process(4711, "etcd", ["/usr/bin/etcd"] + words)
        check(try await read(), via: "host")
    }

    @Test("settings in the environment, as Debian's unit gives them")
    func environment() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        let variables = flags.map { flag in
            let parts = flag.dropFirst(2).split(separator: "=", maxSplits: 1)
            return "ETCD_" + parts[0].uppercased().replacing("-", with: "_") + "=" + parts[1]
        }
        try host.process(4711, "etcd", ["/usr/bin/etcd"], environment: ["HOME=/"] + variables)
        check(try await read(), via: "host")
    }

    @Test(
        "settings in a configuration file, however the file is named to etcd",
        arguments: [["--config-file=/conf.yml"], ["--config-file", "/conf.yml"], ["ETCD_CONFIG_FILE=/conf.yml"]]
    )
    func configurationFile(words: [String]) async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        let isVariable = words[0].hasPrefix("ETCD")
        try host.process(
            4711,
            "etcd",
            ["etcd"] + (isVariable ? [] : words),
            environment: isVariable ? words : ["ETCDCTL_API=3"]
        )
        try host.write(
            "/proc/4711/root/conf.yml",
            """
            # made by hand
            name: 'master1'
            data-dir: /var/lib/etcd
            quota-backend-bytes: 8589934592
            listen-client-urls: "https://10.78.0.11:2379,https://127.0.0.1:2379"
            peer-transport-security:
              cert-file: /peer/peer.crt
              key-file: /peer/peer.key
              trusted-ca-file: /peer/ca.crt
            client-transport-security:
              cert-file: /p/server.crt
              key-file: /p/server.key
              trusted-ca-file: /p/ca.crt
            """
        )
        check(try await read(), via: "host")
    }

    @Test("the container's etcdctl is taken when there is a container, without -s")
    func container() async throws {
        defer { host.remove() }
        try etcdctl("crictl", "healthy-leader")
        try etcdctl("etcdctl", "no-quorum")
        try etcdctl("crictl", "healthy-leader")
        try host.process(4711, "etcd", ["etcd"] + flags)
        check(try await read(), via: "container")
        #expect(asked.prefix(3) == ["exec", "c0ffee", "etcdctl"])
    }

    /// kubeadm's manifest for the host's own etcd, with its data below the tree.
    private func install() throws {
        let manifest = String(decoding: Fixtures.bytes("shell/etc/kubernetes/manifests/etcd.yaml") ?? [], as: UTF8.self)
        try host.write("/etc/kubernetes/manifests/etcd.yaml", manifest.replacing("=/var/", with: "=\(host.root)/var/"))
        try host.write("/var/lib/etcd/member/snap/db", "data")
    }

    /// A container with an etcdctl of its own, whose process has `file` of the host open.
    private func contain(holding file: String, flags mode: String = "02100002") throws {
        try install()
        try etcdctl("nsenter", "healthy-leader")
        let peer = "--initial-advertise-peer-urls=https://10.78.0.11:2380"
        try host.process(4711, "etcd", ["etcd", peer] + flags, environment: ["PATH=/opt/bin:/bin"])
        try host.write("/proc/4711/root/opt/bin/etcdctl", "", mode: 0o755)
        try host.write("/var/lib/etcd/member/wal/0.wal", "")
        try host.write("/elsewhere/member/snap/db", "data")
        try host.write("/proc/4711/fd/0", "")
        try host.write("/proc/4711/fdinfo/9", "pos:\t0\nflags:\t\(mode)\n")
        try FileManager.default.createSymbolicLink(
            atPath: host.root + "/proc/4711/fd/9",
            withDestinationPath: host.root + file
        )
    }

    @Test(
        "the installed etcd's own etcdctl is started without crictl",
        arguments: ["/var/lib/etcd/member/snap/db", "/var/lib/etcd/member/wal/0.wal"]
    )
    func withoutCrictl(file: String) async throws {
        defer { host.remove() }
        try contain(holding: file)
        #expect(try await endpoint() == "--endpoints=https://127.0.0.1:2379")
        #expect(asked.prefix(8) == ["-t", "4711", "-m", "-n", "-r", "-w", "--", "/opt/bin/etcdctl"])
    }

    @Test(
        "a pod that only has etcd's flags, or only reads its data, is never entered with the host's privileges",
        arguments: [("/elsewhere/member/snap/db", "02100002"), ("/var/lib/etcd/member/snap/db", "02100000")]
    )
    func impostor(file: String, mode: String) async throws {
        defer { host.remove() }
        try contain(holding: file, flags: mode)
        try host.program("etcdctl", "exit 127")
        let fact = EtcdStatus(pki: host.root + "/etc/kubernetes/pki")
        let value = try fact.parse(try await host.run(fact.command))
        #expect(asked == [] && value.couldNotLook == true)
    }

    @Test("an etcd that ends while it is looked at is down, and not merely out of sight", arguments: [true, false])
    func crashLoop(hasOpenedItsData: Bool) async throws {
        defer { host.remove() }
        try contain(holding: hasOpenedItsData ? "/var/lib/etcd/member/snap/db" : "/elsewhere/member/snap/db")
        for program in ["nsenter", "sleep"] { try host.program(program, ": >@/proc/4711/cmdline; exit 1") }
        let fact = EtcdStatus(pki: host.root + "/etc/kubernetes/pki")
        let value = try fact.parse(try await host.run(fact.command))
        #expect(value.problem == "no etcd process" && value.couldNotLook == nil)
    }

    @Test("an etcd that has just started is asked once it has opened its data")
    func starting() async throws {
        defer { host.remove() }
        try contain(holding: "/elsewhere/member/snap/db")
        try host.program("sleep", "ln -sf @/var/lib/etcd/member/snap/db @/proc/4711/fd/9")
        #expect(try await endpoint() == "--endpoints=https://127.0.0.1:2379")
    }

    private func endpoint() async throws -> String? {
        let fact = EtcdStatus(pki: host.root + "/etc/kubernetes/pki")
        let value = try fact.parse(try await host.run(fact.command))
        return value.problem ?? asked.first { $0.hasPrefix("--endpoints=") }
    }

    @Test(
        "of several processes called etcd the one that the manifest describes is asked, wherever it stands in the list"
    )
    func several() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        try install()
        let peer = "--initial-advertise-peer-urls=https://10.78.0.11:2380"
        // For events, on the same host; of an application, with the same folder in a root of its own.
        try host.process(101, "etcd", ["etcd", peer + "1", "--listen-client-urls=http://127.0.0.1:1", "--data-dir=/e"])
        try host.process(102, "etcd", ["etcd", "--listen-client-urls=http://127.0.0.1:2", "--data-dir=/var/lib/etcd"])
        #expect(try await endpoint() == "no etcd process")
        try host.process(33, "etcd", ["etcd", peer, "--listen-client-urls=http://127.0.0.1:3"])
        #expect(try await endpoint() == "--endpoints=http://127.0.0.1:3")
    }

    @Test("whoever works on the host's own data is the member, whatever its address is called")
    func ownData() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        try install()
        let data = host.root + "/var/lib/etcd"
        for (pid, root) in [(4, host.root), (5, "/")] {
            try host.process(
                pid,
                "etcd",
                ["etcd", "--data-dir", data, "--listen-client-urls", "http://127.0.0.1:\(pid)"]
            )
            let link = host.root + "/proc/\(pid)/root"
            try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: root)
        }
        #expect(try await endpoint() == "--endpoints=http://127.0.0.1:5")
    }

    @Test("where nothing is installed in a known way, the API server's addresses tell; else nobody guesses")
    func notInstalled() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        for pid in [4, 5] {
            try host.process(
                pid,
                "etcd",
                ["etcd", "--listen-client-urls=http://10.0.0.1:\(pid),http://127.0.0.1:\(pid)"]
            )
        }
        #expect(try await endpoint()?.hasPrefix("2 processes are called etcd, and neither ") == true)
        let servers = "    - --etcd-servers=http://10.0.0.1:5,http://10.0.0.2:5\n"
        try host.write("/etc/kubernetes/manifests/kube-apiserver.yaml", servers)
        #expect(try await endpoint() == "--endpoints=http://127.0.0.1:5")
    }

    @Test("a pod's etcd is none of the host's, even where it is the only one")
    func inPod() async throws {
        defer { host.remove() }
        try host.process(7, "etcd", ["etcd"])
        for (name, network) in [("7", "net:[2]"), ("self", "net:[1]")] {
            let folder = host.root + "/proc/\(name)/ns"
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try FileManager.default.createSymbolicLink(atPath: folder + "/net", withDestinationPath: network)
        }
        #expect(try await endpoint() == "no etcd process")
    }

    @Test("etcdctl sees nothing of what the host's shells export")
    func environmentOfShells() async throws {
        defer { host.remove() }
        try host.process(4711, "etcd", ["etcd"])
        try host.program("etcdctl", "env | cut -d= -f1 | sort >@/environment")
        _ = try await read()
        let names = try String(contentsOfFile: host.root + "/environment", encoding: .utf8).split(separator: "\n")
        #expect(Set(names).subtracting(["_", "PWD", "SHLVL"]) == ["ETCDCTL_API", "GOGC", "GOMAXPROCS", "PATH"])
    }

    @Test("the container is the process's own, not one of that name")
    func ownContainer() async throws {
        defer { host.remove() }
        try etcdctl("crictl", "healthy-leader")
        try host.process(4711, "etcd", ["etcd"] + flags)
        let id = String(repeating: "0123456789abcdef", count: 4)
        try host.write("/proc/4711/cgroup", "0::/kubepods.slice/kubepods-pod1.slice/cri-containerd-\(id).scope\n")
        check(try await read(), via: "container")
        #expect(asked.prefix(3) == ["exec", id, "etcdctl"])
    }

    @Test("kubeadm's health check client is preferred to the server's own certificate")
    func healthcheckClient() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        try host.process(4711, "etcd", ["etcd"] + flags)
        for file in ["healthcheck-client.crt", "healthcheck-client.key"] { try host.write("/pki/etcd/\(file)", "") }
        _ = try await read()
        #expect(asked.contains("--cert=\(host.root)/pki/etcd/healthcheck-client.crt"))
        #expect(asked.contains("--cacert=/p/ca.crt"))
    }

    @Test(
        "an etcd that listens everywhere is asked on the loopback address",
        arguments: ["https://0.0.0.0:2379", "https://[::]:2379"]
    )
    func everywhere(url: String) async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        try host.process(4711, "etcd", ["etcd", "--listen-client-urls=\(url)"])
        _ = try await read()
        #expect(asked.contains("--endpoints=https://127.0.0.1:2379"))
        #expect(!asked.contains { $0.hasPrefix("--cacert") })
    }

    @Test(
        "alarms are listed unless the status proves that there are none",
        arguments: [
            (#""raftAppliedIndex":9"#, false), (#""raftAppliedIndex":9,"errors":["x"]"#, true),
            (#""raftIndex":9"#, true),
        ]
    )
    func alarms(fields: String, isListed: Bool) async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "healthy-leader")
        let status = #"{"header":{"cluster_id":1,"member_id":2},"leader":2,\#(fields)}"#
        try host.write("/recorded", #"status [{"Endpoint":"e","Status":\#(status)}]"# + "\n")
        try host.process(4711, "etcd", ["etcd"] + flags)
        #expect(try await read().isLeader && asked.contains("alarm") == isListed)
    }

    @Test("without a leader members and alarms are not asked: they would only end after their time limit")
    func noLeader() async throws {
        defer { host.remove() }
        try etcdctl("etcdctl", "no-quorum")
        try host.process(4711, "etcd", ["etcd"] + flags)
        let value = try await read()
        #expect(value.errors == ["etcdserver: no leader"])
        #expect(!asked.contains("member") && !asked.contains("alarm"))
    }

    @Test("no etcd, and no etcdctl, are told apart")
    func missing() async throws {
        defer { host.remove() }
        try host.process(7, "etcdctl", ["etcdctl"])
        #expect(try await read().problem == "no etcd process")
    }

    @Test("the CA's fingerprint is the hash of its public key, as kubeadm prints it for joining")
    func certificateAuthority() async throws {
        defer { host.remove() }
        let pki = Fixtures.folder.appending(path: "shell/etc/kubernetes/pki").path
        let fact = CertificateAuthority(pki: pki)
        let value = try fact.parse(try await host.run(fact.command))
        // openssl x509 -pubkey -in ca.crt | openssl rsa -pubin -outform der | openssl dgst -sha256 -hex
        #expect(value.fingerprint == "0033d08472e982e080c0e6a09b2f668c1178bc62e0daeec91b284f9c70edfd4f")
        try host.write("/pki/ca.crt", "no certificate")
        let broken = CertificateAuthority(pki: host.root + "/pki")
        #expect(try broken.parse(try await host.run(broken.command)).fingerprint == nil)
        let none = CertificateAuthority(pki: host.root + "/elsewhere")
        #expect(try none.parse(try await host.run(none.command)).fingerprint == nil)
    }
}
