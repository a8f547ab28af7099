import ClusterModel
import Foundation
import Journal
import Synchronization
import SystemPackage
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("Who waits for the lock of a cluster")
final class ClusterLockTests: Sendable {
    private let root = FileManager.default.temporaryDirectory.appending(path: "rollbook-lock-\(UUID().uuidString)")
    private let time = TestTime()
    private let said = Mutex<[String]>([])

    deinit { try? FileManager.default.removeItem(at: root) }

    private func lock(isBackup: Bool, resuming run: RunID? = nil) throws -> ClusterLock {
        ClusterLock(
            of: Cluster.sample().id,
            in: try StateDirectory.prepare(at: FilePath(root.path)),
            for: .init(name: isBackup ? "nightly-backup" : "rolling-upgrade", isBackup: isBackup, run: run),
            timeout: .minutes(10),
            time: time,
            announce: { [weak self] line in self?.said.withLock { $0.append(line) } }
        )
    }

    @Test(
        "a backup and any other run wait for each other, and the one that waited has the later id",
        arguments: [(true, false), (false, true), (true, true)]
    )
    func waits(firstIsBackup: Bool, secondIsBackup: Bool) async throws {
        let (first, second) = (try lock(isBackup: firstIsBackup), try lock(isBackup: secondIsBackup))
        try await first.take()
        time.at(.seconds(30)) { first.release() }
        try await second.take()
        #expect(time.elapsed == .seconds(30) && second.run.text.prefix(16) == time.newRunID.text.prefix(16))
        let lines = said.withLock { $0 }
        #expect(lines.count == 1 && lines[0].hasPrefix("rollbook: waiting up to 10m for run \(first.run) "))
    }

    /// Records a run of this second whose id no other of this second can follow.
    private func recordedRun() throws -> RunID {
        let run = RunID(moment: time.now, random: .max)
        _ = try StateDirectory.prepare(at: FilePath(root.path)).makeRun(run)
        return run
    }

    @Test("a new run sorts after one that began in the same second, and its lock names it")
    func sameSecond() async throws {
        time.advance(by: .milliseconds(300))
        let earlier = try recordedRun()
        let next = try lock(isBackup: false)
        try await next.take()
        #expect(next.run > earlier && time.elapsed == .seconds(1))
        let error = await #expect(throws: JournalError.self) { try await lock(isBackup: false).take() }
        #expect(error?.message.event.contains(next.run.text) == true)
    }

    @Test("neither a resume nor a run of another second waits", arguments: [-60, 0, 1])
    func otherSecond(secondsLater: Int) async throws {
        let earlier = try recordedRun()
        time.advance(by: .seconds(secondsLater))
        let next = try lock(isBackup: false, resuming: secondsLater == 0 ? earlier : nil)
        try await next.take()
        #expect(time.elapsed == .seconds(secondsLater) && (next.run == earlier) == (secondsLater == 0))
    }

    @Test("the wait ends at its timeout, and names the holder")
    func timeout() async throws {
        let first = try lock(isBackup: false)
        try await first.take()
        let error = await #expect(throws: JournalError.self) { try await lock(isBackup: true).take() }
        #expect(error?.code == .locked && error?.message.event.contains(first.run.text) == true)
        #expect(time.elapsed == .minutes(10))
    }

    @Test(
        "two other runs do not wait, and neither does the resume of a run that still works",
        arguments: [false, true]
    )
    func refused(isResume: Bool) async throws {
        let first = try lock(isBackup: isResume)
        try await first.take()
        let second = try lock(isBackup: isResume, resuming: isResume ? first.run : nil)
        await #expect(throws: JournalError.self) { try await second.take() }
        #expect(time.elapsed == .zero && said.withLock { $0.isEmpty })
        first.release()
    }
}
