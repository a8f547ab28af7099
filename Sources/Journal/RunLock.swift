import LocalFiles
import Synchronization
package import SystemPackage

/// The lock of one cluster on this admin machine, held while the value lives and until `release`.
///
/// It is `flock(2)` on a file that is never removed, so the kernel frees it however the process ends, and there is
/// nothing to clean up or to force. The descriptor is not inherited by children.
package final class RunLock: Sendable {
    private let path: FilePath
    private let descriptor: Mutex<FileDescriptor?>

    private init(path: FilePath, descriptor: FileDescriptor) {
        self.path = path
        self.descriptor = Mutex(descriptor)
    }

    deinit { release() }

    /// Takes the lock at `path` at once, or throws `locked` with what the holder says about itself.
    ///
    /// `what` is what is locked, in words: `cluster prod`.
    package static func take(_ path: FilePath, hint: LockHint, what: String) throws(JournalError) -> RunLock {
        switch try attempt(path, hint: hint, what: what) {
        case .taken(let lock): return lock
        case .busy(let holder): throw .locked(what: what, holder: holder?.displayName)
        }
    }

    /// Takes the lock if it is free.
    package static func attempt(_ path: FilePath, hint: LockHint, what: String) throws(JournalError) -> Attempt {
        do throws(Errno) { return try tryTake(path, hint: hint) } catch {
            throw .writing(path, "take the lock of \(what)", error, state: "Nothing was sent")
        }
    }

    /// Changes what those who find the lock taken are told.
    package func replaceHint(with hint: LockHint) throws(JournalError) {
        guard let file = descriptor.withLock({ $0 }) else { return }
        do throws(Errno) { try Self.write(hint, to: file) } catch {
            throw .writing(path, "name the run in its lock", error, state: "Nothing was sent")
        }
    }

    /// Gives the lock back; a second call does nothing.
    package func release() {
        let file = descriptor.withLock { held in
            let file = held
            held = nil
            return file
        }
        guard let file else { return }
        try? file.cut(to: 0)
        file.unlock()
        file.discard()
    }

    package enum Attempt {
        case taken(RunLock)
        /// Without a hint while the holder is taking or releasing the lock.
        case busy(LockHint?)
    }

    private static func write(_ hint: LockHint, to file: FileDescriptor) throws(Errno) {
        try file.empty()
        try file.writeWhole(hint.bytes)
    }

    private static func tryTake(_ path: FilePath, hint: LockHint) throws(Errno) -> Attempt {
        while true {
            let file = try openFile(path, .readWrite, .create, permissions: .privateFile)
            do throws(Errno) {
                guard try file.lockExclusively() else {
                    let holder = LockHint(try file.readAll(limit: 4096))
                    file.discard()
                    // A hint outlives a holder that was killed, until the next one writes its own.
                    return .busy(holder.flatMap { $0.process.isAlive ? $0 : nil })
                }
                // If someone removed the file between opening and locking, this lock would guard nothing.
                let held = try file.status()
                let named = try? Stat(path, followTargetSymlink: false)
                guard let named, (held.deviceID, held.inode) == (named.deviceID, named.inode) else {
                    file.discard()
                    continue
                }
                try file.setMode(.privateFile)
                try write(hint, to: file)
                return .taken(RunLock(path: path, descriptor: file))
            } catch {
                file.unlock()
                file.discard()
                throw error
            }
        }
    }
}
