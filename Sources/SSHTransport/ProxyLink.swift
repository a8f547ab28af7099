import Glibc
import NIOCore
import NIOPosix
import RemoteShell

/// The process of a `ProxyCommand`, whose standard input and output are a connection.
///
/// It is signalled when the connection ends and always waited for. Confined to one event loop.
final class ProxyLink {
    private static let step = TimeAmount.milliseconds(10)
    /// Steps that the process may take to exit without a signal, and then to react to the signal.
    private static let gracePeriod = 50

    private let process: ShellProcess
    private let loop: any EventLoop
    /// A file without a name that collects the process's error output.
    private let errors: Int32
    private var isEnding = false
    private let reaped: EventLoopPromise<Int>

    private init(_ process: ShellProcess, errors: Int32, on loop: any EventLoop) {
        self.process = process
        self.errors = errors
        self.loop = loop
        reaped = loop.makePromise()
    }

    deinit { close(errors) }

    /// Starts the process and returns it with this end of its connection.
    static func start(
        _ command: String,
        environment: [String: String],
        on loop: any EventLoop
    ) throws(LinkFault) -> (link: ProxyLink, socket: Int32) {
        var ends: [Int32] = [-1, -1]
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        guard unsafe socketpair(AF_UNIX, kind, 0, &ends) == 0 else { throw fault(errno) }
        defer { close(ends[1]) }
        var name = Array("/tmp/rollbook-proxy-\(String(repeating: "X", count: 6))".utf8CString)
        let errors = unsafe mkstemp(&name)
        guard errors >= 0 else {
            defer { close(ends[0]) }
            throw fault(errno)
        }
        unsafe unlink(name)
        _ = fcntl(errors, F_SETFD, FD_CLOEXEC)
        do throws(LinkFault) {
            let streams = ShellProcess.Streams(input: ends[1], output: ends[1], errors: errors)
            let process = try ShellProcess(command, environment: environment, streams: streams)
            return (ProxyLink(process, errors: errors, on: loop), ends[0])
        } catch {
            close(ends[0])
            close(errors)
            throw error
        }
    }

    private static func fault(_ number: Int32) -> LinkFault {
        LinkFault(.localFile, "cannot start the ProxyCommand: \(SystemError.text(number))")
    }

    /// Ends the process unless it has ended; the future has its exit code.
    @discardableResult
    func end() -> EventLoopFuture<Int> {
        if !isEnding {
            isEnding = true
            wait(steps: 0)
        }
        return reaped.futureResult
    }

    func whenReaped(_ action: @escaping @Sendable () -> Void) {
        reaped.futureResult.whenComplete { _ in action() }
    }

    private func wait(steps: Int) {
        if let code = process.ending() { return reaped.succeed(code) }
        if steps == Self.gracePeriod { process.signal(SIGTERM) }
        if steps == 2 * Self.gracePeriod { process.signal(SIGKILL) }
        let bound = NIOLoopBound(self, eventLoop: loop)
        loop.scheduleTask(in: Self.step) { bound.value.wait(steps: steps + 1) }
    }

    /// How the process ended, with the last line that it wrote.
    func story(of code: Int) -> String {
        let said = lastLine
        return "the ProxyCommand ended with \(code)" + (said.isEmpty ? "" : ", saying '\(said)'")
    }

    /// Whether it seems that the machine in between had too many logins under way, and not that it refuses this one.
    var wasTurnedAway: Bool { lastLine.contains("kex_exchange_identification") || lastLine.contains("banner exchange") }

    private var lastLine: String {
        var room = [UInt8](repeating: 0, count: 1024)
        let end = lseek(errors, 0, SEEK_END)
        let count = unsafe pread(errors, &room, room.count, max(0, end - room.count))
        let lines = room.prefix(max(0, count)).split { $0 == 0x0A || $0 == 0x0D }
        return lines.last { $0.contains { $0 > 0x20 } }.map { String(decoding: $0.prefix(300), as: UTF8.self) } ?? ""
    }
}

/// The processes that were started, until each was waited for.
///
/// Confined to one event loop.
final class ProxyLinks {
    private let loop: any EventLoop
    private var links: [ObjectIdentifier: ProxyLink] = [:]

    init(on loop: any EventLoop) { self.loop = loop }

    func add(_ link: ProxyLink) {
        let (name, bound) = (ObjectIdentifier(link), NIOLoopBound(self, eventLoop: loop))
        links[name] = link
        link.whenReaped { bound.value.links[name] = nil }
    }

    /// Ends all of them.
    func end() -> EventLoopFuture<Void> {
        EventLoopFuture.andAllComplete(links.values.map { $0.end().map { _ in } }, on: loop)
    }
}
