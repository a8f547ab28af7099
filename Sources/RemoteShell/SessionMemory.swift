import Synchronization

/// What Rollbook has learned over one SSH session.
///
/// It ends with the session, so it survives no reboot and no change of machine.
package final class SessionMemory: Sendable {
    private let machine = Mutex<String?>(nil)
    private let found = Mutex<[Discovery: String]>([:])

    package init() {}

    /// The machine id that the host has last reported.
    package var machineID: String? {
        get { machine.withLock { $0 } }
        set { machine.withLock { $0 = newValue } }
    }

    /// The last result of each discovery that is kept.
    package var discovered: [Discovery: String] { found.withLock { $0 } }

    package func keep(_ results: [Discovery: String]) { found.withLock { $0.merge(results) { $1 } } }
}
