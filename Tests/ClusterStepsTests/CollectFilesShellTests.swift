import BackupStore
import ClusterModel
@testable import ClusterSteps
import Foundation
import RemoteShell
import RunEngine
import SystemPackage
import TestSupport
import Testing

/// What is collected of a host, by the scripts themselves in a real shell.
@Suite("Collecting files, in a real shell")
struct CollectFilesShellTests {
    private let host: HostTree
    private let paths: ClusterPaths

    init() throws {
        host = try HostTree(try #require(HostName("master1")))
        var paths = ClusterPaths()
        paths.kubernetes = host.root + "/etc/kubernetes"
        paths.pki = host.root + "/etc/kubernetes/pki"
        paths.etcdData = host.root + "/var/lib/etcd"
        paths.haproxy = host.root + "/etc/haproxy/haproxy.cfg"
        paths.keepalived = host.root + "/etc/keepalived/keepalived.conf"
        paths.nginx = host.root + "/etc/nginx/nginx.conf"
        self.paths = paths
        try host.program("systemctl", "exit 1")
    }

    private func link(_ path: String, to target: String) throws {
        try host.write(path + ".folder/x", "")
        try FileManager.default.removeItem(atPath: host.root + path + ".folder")
        try FileManager.default.createSymbolicLink(atPath: host.root + path, withDestinationPath: target)
    }

    /// A file of that length without content.
    private func large(_ path: String, bytes: UInt64 = 70 << 20) throws {
        try host.write(path, "")
        let file = try FileHandle(forWritingTo: URL(filePath: host.root + path))
        try file.truncate(atOffset: bytes)
        try file.close()
    }

    @Test("the key beside a CA that is named is taken, and kubeadm's patches, wherever they lie")
    func keyAndPatches() async throws {
        try makeMaster()
        try host.write("/etc/etcd.env", "")
        try host.process(9, "etcd", ["etcd"], environment: ["ETCD_TRUSTED_CA_FILE=\(host.root)/etc/ssl/etcd/ca.pem"])
        for file in [
            "/etc/ssl/etcd/ca.pem", "/etc/ssl/etcd/ca-key.pem", "/etc/ssl/etcd/other-key.pem", "/srv/patches/etcd.yaml",
        ] {
            try host.write(file, "12345")
        }
        var paths = paths
        paths.patches = host.root + "/srv/patches"
        let said = try await host.run(CollectableFiles(kind: .controlPlane, paths: paths).command).text
        #expect(
            said.contains("/etc/ssl/etcd/ca-key.pem") && said.contains("/srv/patches") && !said.contains("other-key")
        )
    }

    /// A master as kubeadm 1.31 leaves it, its absolute paths led into the tree.
    private func makeMaster() throws {
        for name in Fixtures.names(in: "shell/etc/kubernetes/manifests") {
            let text = String(decoding: Fixtures.bytes("shell/etc/kubernetes/manifests/\(name)") ?? [], as: UTF8.self)
            let moved = ["/etc/", "/var/", "/usr/"].reduce(text) { text, folder in
                text.replacing("=\(folder)", with: "=\(host.root)\(folder)")
                    .replacing("path: \(folder)", with: "path: \(host.root)\(folder)")
            }
            try host.write("/etc/kubernetes/manifests/\(name)", moved)
        }
        for file in ["admin.conf", "pki/ca.crt", "pki/etcd/ca.crt", "pki/sa.pub", "tmp/etcd-backup/snap.db"] {
            try host.write("/etc/kubernetes/\(file)", "12345")
        }
        try host.write("/var/lib/etcd/member/snap/db", String(repeating: "x", count: 10_000))
        try host.write("/var/lib/kubelet/config.yaml", "12345")
        try host.write("/etc/containerd/config.toml", "12345")
        try host.write("/etc/ssl/certs/ca.pem", "12345")
        let names = ["apiserver", "apiserver-etcd-client", "apiserver-kubelet-client", "front-proxy-client"]
        let others = ["etcd/ca", "etcd/server", "etcd/peer", "front-proxy-ca", "ca", "sa"]
        for name in names + others {
            try host.write("/etc/kubernetes/pki/\(name).crt", "12345")
            try host.write("/etc/kubernetes/pki/\(name).key", "12345")
        }
        for name in ["controller-manager", "scheduler"] { try host.write("/etc/kubernetes/\(name).conf", "12345") }
    }

