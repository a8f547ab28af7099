import ClusterModel
import Dispatch
import FoundationEssentials
import Synchronization

/// A timeout for disk access: on a network share whose server is down, a call may never return, and cannot be cancelled.
enum DiskTimeout {
    /// Runs `work` on a thread of its own, which is left behind if it takes too long.
    static func run<Value: Sendable>(
        at path: String? = nil,
        within limit: Duration,
        _ work: @escaping @Sendable () throws -> Value
    ) throws -> Value {
        let (result, done) = (Shared<Value>(), DispatchSemaphore(value: 0))
        DispatchQueue.global().async {
            let found = Result(catching: work)
            result.value.withLock { $0 = found }
            done.signal()
        }
        let deadline = DispatchTime.now() + .milliseconds(Int(limit.milliseconds))
        // On Linux, a semaphore waits by the wall clock, and so gives up early if that is set forward.
        while DispatchTime.now() < deadline {
            if done.wait(timeout: deadline) == .success { break }
        }
        if let found = result.value.withLock({ $0 }) { return try found.get() }
        throw OperatorMessage(
            .storage,
            at: path,
            "the disk has not answered within \(limit.brief)",
            state: "Nothing was contacted",
            next: "if it is a network share, check that its server is up: findmnt --target \(path ?? ".")"
        )
    }

    /// Asks for the free space, which no client of a share answers from its cache.
    static func requireAnswer(from state: String) throws {
        try run(at: state, within: .minutes(1)) {
            for folder in [state, state + "/backups"] {
                _ = try? FileManager.default.attributesOfFileSystem(forPath: folder)
            }
        }
    }

    private final class Shared<Value: Sendable>: Sendable {
        let value = Mutex<Result<Value, any Error>?>(nil)
    }
}
