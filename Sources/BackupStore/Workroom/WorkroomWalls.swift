import ClusterModel
import Glibc
import SystemPackage

/// What a workroom can reach.
///
/// A binary from a host runs only inside bubblewrap: without capabilities, without a network, and never as root. It sees nothing
/// of this machine except the installed binaries and libraries.
struct WorkroomWalls: Sendable {
    /// The command that starts the workroom's shell.
    let entry: [String]
    /// The room's folder, as its binaries see it.
    let folder: String
    /// A second command that gives the same isolation, for a machine on which `entry` fails.
    var fallback: [String]?
    var isIsolated: Bool { !entry.isEmpty }

    /// Where an isolated room has its binaries: in memory, since a state directory may be mounted `noexec`.
    static let programs = "/programs"
    /// Where an isolated room sees the folder that it shares with the outside.
    static let door = "/door"
    /// The user id that root switches to in an isolated workroom.
    ///
    /// Debian reserves this id, so no user has it, unlike the id of `nobody`.
    private static let stranger: UInt32 = 65533

    /// No isolation, for binaries that the operator installed; the folder is removed with the workroom.
    static func none(in folder: Directory) -> WorkroomWalls { WorkroomWalls(entry: [], folder: folder.path) }

    /// Without a folder on `disk`, the room's files are in memory only.
    static func isolated(
        _ tools: ToolPath,
        on disk: Directory? = nil,
        sharing shared: Directory? = nil
    ) throws(BackupError) -> WorkroomWalls {
        let bubblewrap = try requireBubblewrap(tools)
        let (work, shared) = (try disk.map(lend), try shared.map(lend))
        let unprivileged = ["setpriv", "--no-new-privs", "--pdeathsig=KILL"]
        guard geteuid() == 0 else {
            return WorkroomWalls(entry: [bubblewrap] + options(work, shared) + unprivileged, folder: "/work")
        }
        let asStranger = [
            "--reuid=\(stranger)", "--regid=\(stranger)", "--clear-groups", "--inh-caps=-all", "--ambient-caps=-all",
            "--bounding-set=-all",
        ]
        // These three last only until setpriv has changed the user.
        let capabilities = ["CAP_SETUID", "CAP_SETGID", "CAP_SETPCAP"].flatMap { ["--cap-add", $0] }
        let entry = [bubblewrap] + options(work, shared) + capabilities + unprivileged + asStranger

        // Ubuntu's AppArmor profile bwrap-userns-restrict denies all capabilities to bubblewrap's children, also for root.
        // It does allow bubblewrap to a user without privileges, so root becomes that user first.
        let mounting = [
            "/bin/sh", "-c", #"exec unshare --mount sh -ec "$0" sh "$@""#, mountInRun, work ?? "", shared ?? "",
        ]
        let mounted = options(work.map { _ in "/run/work" }, shared.map { _ in "/run/door" })
        let fallback = mounting + ["setpriv"] + asStranger + [bubblewrap] + mounted + unprivileged
        return WorkroomWalls(entry: entry, folder: "/work", fallback: fallback)
    }

    private static func options(_ work: String?, _ shared: String?) -> [String] {
        var options = ["--unshare-net", "--unshare-pid", "--unshare-ipc", "--unshare-uts"]
        options += ["--new-session", "--as-pid-1", "--cap-drop", "ALL"]
        options += ["/usr", "/bin", "/lib", "/lib64"].flatMap { ["--ro-bind-try", $0, $0] }
        options += ["--proc", "/proc", "--dev", "/dev", "--perms", "0777", "--tmpfs", programs]
        options += work.map { ["--bind", $0, "/work"] } ?? ["--perms", "0777", "--tmpfs", "/work"]
        options += shared.map { ["--bind", $0, door] } ?? []
        return options + ["--chdir", "/", "--setenv", "HOME", "/work", "--setenv", "TMPDIR", "/work"]
    }

    /// Mounts the folders $1 and $2 in a private `/run`, then starts the rest of its arguments.
    ///
    /// The workroom's user cannot enter the private folders above $1 and $2. The script opens both first, since they may be in
    /// `/run` themselves.
    private static let mountInRun = """
        [ -z "$1" ] || exec 8<"$1"
        [ -z "$2" ] || exec 9<"$2"
        mount -n -t tmpfs -o mode=755 tmpfs /run
        mkdir /run/work /run/door
        [ -z "$1" ] || mount -n --no-canonicalize --bind /proc/self/fd/8 /run/work
        [ -z "$2" ] || mount -n --no-canonicalize --bind /proc/self/fd/9 /run/door
        shift 2
        cd /
        exec "$@" 8<&- 9<&-
        """

    private static func requireBubblewrap(_ tools: ToolPath) throws(BackupError) -> String {
        if let program = tools.find("bwrap") { return program }
        throw .toolMissing(
            "the cluster's own binaries run here only in isolation, and bubblewrap is not installed",
            next: tools.installCommand("bubblewrap")
        )
    }

    /// Gives a new, empty folder to the room's user; the private folder above it keeps all other users out.
    private static func lend(_ folder: Directory) throws(BackupError) -> String {
        guard geteuid() != 0 || fchown(folder.descriptor.rawValue, stranger, stranger) == 0 else {
            throw folder.failure(errno, "change the owner of", nil)
        }
        return folder.path
    }

    /// The error for a workroom that did not open, built from the output of its command.
    func failure(_ output: String) -> BackupError {
        guard isIsolated else { return .toolFailed("sh", why: output) }
        return .toolMissing(
            "the cluster's own binaries run here only in isolation, and this machine does not allow it (\(output))",
            next:
                "let this user create namespaces with bubblewrap 0.5 or later; on Ubuntu, load the AppArmor profile "
                + "bwrap-userns-restrict (Docs/Backups.md, \"The cluster's binaries\")"
        )
    }
}