    /// Gives the API server a flag, and a folder of the host at a place of its own.
    private func configure(_ flag: String?, mount folder: String, at place: String) throws {
        let manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
        var text = try String(contentsOfFile: host.root + manifest, encoding: .utf8)
        let name = "x" + place.replacing("/", with: "-")
        if let flag { text = text.replacing("    image:", with: "    - \(flag)\n    image:") }
        text = text.replacing(
            "    volumeMounts:\n",
            with: "    volumeMounts:\n    - mountPath: \(place)\n      name: \(name)\n"
        )
        .replacing("  volumes:\n", with: "  volumes:\n  - hostPath:\n      path: \(folder)\n    name: \(name)\n")
        try host.write(manifest, text)
    }

    /// What is found, with the paths of the tree as the host would call them.
    private func found(_ kind: CollectableFiles.Kind) async throws -> CollectableFiles.Value {
        let fact = CollectableFiles(kind: kind, paths: paths)
        let answer = try await host.run(fact.command)
        #expect(String(decoding: answer.errorOutput, as: UTF8.self) == "")
        let value = try fact.parse(answer)
        func inner(_ path: String) -> String {
            path.hasPrefix(host.root) ? String(path.dropFirst(host.root.count)) : path
        }
        return CollectableFiles.Value(
            paths: value.paths.map(inner),
            bytes: value.bytes,
            files: value.files,
            missing: value.missing.map(inner),
            large: value.large.map(inner)
        )
    }

