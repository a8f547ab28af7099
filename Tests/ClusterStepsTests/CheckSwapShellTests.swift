import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Turning swap off, in a real shell")
struct CheckSwapShellTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: "rollbook-swap-\(UUID().uuidString)")

    private func text(_ path: String) -> String {
        (try? String(contentsOf: folder.appending(path: path), encoding: .utf8)) ?? ""
    }

    private func put(_ text: String, _ path: String) throws {
        let url = folder.appending(path: path)
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: url)
    }

    /// A program that only notes what it was called with.
    private func stub(_ name: String) throws {
        let bin = folder.appending(path: "bin")
        try FileManager.default.createDirectory(at: bin, withIntermediateDirectories: true)
        try StandInProgram.write(
            """
            echo "\(name) $*" >>'\(folder.path)/calls'
            case $* in
            list-unit-files*) printf '%s\\n' 'dev-sda4.swap generated -' 'dev-sda5.swap masked -' ;;
            esac
            """,
            to: "\(bin.path)/\(name)"
        )
    }

    @Test("own units are disabled and others masked, also a partition's that exists only once fstab has no swap")
    func fixes() async throws {
        defer { try? FileManager.default.removeItem(at: folder) }
        let fstab = "# /old none swap sw 0 0\nUUID=1 / ext4 defaults 0 1\nUUID=2\tnone\tswap\tsw\t0\t0\n"
        try put(fstab, "etc/fstab")
        try put("[Swap]\n", "etc/systemd/system/dev-sdb1.swap")
        try put("ResourceDisk.EnableSwap=y\nLogs=n\n", "etc/waagent.conf")
        for name in ["swapoff", "systemctl"] { try stub(name) }
        // Files below /proc have size 0 whatever they hold; a pipe is the nearest thing that a test can make.
        try put("Filename Type Size Used Priority\n/dev/sda3 partition 1 0 -2\n", "swaps")

        let trial = EngineTrial(.sample(masters: 0, workers: 1, loadBalancers: 0), registry: .shipped)
        trial.answer(SwapState(), with: "everything-on", on: "worker1")
        let host = try #require(trial.cluster.hosts.first)
        let facts = FactCache(cluster: trial.cluster, connections: trial.hosts, parallel: 1)
        let found = try await CheckSwap.with(["fix": nil]).assess(facts.reader(of: trial.cluster), on: host)
        guard case .fixable(_, _, let command) = found else {
            Issue.record("\(found)")
            return
        }
        let transport = LocalTransport(
            host: host.name,
            folder: folder.appending(path: "host").path,
            replacing: [
                ("tail -n +2 /proc/swaps", "[ -s /proc/swaps ] || cat '\(folder.path)/swaps' | tail -n +2"),
                ("swapoff ", "'\(folder.path)/bin/swapoff' "), ("systemctl ", "'\(folder.path)/bin/systemctl' "),
                ("/etc/", "\(folder.path)/etc/"),
            ].map { ($0.0, $0.1.replacing("'", with: "'\\''")) }
        )
        let result = try await FramedConnection(transport, become: .no).run(command)
        #expect(result.succeeded, "\(result.errorOutput.text)")
        #expect(
            text("calls").split(separator: "\n") == [
                "swapoff /dev/sda3", "systemctl stop dev-sdb1.swap", "systemctl disable dev-sdb1.swap",
                "systemctl show -p WantedBy -p RequiredBy dev-sdb1.swap",
                "systemctl stop zramswap.service", "systemctl mask zramswap.service",
                "systemctl stop dev-zram0.swap", "systemctl mask dev-zram0.swap", "systemctl daemon-reload",
                "systemctl list-unit-files --type=swap --no-legend --plain",
                "systemctl show -p SourcePath dev-sda4.swap",
                "systemctl stop dev-sda4.swap", "systemctl mask dev-sda4.swap",
            ]
        )
        #expect(
            text("etc/fstab")
                == "# /old none swap sw 0 0\nUUID=1 / ext4 defaults 0 1\n# rollbook: UUID=2\tnone\tswap\tsw\t0\t0\n"
        )
        #expect(text("etc/fstab.rollbook-before") == fstab)
        #expect(text("etc/waagent.conf") == "ResourceDisk.EnableSwap=n\nLogs=n\n")
    }
}
