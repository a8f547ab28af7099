import ClusterModel
import Glibc
import Synchronization

/// A view that draws on the terminal, so that messages have to go through it.
protocol TerminalView: Sendable {
    func leave(_ line: String)
}

/// The two output streams: standard output is the answer, standard error is progress and messages.
///
/// A reader that went away (`| head`, a closed terminal) never ends a run. No answer, message or question can control the terminal: views
/// escape control characters when they compose a text, and this type escapes any that remain.
enum Terminal {
    /// The live view that currently owns the terminal, if any.
    private static let screen = Mutex<(any TerminalView)?>(nil)

    /// Gives standard error to a live view; messages go through it until it is given back with nil.
    static func lend(to view: (any TerminalView)?) { screen.withLock { $0 = view } }

    /// Prints one line of a text answer, and ignores write errors, since no script depends on the text format.
    static func answer(_ line: String) { _ = write(line.withLoginsMasked.escapedForTerminal + "\n", to: 1) }

    /// Prints an answer that a machine reads: whatever could not be written is an error (exit 12).
    ///
    /// With `readerMayLeave`, a reader that closed the pipe is not an error. This is for the events of a run, whose exit code says how the
    /// run ended.
    static func machineAnswer(_ text: String, readerMayLeave: Bool = false) throws {
        try machineAnswer(
            bytes: Array((text.hasSuffix("\n") ? text : text + "\n").utf8),
            readerMayLeave: readerMayLeave
        )
    }

    /// Prints raw bytes as an answer that a machine reads.
    static func machineAnswer(bytes: [UInt8], readerMayLeave: Bool = false) throws {
        let error = write(bytes, to: 1)
        guard error == 0 || (error == EPIPE && readerMayLeave) else {
            throw OperatorMessage(
                .storage,
                at: "standard output",
                "could not write the answer: \(unsafe String(cString: strerror(error)))"
            )
        }
    }

    /// Prints one line of messages or progress; false if the stream has no reader any more.
    @discardableResult
    static func error(_ line: String) -> Bool {
        let line = line.withLoginsMasked
        if let view = screen.withLock({ $0 }) {
            view.leave(line)
            return true
        }
        return write(line.escapedForTerminal + "\n", to: 2)
    }

    /// Writes a text unchanged; false if the stream has no reader any more.
    static func write(_ text: String, to descriptor: Int32) -> Bool { write(Array(text.utf8), to: descriptor) == 0 }

    private static func write(_ whole: [UInt8], to descriptor: Int32) -> Int32 {
        var bytes = whole[...]
        while !bytes.isEmpty {
            let count = unsafe bytes.withUnsafeBytes { unsafe Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return errno }
            bytes = bytes.dropFirst(count)
        }
        return 0
    }

    /// Asks a question on the terminal; true only for `y` or `yes`.
    static func confirm(_ question: String) -> Bool {
        _ = write(question.escapedForTerminal + " [y/N] ", to: 2)
        let reply = readLine(strippingNewline: true)?.lowercased()
        return reply == "y" || reply == "yes"
    }
}

/// A line that an operator types on standard input, read without holding up anything else.
struct TerminalLine {
    enum Reading { case none, end, line(String) }

    private var bytes: [UInt8] = []

    /// Reads the input that is available, without waiting.
    mutating func read() -> Reading {
        while true {
            var descriptor = pollfd(fd: 0, events: Int16(POLLIN), revents: 0)
            guard unsafe poll(&descriptor, 1, 0) == 1 else { return .none }
            var byte: UInt8 = 0
            let count = unsafe Glibc.read(0, &byte, 1)
            if count < 0, errno == EINTR || errno == EAGAIN { return .none }
            guard count == 1 else { return .end }
            guard byte == UInt8(ascii: "\n") else {
                if bytes.count < 200 { bytes.append(byte) }
                continue
            }
            defer { bytes = [] }
            return .line(String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace })
        }
    }
}
