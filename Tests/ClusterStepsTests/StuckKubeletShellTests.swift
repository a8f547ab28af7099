import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A kubelet that has never reached an API server, in a real shell")
struct StuckKubeletShellTests {
    private let host: EtcdHostTree

    init() throws { host = try EtcdHostTree(.manifest) }

    private func run(_ script: StaticString) async throws {
        try await host.do(RemoteCommand(script, [host.root + "/etc/kubernetes"]))
    }

    private func text(_ name: String) -> String? { try? String(contentsOfFile: host.root + name, encoding: .utf8) }

    @Test("one that stops and starts pods is not restarted, and no process gets a signal")
    func working() async throws {
        defer { host.tree.remove() }
        try boot()
        try host.tree.write("/proc/self/mounts", "tmpfs /k/pods/1/volumes/kubernetes.io~projected/token tmpfs rw 0 0\n")
        try await run(Script.parkEtcd)
        try await run(Script.startEtcd)
        #expect(text("/kubelet-restarts") == nil && text("/killed") == nil)
    }

    @Test(
        "etcd is asked to end once the kubelet was restarted; after a boot, without a wait for the old one",
        arguments: [true, false]
    )
    func stopped(hasBooted: Bool) async throws {
        defer { host.tree.remove() }
        if hasBooted { try boot() }
        try host.tree.program("sleep", "[ -e @/kubelet-restarts ] || : >@/waited")
        try host.tree.write("/proc/4711/fd/0", "")
        try host.tree.write("/proc/4711/fdinfo/9", "flags:\t02\n")
        try FileManager.default.createSymbolicLink(
            atPath: host.root + "/proc/4711/fd/9",
            withDestinationPath: host.root + "/var/lib/etcd/member/snap/db"
        )
        try host.tree.program("kill", "[ -e @/kubelet-restarts ] && echo \"$*\" >>@/killed && rm -rf @/proc/4711")
        try await run(Script.parkEtcd)
        #expect(text("/killed") == "-s TERM 4711\n")
        #expect((text("/waited") == nil) == hasBooted)
    }

    private func boot() throws {
        try host.tree.write("/proc/self/mounts", "/dev/sda1 / ext4 rw 0 0\n")
        try host.tree.write("/etc/kubernetes/kubelet.conf", "")
    }

    @Test("a kubelet that is stopped, or that needs no API server, is not restarted", arguments: [true, false])
    func leftAlone(isStopped: Bool) async throws {
        defer { host.tree.remove() }
        try boot()
        try FileManager.default.removeItem(
            atPath: host.root + (isStopped ? "/proc/4711" : "/etc/kubernetes/kubelet.conf")
        )
        if isStopped { try host.tree.program("systemctl", "[ \"$1\" = restart ] && : >@/kubelet-restarts") }
        try await run(Script.parkEtcd)
        #expect(text("/kubelet-restarts") == nil && !host.isRunning)
    }

    @Test("after a boot, the kubelet is also restarted for pods that crash, so that it starts their successors")
    func crashingAfterBoot() async throws {
        defer { host.tree.remove() }
        try boot()
        try host.tree.program("sleep", ":")
        try FileManager.default.removeItem(atPath: host.root + "/proc/4711")
        try await run(Script.parkControlPlane)
        try await run(Script.parkEtcd)
        #expect(text("/kubelet-restarts") == "restart\nrestart\n" && text("/killed") == nil)
    }

    @Test(
        "an API server that stays down after etcd's start gets a new kubelet, if the kubelet depends on it",
        arguments: [("10.78.0.11", "restart\n"), ("10.78.0.100", nil)]
    )
    func apiServerAfterBoot(kubeletServer: String, restarts: String?) async throws {
        defer { host.tree.remove() }
        try boot()
        try stopAPIServer(ofKubeletAt: kubeletServer)
        try await run(Script.afterEtcdStart)
        #expect(text("/etc/kubernetes/manifests/kube-apiserver.yaml")?.contains("rollbook.io/restarted") == true)
        #expect(text("/kubelet-restarts") == restarts && text("/killed") == nil)
    }

    @Test(
        "a kubelet that has started a new pod is not restarted, although that API server exits at once",
        arguments: [("bb22", nil), ("aa11", "restart\n")]
    )
    func crashingAPIServer(uid: String, restarts: String?) async throws {
        defer { host.tree.remove() }
        try boot()
        try stopAPIServer(ofKubeletAt: "10.78.0.11")
        try host.tree.write("/var/lib/kubelet/pods/aa11/containers/kube-apiserver/0", "")
        try host.tree.program("sleep", "mkdir -p @/var/lib/kubelet/pods/\(uid)/containers/kube-apiserver")
        try await run(Script.afterEtcdStart)
        #expect(text("/kubelet-restarts") == restarts)
    }

