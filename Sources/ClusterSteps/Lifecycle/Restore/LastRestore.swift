import ClusterModel
import RunEngine

/// An etcd host's clock, and the revision at which the last restore there started.
struct LastRestore: ChangingFact {
    static let name = "etcd.last-restore"

    struct Value: Codable, Sendable, Hashable {
        /// In seconds since 1970.
        let clock: Int64
        /// Nil if no restore has recorded a revision on this host.
        let revision: Int64?
    }

    var command: RemoteCommand { RemoteCommand(Script.lastRestore) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        guard let clock = Int64(try output.line("clock")) else { throw IncompleteAnswer(section: "clock") }
        return Value(clock: clock, revision: Int64(try output.line("revision")))
    }
}
