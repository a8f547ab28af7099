import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The renewal of a master's Lease while its etcd is down, in a real shell")
struct NodeLeaseShellTests {
    private let tree: HostTree

    init() throws {
        tree = try HostTree(KubernetesHealthTests.worker)
        try manifest("etcd", "--advertise-client-urls=https://10.0.0.2:2379")
        try apiServer(etcd: "https://127.0.0.1:2379")
        try tree.write("/etc/kubernetes/kubelet.conf", "    server: https://10.0.0.2:6443\n")
        try tree.write("/slice", "10.0.0.1\n10.0.0.2\nfd00::3\n")
        try tree.write("/user", "system:node:second")
        try tree.write("/readyz", "0\n")
        try tree.write("/run/events", "")
        try tree.program("systemctl", #"[ "$1" != stop ] || echo stop >>@/run/events; [ ! -e @/no-kubelet ]"#)
        try tree.program("systemd-run", #"echo "$*" >>@/run/events"#)
        try tree.program("sleep", ":")
        try tree.dateWithoutWidths()
        // Each look at /readyz takes the next exit code from a file; after the last one, the API server is ready.
        // The line `new` is a ready answer after etcd has got its new manifest.
        try tree.program(
            "kubectl",
            """
            case $* in
            */readyz)
                read -r code <@/readyz; sed -i 1d @/readyz
                [ "$code" != new ] || exec touch @/etc/kubernetes/manifests/etcd.yaml
                exit "${code:-0}" ;;
            *https://dead*) exit 1 ;;
            *ports*) echo 6443 ;;
            *endpointslice*) cat @/slice ;;
            *whoami*) cat @/user ;;
            *'get lease second'*) echo 2026-12-31T23:59:59.999500Z ;;
            *'patch lease second'*) echo $* >>@/run/events ;;
            esac
            """
        )
    }

    private func manifest(_ name: String, _ flags: String...) throws {
        let words = ([name] + flags).map { "    - \($0)\n" }.joined()
        try tree.write("/etc/kubernetes/manifests/\(name).yaml", "spec:\n  containers:\n  - command:\n" + words)
    }

    private func apiServer(etcd: String) throws {
        try manifest("kube-apiserver", "--advertise-address=10.0.0.2", "--secure-port=6443", "--etcd-servers=\(etcd)")
    }

    private func run(_ script: String, _ arguments: String...) async throws -> (ProbeBatch.Answer, events: String) {
        defer { tree.remove() }
        let path = tree.root + "/script"
        try Data(script.replacing("\"/run/", with: "\"\(tree.root)/run/").utf8).write(to: URL(filePath: path))
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, [path] + arguments))
        return (answer, try String(contentsOfFile: tree.root + "/run/events", encoding: .utf8))
    }

    private func start() async throws -> (ProbeBatch.Answer, events: String) {
        try await run("\(Script.nodeLease)", "start", tree.root + "/etc/kubernetes", "the loop", "600")
    }

    private func patches(whileReadyz answers: String) async throws -> [Substring] {
        try tree.write("/readyz", answers.replacing(" ", with: "\n") + "\n")
        let loop = "\(Script.nodeLeaseLoop)"
        let conf = tree.root + "/etc/kubernetes/kubelet.conf"
        let (answer, events) = try await run(loop, conf, "second", "https://dead", "https://next", "https://last")
        #expect(answer.exitCode == 0, "\(answer)")
        return events.split(separator: "\n")
    }

    @Test("the unit gets a timeout, the Node of the kubelet's login, and the other API servers")
    func started() async throws {
        let (answer, events) = try await start()
        #expect(answer.exitCode == 0, "\(answer)")
        #expect(events.hasPrefix("stop\n") && events.contains("RuntimeMaxSec=600"))
        #expect(events.hasSuffix("/kubelet.conf second https://10.0.0.1:6443 https://[fd00::3]:6443\n"))
    }

    enum Needless: CaseIterable { case otherMembers, kubeletUsesVIP, downAlready, parkedAlready }

    @Test("no unit starts or stops if the stop of etcd changes nothing for the kubelet", arguments: Needless.allCases)
    func needless(_ reason: Needless) async throws {
        switch reason {
        case .otherMembers: try apiServer(etcd: "https://10.0.0.1:2379,https://10.0.0.2:2379")
        case .kubeletUsesVIP: try tree.write("/etc/kubernetes/kubelet.conf", "    server: https://10.0.0.100:6443\n")
        case .downAlready: try tree.write("/readyz", "1\n")
        case .parkedAlready:
            try FileManager.default.removeItem(atPath: tree.root + "/etc/kubernetes/manifests/etcd.yaml")
        }
        let (answer, events) = try await start()
        #expect(answer.exitCode == 0 && events.isEmpty, "\(answer)")
    }

    @Test(
        "the script says why a Lease that needs it cannot be renewed",
        arguments: [
            ("/readyz", "124\n", "did not answer /readyz"), ("/slice", "10.0.0.2\n", "no other API server"),
            ("/user", "kubernetes-admin", "which is not a Node"),
        ]
    )
    func impossible(file: String, text: String, reason: String) async throws {
        try tree.write(file, text)
        let (answer, events) = try await start()
        #expect(answer.exitCode == 1 && events.isEmpty, "\(answer)")
        #expect(String(decoding: answer.errorOutput, as: UTF8.self).contains(reason))
    }

    @Test("during the outage, each round adds a millisecond through the first API server that answers")
    func renewed() async throws {
        let patches = try await patches(whileReadyz: "0 1 1 new 1")
        #expect(patches.count == 2)
        #expect(patches.allSatisfy { $0.contains("https://next") && $0.contains("2027-01-01T00:00:00.000500Z") })
    }

    @Test("an API server that fails and recovers before etcd is stopped does not end the renewal")
    func badDisk() async throws {
        #expect(try await patches(whileReadyz: "1 0 1 1 1 new 1").count == 4)
    }

    @Test("the Node of a stopped kubelet may become NotReady")
    func stoppedKubelet() async throws {
        try tree.write("/no-kubelet", "")
        #expect(try await patches(whileReadyz: "1 1 1").isEmpty)
    }

    @Test("an outage that begins after two minutes is not hidden")
    func laterOutage() async throws {
        #expect(try await patches(whileReadyz: String(repeating: "0 ", count: 13) + "1 1 1").isEmpty)
    }
}
