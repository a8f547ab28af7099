import BackupStore
import ClusterModel
import Foundation
import RemoteShell
import Synchronization
import TestSupport
import Testing

@testable import ClusterSteps

/// How a snapshot leaves its host, in a real shell, with an etcdctl that does with FILE.part what the real one does.
@Suite("Sending a snapshot, in a real shell")
struct SendSnapshotShellTests {
    private let host: HostTree
    private let run = "20261120T221302Z-" + randomNonce().prefix(8)
    private let database = (0..<300_000).map { UInt8(truncatingIfNeeded: $0 / 7) }

    init() throws {
        host = try HostTree(try #require(HostName("master1")))
        try host.process(4711, "etcd", ["etcd", "--listen-client-urls=http://127.0.0.1:2379"])
        try Data(database).write(to: URL(filePath: host.root + "/db"))
    }

    /// Sends with an etcdctl that ends in a given way after it wrote everything.
    private func send(compressions: String, end: String) async throws -> ProbeBatch.Answer {
        try host.program(
            "etcdctl",
            """
            for file in "$@"; do :; done
            case "$*" in *'snapshot save'*) ;; *) exit 0 ;; esac
            cat @/db >"$file.part" || exit 1
            # All of it fits into the pipe, so the reader may not have begun yet.
            for _ in $(seq 300); do [ -e "$file.part" ] || break; sleep 0.1; done
            [ ! -e "$file.part" ] || { echo 'the pipe still has its name' >&2; exit 1; }
            \(end)
            """
        )
        return try await host.run(
            RemoteCommand(
                Script.saveEtcdSnapshot,
                [host.root + "/pki", run, compressions]
            )
        )
    }

    private var left: [String] {
        ["/dev/shm", "/dev", "/run", "/"].flatMap { folder in
            ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).filter { $0.contains(run) }
        }
    }

    private static let synced = #"echo "Error: sync $file.part: invalid argument" >&2; exit 5"#

    @Test("every byte arrives, compressed with what both sides have, and nothing stays on the host")
    func whole() async throws {
        defer { host.remove() }
        let plain = try await send(compressions: "no-such-program", end: Self.synced)
        #expect(plain.exitCode == 0 && plain.output == database, "\(plain.errorOutput)")
        let packed = try await send(compressions: "no-such-program gzip", end: Self.synced)
        #expect(packed.exitCode == 0 && packed.output.starts(with: [0x1F, 0x8B]))
        #expect(packed.output.count < database.count / 10)
        #expect(left.isEmpty)
    }

    @Test("what etcdctl says when it fails is told, and nothing stays on the host")
    func failed() async throws {
        defer { host.remove() }
        let answer = try await send(compressions: "gzip", end: "echo 'Error: rpc error: closed' >&2; exit 1")
        #expect(answer.exitCode == 1)
        #expect(String(decoding: answer.errorOutput, as: UTF8.self).hasSuffix("Error: rpc error: closed\n"))
        #expect(left.isEmpty)
    }
}

@Suite("Members that take turns")
struct BackupTurnTests {
    private final class Work: Sendable { let count = Mutex((now: 0, most: 0, done: 0)) }

    @Test("one works at a time, and one that fails or is abandoned does not hold the next")
    func turns() async throws {
        let disk = try ControllerDisk()
        let workspace = BackupWorkspace(
            store: try BackupStore(root: disk.root, cluster: Cluster.sample().id),
            tools: .standard,
            checker: RecordedSnapshotChecker(),
            controller: "ops",
            newID: { BackupID(moment: UTCMoment(seconds: 0), random: 1) },
            ownFiles: { _ in [] }
        )
        let work = Work()
        let results = await withTaskGroup(of: Bool.self) { group in
            for number in 0..<9 {
                group.addTask {
                    let done: Void? = try? await workspace.inTurn {
                        work.count.withLock { ($0.now, $0.most) = ($0.now + 1, max($0.most, $0.now + 1)) }
                        await Task.yield()
                        work.count.withLock { ($0.now, $0.done) = ($0.now - 1, $0.done + 1) }
                        if number % 3 == 0 { throw CancellationError() }
                    }
                    return done != nil
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        #expect(work.count.withLock { $0.most == 1 && $0.done == 9 } && results.count { $0 } == 6)
    }
}
