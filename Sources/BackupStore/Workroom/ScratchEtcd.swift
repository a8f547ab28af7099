import ClusterModel
import FoundationEssentials
import SystemPackage

/// A single-member etcd in a workroom.
///
/// This etcd listens only on Unix sockets in the workroom's folder, so no other user can reach it.
package struct ScratchEtcd {
    package let room: Workroom
    let tools: EtcdTools

    package static let endpoint = "unix://client:0"
    static let snapshotFile = "snapshot.db"
    static let databaseFile = "data/member/snap/db"
    private static let member = RestoredMember(
        name: "test",
        peerURL: "unix://peer:0",
        initialCluster: "test=unix://peer:0",
        token: "rollbook-restore-test"
    )

    /// The errors that Go, QEMU and the kernel print when this machine is at fault.
    ///
    /// etcd uses the same exit code for these errors and for a bad snapshot.
    private static let troubles = [
        "fatal error: ", "runtime: ", "qemu", "no space left", "quota exceeded", "cannot allocate memory",
    ]

    /// A key, with the first bytes of its value if that was asked for.
    package struct Key: Sendable, Hashable {
        package let name: String
        /// The revision of the key's last write.
        package let revision: Int64
        package let hasLease: Bool
        package var beginning = ""
    }

    /// Restores a snapshot into the folder `data`; returns etcd's error about the snapshot, or nil.
    func restore(
        _ snapshot: FileDescriptor,
        as member: RestoredMember = member,
        with options: [String] = []
    ) async throws -> String? {
        try await room.put(snapshot, as: Self.snapshotFile)
        return try await restore(as: member, with: options)
    }

    /// The same for the room's `snapshotFile`, which it removes.
    func restore(as member: RestoredMember, with options: [String] = []) async throws -> String? {
        let answer = try await room.run(
            tools.restorer + ["snapshot", "restore", Self.snapshotFile, "--data-dir=data"] + member.flags + options
        )
        try await room.require(#"rm "$1""#, [Self.snapshotFile])
        let isOurs = answer.wasCutOff || Self.troubles.contains { answer.errors.contains($0) }
        guard answer.exitCode == 0 || !isOurs else { throw BackupError.toolFailed(restorerName, why: answer.complaint) }
        return answer.exitCode == 0 ? nil : answer.complaint
    }

    var restorerName: String {
        let path = tools.restorer.last ?? ""
        return
            "\(room.isIsolated ? "the cluster's " + (FilePath(path).lastComponent?.string ?? "") : path) \(tools.version)"
    }

    /// The snapshot of a new etcd; nil if this machine does not run one, which a restore with a whole snapshot does not need.
    func emptySnapshot() async throws -> [UInt8]? {
        do { _ = try await start(on: "empty") } catch is BackupError { return nil }
        guard try await etcdctl(["snapshot", "save", "empty.db"]).exitCode == 0 else { return nil }
        var bytes: [UInt8] = []
        try await room.read("empty.db") { bytes += $0 }
        return bytes
    }

    /// Starts etcd on a data directory, and returns its revision.
    func start(on folder: String = "data") async throws -> Int64 {
        let listening = [
            "--listen-client-urls=\(Self.endpoint)", "--advertise-client-urls=\(Self.endpoint)",
            "--listen-peer-urls=\(Self.member.peerURL)",
        ]
        // The cluster's own quota may be above the default.
        let storage = ["--data-dir=\(folder)", "--quota-backend-bytes=\(Int64(64) << 30)"]
        try await room.start("etcd", tools.etcd + storage + listening + Self.member.flags)
        // On a very busy machine, etcd may never answer within a second.
        var timeout = 1
        while true {
            let answer = try await etcdctl(["endpoint", "status"], seconds: timeout)
            let status = try? JSONFile.value([EndpointStatus].self, from: answer.output).first?.Status
            if let status, status.leader != nil { return status.header.revision }
            let log = try await room.log(of: "etcd")
            if log.hasEnded {
                let last = log.lines.last ?? "no output"
                throw BackupError.toolFailed("etcd", why: "it exited on the restored data: \(last.prefix(400))")
            }
            timeout = min(2 * timeout, 30)
            try await room.time.sleep(for: .milliseconds(50))
        }
    }

    /// Clears the alarm that a snapshot of a full database includes, because an API server cannot start without writing.
    func disarmAlarms() async throws { _ = try await etcdctl(["alarm", "disarm"]) }

    /// How many keys `etcdctl get` finds with these arguments, and those that it printed.
    func get(_ arguments: [String]) async throws -> (count: Int64, keys: [Key]) {
        let answer = try await etcdctl(["get"] + arguments)
        guard answer.exitCode == 0 else { throw BackupError.toolFailed("etcdctl", why: answer.complaint) }
        let range = try JSONFile.value(KeyRange.self, from: answer.output)
        let keys = (range.kvs ?? []).map {
            Key(
                name: String(decoding: $0.key, as: UTF8.self),
                revision: $0.revision,
                hasLease: $0.lease != nil,
                beginning: String(decoding: ($0.value ?? Data()).prefix(300), as: UTF8.self)
            )
        }
        return (range.count ?? 0, keys)
    }

    /// All keys in a folder, whose name ends with `/`, read in pages because etcd loads the values too.
    package func keys(in folder: String, withValues: Bool = false) async throws -> [Key] {
        let end = folder.dropLast() + "0"
        let options = withValues ? ["--limit=200"] : ["--keys-only", "--limit=2000"]
        var all: [Key] = []
        while true {
            let page = try await get(options + ["--", all.last?.name ?? folder, String(end)])
            let new = page.keys.drop { $0.name == all.last?.name }
            all += new
            if new.isEmpty || page.count == page.keys.count { return all }
        }
    }

    private func etcdctl(_ question: [String], seconds: Int = 120) async throws -> Workroom.Answer {
        let limits = ["--command-timeout=\(seconds)s", "--dial-timeout=\(max(2, seconds))s"]
        return try await room.run(
            tools.etcdctl + ["--endpoints=\(Self.endpoint)", "--write-out=json"] + limits + question
        )
    }
}

extension RestoredMember {
    fileprivate var flags: [String] {
        [
            "--name=\(name)", "--initial-cluster=\(initialCluster)", "--initial-advertise-peer-urls=\(peerURL)",
            "--initial-cluster-token=\(token)",
        ]
    }
}

/// `etcdctl endpoint status -w json`; the names are etcd's.
private struct EndpointStatus: Decodable {
    struct Header: Decodable { var revision: Int64 }
    struct Body: Decodable {
        var header: Header
        /// Omitted when there is none.
        var leader: UInt64?
    }
    var Status: Body
}

/// `etcdctl get -w json` with a limit: `count` counts the whole range. (`--count-only` is not known to 3.4.)
private struct KeyRange: Decodable {
    struct Pair: Decodable {
        var key: Data
        var value: Data?
        var revision: Int64
        /// Omitted when there is none.
        var lease: Int64?

        private enum CodingKeys: String, CodingKey { case key, value, revision = "mod_revision", lease }
    }
    var kvs: [Pair]?
    var count: Int64?
}
