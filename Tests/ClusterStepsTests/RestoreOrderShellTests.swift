import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Whom a restore waits for and asks, in a real shell")
struct RestoreOrderShellTests {
    /// What the stand-in for curl was asked.
    private func asked(_ root: String) -> [Substring] {
        ((try? String(contentsOfFile: root + "/asked", encoding: .utf8)) ?? "").split(separator: "\n")
    }

    @Test("an etcd that checks for corruption starts when the one before it serves", arguments: [true, false])
    func order(checks: Bool) async throws {
        let host = try EtcdHostTree(.manifest)
        defer { host.remove() }
        let path = host.root + "/etc/kubernetes/manifests/etcd.yaml"
        let text = try String(contentsOfFile: path, encoding: .utf8)
        try text.replacing("corrupt-check=", with: checks ? "corrupt-check=" : "other=")
            .write(toFile: path, atomically: false, encoding: .utf8)
        // It listens, then it serves: whoever has no certificate is answered, too.
        try host.tree.program(
            "curl",
            "echo \"$*\" >>@/asked; [ \"$(wc -l <@/asked)\" -lt 3 ] || exit 56; exit 28"
        )
        try await host.do(
            RemoteCommand(
                [Script.startEtcdOrder, #"find_etcd_installation "$1"; await_earlier_members "$2""#],
                [host.root + "/etc/kubernetes", "https://10.78.0.12:2380"]
            )
        )
        #expect(asked(host.root).count == (checks ? 3 : 0))
        #expect(asked(host.root).allSatisfy { $0.hasSuffix(" https://10.78.0.12:2380/version") })
    }

    @Test(
        "a host is off only when neither it nor any of its ports answers",
        arguments: [(1, 7, false), (1, 28, false), (0, 28, true), (1, 56, true), (1, 0, true)]
    )
    func isOff(ping: Int, curl: Int, answers: Bool) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("ping", "exit \(ping)")
        try tree.program("curl", "exit \(curl)")
        let said = try await tree.run(RemoteCommand(Script.lostHosts, ["10.0.1.3", "6443", "2379"]))
        #expect(said.exitCode == 0 && said.text.contains("answers") == answers)
    }
}
