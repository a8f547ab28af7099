import Dispatch
import Synchronization

/// The digests of a snapshot, computed on another thread while the caller walks its tree.
final class PendingDigests: Sendable {
    private let result = Mutex<Result<SnapshotDigests, SnapshotProblem>>(.failure(SnapshotProblem(.cancelled)))
    private let isCancelled = Atomic(false)
    private let done = DispatchSemaphore(value: 0)

    init(_ source: any SnapshotBytes, bodySize: UInt64) {
        // A queue of its own gets a thread even while all shared ones are blocked, as the caller's is.
        DispatchQueue(label: "rollbook.digests").async { [self] in
            let digests = Result { () throws(SnapshotProblem) in
                try SnapshotDigests(source, bodySize: bodySize) { isCancelled.load(ordering: .relaxed) }
            }
            result.withLock { $0 = digests }
            done.signal()
        }
    }

    /// Blocks until the other thread has stopped reading; call it once.
    func wait() throws(SnapshotProblem) -> SnapshotDigests {
        while done.wait(timeout: .now() + .milliseconds(50)) == .timedOut {
            if Task.isCancelled { isCancelled.store(true, ordering: .relaxed) }
        }
        return try result.withLock { $0 }.get()
    }
}
