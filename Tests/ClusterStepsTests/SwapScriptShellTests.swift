import RemoteShell
import Testing

@testable import ClusterModel
@testable import ClusterSteps

@Suite("Scripts that turn swap on, in a real shell")
struct SwapScriptShellTests {
    @Test(
        "a script counts if it runs, and names a device",
        arguments: [
            ("swapon /swapfile", 0o755, true), ("/sbin/swapon -p 5\t'/swap file'", 0o755, true),
            ("swapon UUID=1", 0o755, true), ("swapon -L swap", 0o755, true), ("swapon \"$file\"", 0o755, true),
            ("swapon /swapfile", 0o644, false), ("# swapon /swapfile", 0o755, false), ("swapon -a", 0o755, false),
            ("swapon --show >/tmp/swap", 0o755, false),
        ]
    )
    func local(line: String, mode: Int, counts: Bool) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.program("systemctl", "exit 1")
        try tree.write("/etc/rc.local", line + "\n", mode: mode)
        let scripts = try SwapState().parse(try await tree.run(SwapState().command)).scripts ?? []
        #expect(scripts.contains { $0.hasSuffix("/etc/rc.local") } == counts)
    }
}
