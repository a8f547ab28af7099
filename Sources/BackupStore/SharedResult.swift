import Synchronization

/// A result that takes long to make, shared by all who ask for the same key.
///
/// Only the result of the last key is kept, and a failure is not kept at all.
final class SharedResult<Key: Equatable & Sendable, Value: Sendable>: Sendable {
    private let last = Mutex<(key: Key, task: Task<Value, any Error>)?>(nil)

    /// The key whose result is there, or is being made.
    var key: Key? { last.withLock { $0?.key } }

    func forget() { last.withLock { $0 = nil } }

    /// If one caller is cancelled, all are; `name` is for that message.
    func value(
        for key: Key,
        name: String,
        make: @escaping @Sendable () async throws(BackupError) -> Value
    ) async throws(BackupError) -> Value {
        let shared: Task<Value, any Error> = last.withLock { last in
            if let last, last.key == key { return last.task }
            let task = Task<Value, any Error> { try await make() }
            last = (key, task)
            return task
        }
        do {
            return try await withTaskCancellationHandler {
                try await shared.value
            } onCancel: {
                shared.cancel()
            }
        } catch {
            last.withLock { if $0?.task == shared { $0 = nil } }
            throw error as? BackupError ?? .cancelled(name)
        }
    }
}
