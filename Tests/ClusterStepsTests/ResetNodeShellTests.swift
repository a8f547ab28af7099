import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What a reset may delete")
struct ResetNodeShellTests {
    @Test("keys go from a folder that is only linked, other files there stay, and a member's unit is stopped first")
    func linkedFolderAndUnit() async throws {
        let host = try HostTree(try #require(HostName("master3")))
        defer { host.remove() }
        for name in ["ca.key", "sa.key", "etcd/ca.key", "rotation/new/ca.key", "company.pem"] {
            try host.write("/ssl/\(name)", "secret")
        }
        try host.write("/kubernetes/manifests/kube-apiserver.yaml", "")
        try host.write("/data/member/snap/db", "data")
        try FileManager.default.createSymbolicLink(atPath: host.root + "/kubernetes/pki", withDestinationPath: "../ssl")
        try host.program("systemctl", #"[ "$1" != disable ] || ls @/data/member >/dev/null && echo "$*" >>@/calls"#)
        for program in ["ctr", "crictl", "containerd", "findmnt"] { try host.program(program, "exit 0") }
        let kubelet = try await host.run(RemoteCommand("readlink -m /var/lib/kubelet")).text
        try #require(kubelet.contains("/rollbook-host-"), "the script would empty this machine's own folder")
        let places = ["/kubernetes/pki", "/kubernetes", "/data"].map { host.root + $0 }
        // `attempt` leaves this machine's network alone.
        let answer = try await host.run(RemoteCommand(Script.resetNode, places + ["RUN", "attempt", "unit"]))
        try #require(answer.exitCode == 0, "\(String(decoding: answer.errorOutput, as: UTF8.self))")
        let files = FileManager.default
        #expect(try files.subpathsOfDirectory(atPath: host.root + "/ssl").sorted() == ["company.pem", "etcd"])
        #expect(files.fileExists(atPath: host.root + "/data.removed-RUN/member/snap/db"))
        #expect(try String(contentsOfFile: host.root + "/calls", encoding: .utf8).contains("disable -q --now etcd"))

        try host.write("/data/member/snap/db", "another program's")
        let again = try await host.run(RemoteCommand(Script.resetNode, places + ["AGAIN", "attempt", "unit"]))
        #expect(again.exitCode == 0 && files.fileExists(atPath: host.root + "/data/member/snap/db"))
    }

    @Test("the operator's files beside kubeadm's stay, and are no trace of a cluster")
    func othersFiles() async throws {
        let host = try HostTree(try #require(HostName("master3")))
        defer { host.remove() }
        let others = ["cloud.conf", "manifests/kube-apiserver-proxy.yaml", "pki/oidc-ca.crt"]
        let own = ["kubelet.conf", "admin.conf", "manifests/kube-scheduler.yaml", "pki/ca.crt", "pki/etcd/peer.key"]
        for name in others + own { try host.write("/kubernetes/\(name)", "text") }
        for program in ["systemctl", "ctr", "crictl", "containerd", "findmnt"] { try host.program(program, "exit 0") }
        let kubelet = try await host.run(RemoteCommand("readlink -m /var/lib/kubelet")).text
        try #require(kubelet.contains("/rollbook-host-"), "the script would empty this machine's own folder")
        let places = ["/kubernetes/pki", "/kubernetes", "/data"].map { host.root + $0 }
        #expect(try await host.run(RemoteCommand(Script.resetNode, places + ["RUN", "attempt"])).exitCode == 0)
        let left = try FileManager.default.subpathsOfDirectory(atPath: host.root + "/kubernetes")
        #expect(Set(left) == Set(others + ["manifests", "pki"]))
        #expect(try await !host.run(RemoteCommand(Script.nodeTraces, places)).text.contains("/kubernetes/"))
    }

    @Test("nothing is stopped, moved or deleted when etcd's data folder cannot be read from its manifest")
    func unreadManifest() async throws {
        let host = try HostTree(try #require(HostName("master3")))
        defer { host.remove() }
        try host.write("/kubernetes/manifests/etcd.yaml", "- --data-dir=@/real\n")
        for folder in ["real", "data"] { try host.write("/\(folder)/member/snap/db", "data") }
        for program in ["systemctl", "ctr", "crictl", "containerd", "findmnt"] {
            try host.program(program, ": >@/called")
        }
        try host.program("awk", "exit 2")
        let kubelet = try await host.run(RemoteCommand("readlink -m /var/lib/kubelet")).text
        try #require(kubelet.contains("/rollbook-host-"), "the script would empty this machine's own folder")
        let places = ["/kubernetes/pki", "/kubernetes", "/data"].map { host.root + $0 }
        let reset = RemoteCommand(Script.resetNode, places + ["RUN", "attempt"])
        func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: host.root + path) }
        #expect(try await host.run(reset).exitCode == 1)
        #expect(!exists("/called") && exists("/kubernetes/manifests/etcd.yaml"))

        try host.program("awk", #"exec /usr/bin/awk "$@""#)
        #expect(try await host.run(reset).exitCode == 0)
        #expect(exists("/real.removed-RUN/member") && exists("/data/member"))
    }

    @Test("nothing is stopped or deleted while an earlier reset still runs")
    func besideEarlierReset() async throws {
        let host = try HostTree(try #require(HostName("master3")))
        defer { host.remove() }
        try host.write("/kubernetes/kubelet.conf", "text")
        for program in ["systemctl", "ctr", "crictl", "containerd", "findmnt"] {
            try host.program(program, ": >@/called")
        }
        try host.program("flock", "exit 1")
        let kubelet = try await host.run(RemoteCommand("readlink -m /var/lib/kubelet")).text
        try #require(kubelet.contains("/rollbook-host-"), "the script would empty this machine's own folder")
        let places = ["/kubernetes/pki", "/kubernetes", "/data"].map { host.root + $0 }
        let answer = try await host.run(RemoteCommand(Script.resetNode, places + ["RUN", "attempt"]))
        #expect(answer.exitCode == 1 && String(decoding: answer.errorOutput, as: UTF8.self).contains("still runs"))
        #expect(!FileManager.default.fileExists(atPath: host.root + "/called"))
        #expect(FileManager.default.fileExists(atPath: host.root + "/kubernetes/kubelet.conf"))
    }

    @Test("a host with a member of an external etcd is refused")
    func external() throws {
        let name = try #require(HostName("worker1"))
        let host = ClusterModel.Host(
            name: name,
            role: .worker,
            otherRoles: [.etcd],
            ssh: SSHSettings(address: "10.0.2.1")
        )
        let id = Cluster.sample().id
        #expect(throws: OperatorMessage.self) {
            try Cluster(id: id, topology: .external, hosts: [host]).requireNoExternalMember(on: host)
        }
        try Cluster(id: id, topology: .stacked, hosts: [host]).requireNoExternalMember(on: host)
    }
}
