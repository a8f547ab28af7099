import BackupStore
import ClusterModel
import RunEngine

/// How far etcd's revision has advanced since a backup, and where a restore must start so that no client sees a revision twice.
struct RevisionsSinceBackup {
    let ofBackup: Int64
    /// The highest revision of the members that answer; nil if none answers.
    let ofMembers: Int64?
    /// The highest revision of all members, backups and earlier restores.
    let highestKnown: Int64
    /// The latest time on the clocks of the admin machine and the etcd hosts, in seconds since 1970.
    let clock: Int64

    /// No cluster makes this many writes between two backups, and every restore moves the revision further than this.
    private static let jumpOfRestore: Int64 = 1_000_000_000
    /// A margin for unrecorded writes, in case the clock is only just ahead of a known revision.
    private static let leastLead: Int64 = 10_000_000
    /// The year 2255.
    ///
    /// After that year, revisions would not fit into JSON numbers.
    private static let latestClock: Int64 = 9_000_000_000

    /// The time in microseconds.
    ///
    /// No etcd writes a million times a second. So this number is above the revisions of any cluster that an earlier restore
    /// started, even if that cluster and its admin machine are gone.
    static func revision(at clock: Int64) -> Int64 { min(max(0, clock), latestClock) * 1_000_000 }

    /// The revision at which the restored etcd starts.
    var first: Int64 {
        let byClock = Self.revision(at: clock)
        // If the time is not far enough above the known revisions, a clock is wrong now or was wrong at an earlier restore.
        return byClock - Self.leastLead > highestKnown ? byClock : highestKnown + Self.jumpOfRestore
    }

    /// The number of writes since the backup; nil if no member answers, or if etcd was restored since.
    var writes: Int64? {
        ofMembers.map { $0 - ofBackup }.flatMap { (0..<Self.jumpOfRestore).contains($0) ? $0 : nil }
    }

    /// The plan's line about the loss; nil if no member answers.
    var loss: String? {
        guard let ofMembers else { return nil }
        return switch writes {
        case nil: "- etcd was restored since (it is at revision \(ofMembers)): all that was written since is lost"
        case 0?: "  etcd is at revision \(ofMembers): nothing was written since"
        case let count?: "- \(count) revisions written since (etcd is at \(ofMembers)): all of that is lost"
        }
    }

    /// The plan's line about clients that watch, given the etcd version that creates the members' data.
    func start(with etcd: ProgramVersion) -> String {
        etcd.bumpsRevisions
            ? "  etcd starts far above \(highestKnown), the highest revision that is known (beyond 32 bits): clients that watch will list again"
            : "- etcd \(etcd) cannot raise the revision, so clients that watch will miss changes. "
                + "Put a later patch of etcd \(etcd.release) into PATH, or restart all such pods afterwards"
    }
}

extension ChangesSinceBackup {
    /// `health` is nil if no member is left to query.
    func revisions(by health: EtcdHealth?) async throws -> RevisionsSinceBackup {
        let ofBackup = backup.bestSnapshot?.facts.revision ?? 0
        let ofMembers = health?.statuses.filter(\.status.answers).map(\.status.revision).max()
        var highest = max(ofBackup, ofMembers ?? 0, try outlook.highestRevision())
        var clock = outlook.now.seconds
        for member in members {
            // The admin machine's clock is enough; the hosts' clocks matter only if that clock is wrong.
            guard case .seen(let last) = await facts.look(at: LastRestore(), on: member.name) else { continue }
            highest = max(highest, min(last.revision ?? 0, .max / 2))
            clock = max(clock, last.clock)
        }
        return RevisionsSinceBackup(ofBackup: ofBackup, ofMembers: ofMembers, highestKnown: highest, clock: clock)
    }
}
