import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The drain of an old etcd that other hosts use, in a real shell")
struct EtcdDrainShellTests {
    private static let listening = "0: 0200000A:094B 00000000:0000 0A 0 0 0 0 0 7\n"
    private static let holding = "holding back new requests to etcd\n"
    private let tree: HostTree

    init() throws {
        tree = try HostTree(KubernetesHealthTests.worker)
        try connect(from: "0100000A")
        try tree.write("/events", "")
        try tree.program("nft", #"case $1 in -f) grep -o '[0-9]* timeout 3s' ;; *) echo "$1" ;; esac >>@/events"#)
    }

    private func connect(from address: String) throws {
        try tree.write("/proc/net/tcp", Self.listening + "1: 0200000A:094B \(address):9C40 01 0 0 0 0 0 8\n")
    }

    /// Runs `script` after the functions, on a host whose etcd has this tag.
    private func output(of script: String = "drain_etcd_pod", tag: String = "3.5.16-0") async throws -> String {
        defer { tree.remove() }
        try tree.write(
            "/etc/kubernetes/manifests/etcd.yaml",
            """
            spec:
              containers:
              - command:
                - etcd
                - --advertise-client-urls=https://10.0.0.2:2379
                image: registry.example:5000/etcd:\(tag)

            """
        )
        let text = "\(Script.etcdDrain)\nkubernetes=$1/etc/kubernetes\n\(script)"
        try Data(text.replacing("/proc/", with: tree.root + "/proc/").utf8).write(
            to: URL(filePath: tree.root + "/script")
        )
        let answer = try await tree.run(RemoteCommand(#"exec sh "$1/script" "$1""#, [tree.root]))
        #expect(answer.exitCode == 0, "\(answer)")
        return answer.output.text
    }

    @Test("the rule stays until etcd has closed its port, and a caller that reads the output does not wait for that")
    func heldUntilClosed() async throws {
        let script = """
            drain_etcd_pod | cat
            echo stop >>"$1/events"
            : >/proc/net/tcp
            within 20 grep -q delete "$1/events"
            cat "$1/events"
            """
        #expect(try await output(of: script) == Self.holding + "2379 timeout 3s\nstop\ndelete\n")
    }

    @Test("old and unknown versions are drained", arguments: ["3.4.37", "v3.5.17", "3.5.9-0@sha256:3618", "latest"])
    func old(tag: String) async throws { #expect(try await output(tag: tag) == Self.holding) }

    @Test("a version that finishes its requests gets no rule", arguments: ["3.5.18-0", "v3.6.4", "3.10.0@sha256:35"])
    func new(tag: String) async throws {
        #expect(try await output(of: #"drain_etcd_pod; cat "$1/events""#, tag: tag) == "")
    }

    @Test("an etcd that only its own host uses gets no rule")
    func ownHost() async throws {
        try connect(from: "0200000A")
        #expect(try await output(of: #"drain_etcd_pod; cat "$1/events""#) == "")
    }

    @Test("without nft, the script says so and goes on")
    func withoutNft() async throws {
        try tree.program("nft", "exit 127")
        #expect(try await output().hasPrefix("nft is missing or has failed"))
    }
}
