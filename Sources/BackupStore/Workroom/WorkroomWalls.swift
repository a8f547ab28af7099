import ClusterModel
import Glibc
import SystemPackage

/// What a workroom can reach.
///
/// A program that came from a host runs only behind bubblewrap: without capabilities, without a network, never as root, and it
/// sees nothing of this machine but the installed programs and libraries.
struct WorkroomWalls: Sendable {
    /// The command that the room's shell is started by.
    let entry: [String]
    /// The room's folder, as its programs see it.
    let folder: String
    var isIsolated: Bool { !entry.isEmpty }

    /// Where an isolated room has its programs: in memory, since a state directory may be mounted `noexec`.
    static let programs = "/programs"
    /// Where an isolated room sees the folder that it shares with the outside.
    static let door = "/door"
    /// Whom root becomes in an isolated room.
    ///
    /// Debian reserves this id, so it is no user's, unlike that of `nobody`.
    private static let stranger: UInt32 = 65533

    /// No walls, for programs that the operator installed; the folder is removed with the room.
    static func none(in folder: Directory) -> WorkroomWalls { WorkroomWalls(entry: [], folder: folder.path) }

    /// Without a folder on `disk`, the room's files are in memory only.
    static func isolated(
        _ tools: ToolPath,
        on disk: Directory? = nil,
        sharing shared: Directory? = nil
    ) throws(BackupError) -> WorkroomWalls {
        let bubblewrap = try requireBubblewrap(tools)
        var entry = [bubblewrap, "--unshare-net", "--unshare-pid", "--unshare-ipc", "--unshare-uts"]
        entry += ["--new-session", "--as-pid-1", "--cap-drop", "ALL"]
        entry += ["/usr", "/bin", "/lib", "/lib64"].flatMap { ["--ro-bind-try", $0, $0] }
        entry += ["--proc", "/proc", "--dev", "/dev", "--perms", "0777", "--tmpfs", programs]
        entry += try disk.map(lend).map { ["--bind", $0, "/work"] } ?? ["--perms", "0777", "--tmpfs", "/work"]
        entry += try shared.map(lend).map { ["--bind", $0, door] } ?? []
        entry += ["--chdir", "/", "--setenv", "HOME", "/work", "--setenv", "TMPDIR", "/work"]
        var privileges = ["setpriv", "--no-new-privs", "--pdeathsig=KILL"]
        if geteuid() == 0 {
            // These three last only until setpriv has changed the user.
            entry += ["CAP_SETUID", "CAP_SETGID", "CAP_SETPCAP"].flatMap { ["--cap-add", $0] }
            privileges += ["--reuid=\(stranger)", "--regid=\(stranger)", "--clear-groups"]
            privileges += ["--inh-caps=-all", "--ambient-caps=-all", "--bounding-set=-all"]
        }
        return WorkroomWalls(entry: entry + privileges, folder: "/work")
    }

    private static func requireBubblewrap(_ tools: ToolPath) throws(BackupError) -> String {
        if let program = tools.find("bwrap") { return program }
        throw .toolMissing(
            "the cluster's own programs run here only in isolation, and bubblewrap is not installed",
            next: "apt-get install bubblewrap"
        )
    }

    /// Gives a new, empty folder to the room's user; the private folder above it keeps all other users out.
    private static func lend(_ folder: Directory) throws(BackupError) -> String {
        guard geteuid() != 0 || fchown(folder.descriptor.rawValue, stranger, stranger) == 0 else {
            throw folder.failure(errno, "change the owner of", nil)
        }
        return folder.path
    }

    /// The error for a room that did not open, from what its command said instead.
    func failure(_ said: String) -> BackupError {
        guard isIsolated else { return .toolFailed("sh", why: said) }
        return .toolMissing(
            "the cluster's own programs run here only in isolation, and this machine does not allow it (\(said))",
            next:
                "use bubblewrap 0.5 or later, and let this user make namespaces with it; Docs/Backups.md, \"The cluster's own programs\""
        )
    }
}
