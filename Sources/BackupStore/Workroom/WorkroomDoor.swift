import ClusterModel

/// A one-way connection from this machine's loopback interface to one port in an isolated workroom.
///
/// A socat inside the workroom and a socat outside share a Unix socket. Rollbook moves the socket out of the workroom's reach
/// before any binary from a host runs there. Otherwise that binary could replace the socket with a link, and make the outer socat
/// connect to any socket on this machine.
package final class WorkroomDoor: Sendable {
    /// A private folder that is removed when the door closes, even if Rollbook is killed.
    private let folder: Directory
    let shared: Directory
    private let innerPort: Int
    /// The port on 127.0.0.1.
    package let port: Int

    private init(folder: Directory, innerPort: Int, port: Int) throws(BackupError) {
        self.folder = folder
        self.innerPort = innerPort
        self.port = port
        shared = try folder.makeSubdirectory("door", exclusive: true)
    }

    /// Listens on `port`, or on any free one for 0, for as long as `work` takes.
    package static func open<Value: Sendable>(
        from port: Int,
        to innerPort: Int,
        in store: BackupStore,
        scratch: BackupID,
        _ access: SnapshotAccess,
        _ work: @escaping @Sendable (WorkroomDoor) async throws -> Value
    ) async throws(BackupError) -> Value {
        try access.tools.require(.socat)
        let staged = try store.beginStaging(scratch)
        defer { try? staged.discard() }
        let folder = staged.directory
        return try await Workroom.open(.none(in: folder), for: "socat", deadline: access.deadline, time: access.time) {
            outside in
            let listening = "TCP4-LISTEN:\(port),bind=127.0.0.1,reuseaddr,fork"
            try await outside.start("socat", ["socat", "-d", "-d", listening, "UNIX-CONNECT:socket"])
            return try await work(
                WorkroomDoor(folder: folder, innerPort: innerPort, port: try await listeningPort(in: outside))
            )
        }
    }

    /// Writes a file that only this user can read, and returns its path.
    package func keep(_ text: String, as name: String) throws(BackupError) -> String {
        try folder.writeFile(name, Array(text.utf8))
        return folder.path(of: name)
    }

    func attach(to room: Workroom) async throws {
        try await room.start(
            "socat",
            ["socat", "UNIX-LISTEN:\(WorkroomWalls.door)/socket,fork", "TCP4:127.0.0.1:\(innerPort)"]
        )
        while try shared.attributes(of: "socket") == nil {
            try await Self.requireRunning(in: room)
        }
        try folder.replaceFile("socket", from: "socket", in: shared)
    }

    private static func listeningPort(in room: Workroom) async throws -> Int {
        while true {
            let log = try await requireRunning(in: room).joined(separator: "\n")
            if let port = log.firstMatch(of: /listening on .*127\.0\.0\.1:([0-9]+)/).flatMap({ Int($0.1) }) {
                return port
            }
        }
    }

    /// Waits a moment, and returns socat's log.
    @discardableResult
    private static func requireRunning(in room: Workroom) async throws -> [String] {
        try await room.time.sleep(for: .milliseconds(20))
        let log = try await room.log(of: "socat")
        guard !log.hasEnded else {
            throw BackupError.toolFailed(
                "socat",
                why: log.lines.first { $0.contains(" E ") } ?? "it exited without an error message"
            )
        }
        return log.lines
    }
}
