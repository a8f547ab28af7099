import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("stopping kube-vip, in a real shell")
struct KubeVIPStopShellTests {
    /// The second case is what kube-vip 1.2.3 does with `health_check_port`, and in the last one `ip` fails.
    @Test(
        "a kube-vip is killed only if it has released the VIP and does not end",
        arguments: [
            (onSignal: ": >address; exit 0", errors: "", end: "0"),
            (onSignal: ": >address", errors: "", end: "137"),
            (onSignal: ":", errors: "kube-vip does not release the VIP 10.77.0.100", end: nil),
            (onSignal: "rm address", errors: "kube-vip does not release the VIP 10.77.0.100", end: nil),
        ] as [(onSignal: String, errors: String, end: String?)]
    )
    func stop(onSignal: String, errors: String, end: String?) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try FileManager.default.createSymbolicLink(atPath: tree.root + "/proc", withDestinationPath: "/proc")
        try tree.write("/address", "2: host0 inet 10.77.0.100/32\n")
        try tree.program("ip", #"case $* in *'addr show'*) cat @/address 2>/dev/null ;; esac"#)
        try tree.program("ss", ":")
        // The outer shell collects the exit code, as the container runtime does.
        let process = #"trap "$1" TERM; echo $$; while :; do sleep 0.1; done"#
        let runtime = try await BackgroundProgram(
            ["sh", "-c", #"sh -c "$1" sh "$2"; echo $?"#, "sh", process, onSignal],
            environment: ["PATH": "/usr/bin:/bin", "cp_enable": "true", "address": "10.77.0.100"],
            in: tree.root
        )
        defer { runtime.stop() }
        let id = try await runtime.nextLine()
        try tree.program("pgrep", "echo \(id)")

        let answer = try await tree.run(RemoteCommand(Script.kubeVipStop, ["10.77.0.100", "6443", "true"]))
        let said = String(decoding: answer.errorOutput, as: UTF8.self)
        #expect(said.trimmingCharacters(in: .newlines) == errors)
        try #require((answer.exitCode == 0) == (end != nil))
        if let end {
            #expect(try await runtime.nextLine() == end)
        } else {
            #expect(FileManager.default.fileExists(atPath: "/proc/\(id)"))
        }
    }
}
