import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Defragmenting etcd, in a real shell")
struct DefragmentEtcdShellTests {
    @Test(
        "an etcd that its kubelet started again before it was done is no success",
        arguments: [
            (":", 0, "after "),
            ("mv @/proc/33 @/proc/34", 1, "livenessProbe in its manifest gives up too early"),
        ]
    )
    func restarted(meanwhile: String, code: Int, said: String) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.process(33, "etcd", ["etcd"])
        try tree.program(
            "etcdctl",
            """
            case "$*" in
            *defrag*) \(meanwhile) ;;
            *status*) echo '[{"Status":{"header":{"member_id":7},"leader":9,"dbSize":4096}}]' ;;
            esac
            """
        )
        let pki = tree.root + "/etc/kubernetes/pki"
        let answer = try await tree.run(RemoteCommand(Script.defragmentEtcd, [pki, "5s", ""]))
        #expect(answer.exitCode == code)
        #expect((answer.text + String(decoding: answer.errorOutput, as: UTF8.self)).contains(said))
    }
}