    @Test("a master's files: kubeadm's folders, the kubelet, the runtime, and what the manifests name; not etcd's data")
    func controlPlane() async throws {
        defer { host.remove() }
        try makeMaster()
        try host.write("/etc/audit/policy.yaml", "12345")
        try configure("--audit-policy-file=/audit/policy.yaml", mount: "@/etc/audit", at: "/audit")
        let value = try await found(.controlPlane)
        #expect(
            value.paths == [
                "/etc/audit", "/etc/containerd/config.toml", "/etc/kubernetes",
                "/var/lib/kubelet/config.yaml",
            ]
        )
        #expect(value.missing == [])
        // Four manifests, 20 and one files of the PKI, three kubeconfigs, nothing of tmp, and three others.
        #expect(value.files == 31)
    }

    @Test(
        "of what is mounted into static pods: small folders and named files, wherever they are; no data, logs or backups"
    )
    func staticPods() async throws {
        defer { host.remove() }
        try makeMaster()
        try host.write("/srv/encryption/config.yaml", "12345")
        try large("/srv/encryption/dump")
        try large("/srv/backups/yesterday.tar")
        try configure("--encryption-provider-config=/enc/config.yaml", mount: "@/srv/encryption", at: "/enc")
        try configure("--authentication-config=/enc/gone.yaml", mount: "/", at: "/host")
        try configure("--audit-log-path=/logs/audit.log", mount: "@/srv/backups", at: "/logs")
        let value = try await found(.controlPlane)
        #expect(value.paths.filter { $0.hasPrefix("/srv") || $0 == "/" } == ["/srv/encryption/config.yaml"])
        #expect(value.missing == ["/srv/encryption/gone.yaml"])
    }

    @Test(
        "a file that a flag names below kubeadm's folder is taken from where a link leads, also out of a large folder"
    )
    func namedBehindLink() async throws {
        defer { host.remove() }
        try makeMaster()
        try host.write("/srv/large/policy", "12345")
        try large("/srv/large/dump")
        try link("/etc/kubernetes/extra", to: "../../srv/large")
        try configure("--some-policy=/all/extra/policy", mount: "@/etc/kubernetes", at: "/all")
        let value = try await found(.controlPlane)
        #expect(value.paths.filter { $0.hasPrefix("/srv") } == ["/srv/large/policy"])
    }

    @Test("a master whose etcd is a service: its unit, what the unit reads, and the files named there")
    func service() async throws {
        defer { host.remove() }
        try makeMaster()
        try host.write("/etc/systemd/system/etcd.service", "[Service]\nEnvironmentFile=@/srv/etcd/env\n")
        try host.write(
            "/srv/etcd/env",
            "ETCD_DATA_DIR=@/srv/data\nETCD_CERT_FILE=@/srv/tls/a.crt\nETCD_KEY_FILE=@/srv/tls/a.key\n"
        )
        try host.write("/srv/tls/a.crt", "1")
        try host.write("/srv/data/member/snap/db", "1")
        let value = try await found(.controlPlane)
        #expect(
            value.paths.suffix(4).dropLast() == ["/etc/systemd/system/etcd.service", "/srv/etcd/env", "/srv/tls/a.crt"]
        )
        #expect(value.missing == ["/srv/tls/a.key"])
    }

    @Test("a kubeconfig's certificate is followed through its links")
    func kubeconfig() async throws {
        defer { host.remove() }
        try makeMaster()
        try host.write(
            "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf",
            "Environment=\"A=--bootstrap-kubeconfig=@/etc/kubernetes/no.conf --kubeconfig=@/etc/kubernetes/kubelet.conf\"\n"
        )
        try host.write("/etc/kubernetes/kubelet.conf", "users:\n- user:\n    client-key: @/srv/pki/current.pem\n")
        try host.write("/data/pki/2026.pem", "1")
        try link("/srv/pki", to: "../data/pki")
        try link("/data/pki/current.pem", to: "2026.pem")
        let value = try await found(.controlPlane)
        #expect(
            value.paths.filter { !$0.hasPrefix("/etc") } == [
                "/data/pki/2026.pem", "/data/pki/current.pem", "/srv/pki", "/var/lib/kubelet/config.yaml",
            ]
        )
        #expect(value.missing == [])
    }

    @Test("an archive has no live database, wherever it lies, and no logs")
    func archive() async throws {
        defer { host.remove() }
        for file in ["etcd/member/snap/db", "etcd/member/wal/0.wal", "tmp/backup/db", "audit/audit.log", "pki/ca.key"] {
            try host.write("/etc/kubernetes/\(file)", "1")
        }
        let answer = try await host.run(CollectFiles.archiving([paths.kubernetes], paths))
        try Data(answer.output).write(to: URL(filePath: host.root + "/archive.tar"))
        let file = try FileDescriptor.open(FilePath(host.root + "/archive.tar"), .readOnly)
        defer { try? file.close() }
        var reader = TarReader(file: file)
        let entries = try reader.entries().filter { $0.type == .file }
        #expect(entries.map(\.path) == [".\(host.root)/etc/kubernetes/pki/ca.key"])
    }

    @Test("what every master has and this one has not is named")
    func missing() async throws {
        defer { host.remove() }
        try makeMaster()
        try FileManager.default.removeItem(atPath: host.root + "/etc/kubernetes/admin.conf")
        try FileManager.default.removeItem(atPath: host.root + "/etc/kubernetes/pki/ca.crt")
        #expect(try await found(.controlPlane).missing == ["/etc/kubernetes/admin.conf", "/etc/kubernetes/pki/ca.crt"])
    }

    @Test("an external etcd host: its PKI, its unit, and every file its process was given; not its data")
    func etcd() async throws {
        defer { host.remove() }
        try host.write("/etc/kubernetes/pki/ca.crt", "1")
        try host.write("/etc/default/etcd", "1")
        try host.write("/srv/tls/server.crt", "1")
        try host.write("/srv/tls/server.key", "1")
        try host.write("/var/lib/etcd/member/snap/db", "1")
        try host.process(
            9,
            "etcd",
            ["etcd", "--cert-file=\(host.root)/srv/tls/server.crt", "--data-dir=\(host.root)/var/lib/etcd"],
            environment: [
                "ETCD_KEY_FILE=\(host.root)/srv/tls/server.key", "ETCD_WAL_DIR=\(host.root)/var/lib/etcd/wal",
            ]
        )
        #expect(
            try await found(.etcd).paths == [
                "/etc/default/etcd", "/etc/kubernetes/pki", "/srv/tls/server.crt", "/srv/tls/server.key",
            ]
        )
    }

    @Test("a load balancer: its configuration folders, what it was started with, and the scripts keepalived calls")
    func loadBalancer() async throws {
        defer { host.remove() }
        try host.write("/etc/haproxy/haproxy.cfg", "1")
        try host.write("/etc/keepalived/keepalived.conf", "vrrp_script chk {\n  script \"@/opt/check.sh 3\"\n}\n")
        try host.write("/opt/check.sh", "1", mode: 0o755)
        try host.write("/srv/haproxy/extra.cfg", "1")
        try host.write("/etc/sysctl.d/vip.conf", "net.ipv4.ip_nonlocal_bind = 1\n")
        try host.process(
            3,
            "haproxy",
            ["haproxy", "-f", "\(host.root)/etc/haproxy/haproxy.cfg", "-f", "\(host.root)/srv/haproxy/extra.cfg"]
        )
        #expect(
            try await found(.loadBalancer).paths == [
                "/etc/haproxy", "/etc/keepalived", "/etc/sysctl.d/vip.conf", "/opt/check.sh", "/srv/haproxy/extra.cfg",
            ]
        )
    }

    @Test("what HAProxy, keepalived and nginx name is taken, or told as missing; programs and sockets are not files")
    func named() async throws {
        defer { host.remove() }
        try host.write(
            "/etc/haproxy/haproxy.cfg",
            """
            global
              pidfile /run/haproxy.pid
              server-state-file @/srv/state
              stats socket /run/haproxy/admin.sock
              lua-load @/srv/a.lua
            frontend f
              bind :443 ssl crt @/srv/certs/ ca-file @/srv/gone.pem
              bind :444 ssl crt-list @/srv/list
              errorfile 503 @/srv/503.http
              # errorfile 504 @/srv/504.http
              http-request set-header X-Cert @/srv/header
              use_backend %[path,map_beg(@/srv/hosts.map,none)]
              acl api path_beg @/srv/api
            """
        )
        try host.write("/srv/list", "@/srv/one.pem [alpn h2] a.example\n")
        for name in ["a.lua", "503.http", "hosts.map", "certs/site.pem", "one.pem"] {
            try host.write("/srv/\(name)", "1")
        }
        try host.write(
            "/etc/keepalived/keepalived.conf",
            "include @/opt/*.conf\nscript \"/usr/bin/none x\"\nnotify_master \"@/opt/gone.sh\"\n"
        )
        try host.write("/opt/more.conf", "notify \"@/opt/notify.sh x\"\n")
        try host.write("/opt/notify.sh", "#!/bin/sh\n", mode: 0o755)
        try host.write("/etc/nginx/nginx.conf", "include @/opt/nginx/*;\nssl_certificate @/srv/nginx.pem;\n")
        try host.write("/srv/nginx.pem", "1")
        let value = try await found(.loadBalancer)
        #expect(
            value.paths.filter { !$0.hasPrefix("/etc") } == [
                "/opt/more.conf", "/opt/notify.sh", "/srv/503.http", "/srv/a.lua", "/srv/certs", "/srv/hosts.map",
                "/srv/list", "/srv/nginx.pem", "/srv/one.pem",
            ]
        )
        #expect(value.missing == ["/opt/gone.sh", "/srv/gone.pem"])
    }

    @Test("links are followed within the folders and out of them, but not into something that is no configuration")
    func links() async throws {
        defer { host.remove() }
        try host.write("/etc/haproxy/haproxy.cfg", "1")
        try host.write("/data/live/site.pem", "1")
        try large("/data/backups/yesterday")
        try link("/etc/haproxy/certs", to: "../../data/certs")
        try link("/data/certs/site.pem", to: host.root + "/data/live/site.pem")
        try link("/etc/haproxy/backups", to: "../../data/backups")
        try link("/etc/haproxy/gone", to: "/nowhere/else")
        try link("/etc/haproxy/loop", to: "loop")
        let value = try await found(.loadBalancer)
        #expect(value.paths == ["/data/certs", "/data/live/site.pem", "/etc/haproxy"])
        #expect(value.large == ["/data/backups"])
    }

    @Test("a host that has nothing says so")
    func nothing() async throws {
        defer { host.remove() }
        let value = try await found(.loadBalancer)
        #expect(value.paths == [] && value.files == 0 && value.missing == ["/etc/haproxy/haproxy.cfg"])
    }
}
