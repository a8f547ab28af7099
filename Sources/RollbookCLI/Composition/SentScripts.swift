import ClusterModel
import Cryptography
import Journal
import RemoteShell
import Synchronization
import SystemPackage

/// Keeps each script that goes through sudo in the state folder, under the digest that sudo's log has.
///
/// A full or dead disk must not stop `health` or a repair, so a failure only ends the keeping. Commands that only read
/// create no state folder for this.
final class SentScripts: ScriptArchive {
    private struct Progress {
        var kept: Set<String> = []
        var hasFailed = false
    }

    private let state: String
    private let progress = Mutex(Progress())

    init(state: String) { self.state = state }

    func keep(_ script: String) -> String {
        let bytes = Array(script.utf8)
        let digest = SHA256.hash(data: bytes).prefix(8).hexadecimal
        guard progress.withLock({ !$0.hasFailed && $0.kept.insert(digest).inserted }) else { return digest }
        do {
            try DiskTimeout.run(at: state, within: .seconds(5)) { [state] in
                try StateDirectory.existing(at: FilePath(state))?.keep(script: bytes, as: digest)
            }
        } catch {
            progress.withLock { $0.hasFailed = true }
        }
        return digest
    }
}