    private func stopAPIServer(ofKubeletAt kubeletServer: String) throws {
        try host.tree.write("/etc/kubernetes/kubelet.conf", "    server: https://\(kubeletServer):6443\n")
        try host.tree.write(
            "/etc/kubernetes/manifests/kube-apiserver.yaml",
            """
            metadata:
              labels:
                component: kube-apiserver
            spec:
              containers:
              - command:
                - kube-apiserver
                - --advertise-address=10.78.0.11
                - --secure-port=6443
                - --etcd-servers=https://127.0.0.1:2379

            """
        )
        try host.tree.program("sleep", ":")
        try host.tree.process(4711, "etcd", ["etcd", "--data-dir=\(host.data)"])
    }

    private static let labelledManifest = "metadata:\n  labels:\n    tier: control-plane\n"

    /// A master with an API server that ends only when it is killed, and a kubelet that then starts another.
    private func recoverCertificates(pending: String, meanwhile: String = ":") async throws {
        try host.tree.write("/var/lib/rollbook-host/certificates/restart", pending)
        try host.tree.write("/etc/kubernetes/manifests/kube-apiserver.yaml", Self.labelledManifest)
        try host.tree.process(4711, "etcd", ["etcd", "--data-dir=\(host.data)"])
        try host.tree.process(5001, "kube-apiserver", ["kube-apiserver"])
        try host.tree.program("sleep", meanwhile)
        try host.tree.program("kill", #"echo "$*" >>@/killed; [ "$1" != -KILL ] || mv @/proc/5001 @/proc/5002"#)
        try await host.do(RemoteCommand(Script.restartPending, ["", host.root + "/etc/kubernetes"]))
    }

    @Test("a recovery of certificates restarts the kubelet, and ends only the components that it noted")
    func recovery() async throws {
        defer { host.tree.remove() }
        try await recoverCertificates(pending: "kube-apiserver\n")
        #expect(text("/kubelet-restarts") == "restart\n")
        #expect(text("/killed") == "-s TERM 5001\n-KILL 5001\n")
        #expect(text("/var/lib/rollbook-host/certificates/restart") == nil)
    }

    @Test("a recovery that has nothing to restart leaves the kubelet alone")
    func idleRecovery() async throws {
        defer { host.tree.remove() }
        try await recoverCertificates(pending: "")
        #expect(text("/kubelet-restarts") == nil && text("/killed") == nil)
    }

    @Test("a recovery leaves it to a working kubelet to restart the scheduler")
    func recoveryOfScheduler() async throws {
        defer { host.tree.remove() }
        try host.tree.write("/etc/kubernetes/manifests/kube-scheduler.yaml", Self.labelledManifest)
        try host.tree.process(6001, "kube-scheduler", ["kube-scheduler"])
        try await recoverCertificates(pending: "kube-scheduler\n", meanwhile: "mv @/proc/6001 @/proc/6002")
        #expect(text("/proc/6002/comm") == "kube-scheduler\n")
        #expect(text("/kubelet-restarts") == nil && text("/killed") == nil)
    }

    @Test("a recovery leaves the API server running if the kubelet does not stay up")
    func recoveryWithoutKubelet() async throws {
        defer { host.tree.remove() }
        try host.tree.program("systemctl", "[ \"$1\" != show ] || echo 0")
        let failed = await #expect(throws: EtcdHostTree.Failed.self) {
            try await recoverCertificates(pending: "kube-apiserver\n")
        }
        #expect(failed?.text.contains("the kubelet does not stay up") == true)
        #expect(text("/killed") == nil)
    }

    @Test("an etcd that does not write this member's data gets no signal")
    func anotherEtcd() async throws {
        defer { host.tree.remove() }
        try host.tree.program("sleep", ":")
        let failed = await #expect(throws: EtcdHostTree.Failed.self) { try await run(Script.parkEtcd) }
        #expect(failed?.text.contains("etcd still runs") == true)
        #expect(text("/killed") == nil)
    }

    @Test("nothing is stopped when the new kubelet does not stay up")
    func kubeletDies() async throws {
        defer { host.tree.remove() }
        try host.tree.program("sleep", ":")
        try host.tree.program("systemctl", "[ \"$1\" != show ] || echo 0")
        let failed = await #expect(throws: EtcdHostTree.Failed.self) { try await run(Script.parkEtcd) }
        #expect(failed?.text.contains("the kubelet does not stay up") == true)
        #expect(text("/killed") == nil)
    }

    @Test("etcd is started by a new kubelet when the old one waits for its predecessor", arguments: [true, false])
    func started(isAPIServerReadable: Bool) async throws {
        defer { host.tree.remove() }
        try await run(Script.parkEtcd)
        if !isAPIServerReadable {
            try host.tree.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "- --secure-port=6443\n")
            try host.tree.program("awk", #"case $* in *kube-apiserver.yaml) exit 2 ;; esac; exec /usr/bin/awk "$@""#)
        }
        try host.tree.program("sleep", "[ ! -e @/kubelet-restarts ] || systemctl kubelet")
        try await run(Script.startEtcd)
        #expect(text("/kubelet-restarts") == "restart\n")
    }
}
