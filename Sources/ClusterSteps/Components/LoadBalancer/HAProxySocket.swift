import RunEngine

/// The shell functions by which every fact and step reaches HAProxy's runtime API on its host.
///
/// The socket is the first `stats socket` with level admin in the files that the running HAProxy was started with. The client is
/// whichever is installed; perl is in every Debian and Ubuntu (package perl-base). The files and socket of a containerised HAProxy are
/// reached through `/proc/PID/root`. Answers are text: the API has no exit codes.
/// Source: HAProxy's management guide, section 9.3.
///
/// Defines `ask COMMAND` (ends within 3 s) and the variables `problem` (a word, empty when it can be asked), `socket`, `client`
/// and `workers` (processes below the master; more than one after a reload, while old connections last). `$1` is the path of the
/// configuration.
enum HAProxySocket {

    /// Takes a server out of service, with a note of which run did it.
    static func hold(
        _ server: HAProxyServers.Server,
        as state: ServerAway,
        run: String,
        _ config: String
    ) -> RemoteCommand {
        RemoteCommand(Script.haproxySocketHold, [config, server.path, run, state.rawValue])
    }

    /// Puts a server back into service; also removes a note that a reload made obsolete.
    static func release(_ server: HAProxyServers.Server, _ config: String) -> RemoteCommand {
        RemoteCommand(Script.haproxySocketRelease, [config, server.path])
    }

    /// Ends the connections through a server: watches never end by themselves.
    static func cutSessions(_ server: HAProxyServers.Server, _ config: String) -> RemoteCommand {
        RemoteCommand(Script.haproxySocketSay, [config, "shutdown sessions server \(server.path)"])
    }
}

/// How a server is taken out of service.
///
/// In drain its checks continue; in maintenance it counts as down.
enum ServerAway: String, Sendable, Hashable, Codable { case drain, maint }
