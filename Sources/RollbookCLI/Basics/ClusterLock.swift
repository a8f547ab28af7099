import ClusterModel
import Journal
import Synchronization

/// A cluster's lock as one command takes it, with the id of that command's run.
///
/// A backup waits for any other run, and any run waits for a backup. Two other runs do not wait for each other: the operator of the
/// second has to know of the first.
final class ClusterLock: Sendable {
    /// What the lock is taken for.
    struct Purpose {
        /// The runbook or command, for the message that others get.
        let name: String
        var isBackup = false
        /// Nil for a new run.
        var run: RunID?
    }

    private static let pause = Duration.milliseconds(250)

    private let state: StateDirectory
    private let cluster: ClusterID
    private let purpose: Purpose
    private let timeout: Duration
    private let time: any TimeSource
    private let announce: @Sendable (String) -> Void
    private let current: Mutex<(run: RunID, lock: RunLock?)>

    init(
        of cluster: ClusterID,
        in state: StateDirectory,
        for purpose: Purpose,
        timeout: Duration,
        time: any TimeSource,
        announce: @escaping @Sendable (String) -> Void
    ) {
        self.state = state
        self.cluster = cluster
        self.purpose = purpose
        self.timeout = timeout
        self.time = time
        self.announce = announce
        current = Mutex((purpose.run ?? time.newRunID, nil))
    }

    /// A new run gets another id each time that it takes the lock.
    ///
    /// Backups are named after their runs, and must sort after those that were made while this run waited.
    var run: RunID { current.withLock { $0.run } }

    /// - Throws: `JournalError.locked`, which names the holder.
    func take() async throws {
        let deadline = time.uptime + timeout
        var isWaiting = false
        while true {
            let hint = try hint()
            let holder: LockHint?
            switch try RunLock.attempt(state.lock(of: cluster), hint: hint, what: "cluster \(cluster)") {
            case .taken(let lock):
                let run = try await settledID(hint.run, holding: lock)
                return current.withLock { $0 = (run, lock) }
            case .busy(let found): holder = found
            }
            guard time.uptime < deadline, holder.map(waits(for:)) ?? (isWaiting || purpose.isBackup) else {
                throw JournalError.locked(what: "cluster \(cluster)", holder: holder?.displayName)
            }
            if !isWaiting { announce(waitingLine(for: holder)) }
            isWaiting = true
            try await time.sleep(for: Self.pause)
        }
    }

    func release() { current.withLock { $0.lock.take() }?.release() }

    /// Waits for the next second if a recorded run has the second of this new one.
    ///
    /// Runs and backups sort by their ids, and two ids of one second have a random order.
    private func settledID(_ first: RunID, holding lock: RunLock) async throws -> RunID {
        guard purpose.run == nil, try state.runs().contains(where: { $0.second == first.second }) else { return first }
        try await time.sleep(for: .milliseconds(1000 - time.now.milliseconds % 1000))
        let later = try hint()
        try lock.replaceHint(with: later)
        return later.run
    }

    private func waitingLine(for holder: LockHint?) -> String {
        let line = "rollbook: waiting up to \(timeout.asWritten) for \(holder?.displayName ?? "another process")"
        guard let holder, holder.isBackup, !purpose.isBackup else { return line }
        return line + ". If you cannot wait, stop that backup: kill \(holder.process.pid)"
    }

    private func waits(for holder: LockHint) -> Bool {
        holder.run != purpose.run && (purpose.isBackup || holder.isBackup)
    }

    private func hint() throws -> LockHint {
        guard let process = ProcessIdentity.current else {
            throw OperatorMessage(.fault, at: "/proc", "cannot identify this process")
        }
        var hint = LockHint(
            run: purpose.run ?? time.newRunID,
            process: process,
            program: Version.program,
            runbook: purpose.name,
            since: time.now
        )
        hint.isBackup = purpose.isBackup
        return hint
    }
}

extension TimeSource {
    var newRunID: RunID { RunID(moment: now, random: .random(in: .min ... .max)) }
}
