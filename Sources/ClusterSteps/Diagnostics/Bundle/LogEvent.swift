package import ClusterModel

/// A line of a log that belongs on the timeline, with the later lines like it.
package struct LogEvent: Sendable, Hashable {
    package enum Weight: Sendable, Hashable, Comparable {
        /// Something started, stopped or moved.
        case change
        /// A program complains, and goes on.
        case error
        /// A program has ended, or was killed.
        case failure
    }

    /// By the controller's clock.
    package let moment: UTCMoment
    package let place: String
    package let source: String
    package let weight: Weight
    package let text: String
    /// Where all of it is in the bundle; empty for Rollbook's own runs.
    package let file: String
    package var count = 1
    package var last: UTCMoment

    package init(
        at moment: UTCMoment,
        place: String,
        source: String,
        _ weight: Weight,
        _ text: String,
        file: String = ""
    ) {
        self.moment = moment
        self.place = place
        self.source = source
        self.weight = weight
        self.text = text
        self.file = file
        last = moment
    }
}

/// Picks the lines of one log that say that something broke or changed, by the marks that each program puts on them.
struct LogReader {
    let item: BundleItem
    let place: String
    /// How far the host's clock is ahead of the controller's, in milliseconds.
    let ahead: Int64

    private typealias Marks = [(mark: [UInt8], weight: LogEvent.Weight)]

    private static func marks(failure: [String] = [], error: [String] = [], change: [String] = []) -> Marks {
        [(failure, LogEvent.Weight.failure), (error, .error), (change, .change)].flatMap { texts, weight in
            texts.map { (Array($0.utf8), weight) }
        }
    }

    /// At the beginning of a message.
    private static let openings = marks(
        failure: [
            "Error: ", "error: ", "panic: ", "fatal error: ", "flag provided but", "invalid value",
            #"{"level":"fatal""#, #"{"level":"panic""#,
        ],
        error: [#"{"level":"error""#]
    )
    private static let ofSystemd = marks(
        failure: ["Failed", "Main process exited", "OOM killer"],
        change: ["Started ", "Stopped "]
    )
    private static let bySource: [String: Marks] = [
        "kernel": marks(
            failure: ["Killed process", "I/O error", "fs error", "Remounting filesystem read-only"],
            error: ["blocked for more", "table full"],
            change: ["Linux version"]
        ),
        "haproxy": marks(
            failure: ["[ALERT]", "no server available"],
            error: [" is DOWN"],
            change: [" is UP", " is going DOWN"]
        ),
        "keepalived": marks(error: ["Entering FAULT", ") failed"], change: ["Entering "]),
        "nginx": marks(failure: ["[emerg]"], error: ["[error]", "[crit]"]),
        "containerd": marks(failure: ["level=fatal", "containerd: "], error: ["level=error"]),
        "crio": marks(failure: ["level=fatal"], error: ["level=error"]),
        "etcd": marks(
            error: ["slow fdatasync", "space exceeded", "alarm raised", "lost leader", "peer became inactive"],
            change: ["elected leader", "changed leader", "received signal"]
        ),
    ]

    private var source: String { String((item.name.split(separator: "/").last ?? "").prefix { $0 != "." }) }

    /// Lines that differ in their numbers only are one event.
    func events(since start: UTCMoment) -> [LogEvent] {
        var events: [LogEvent] = []
        var places: [[UInt8]: Int] = [:]
        let (source, marks) = (source, Self.bySource[source] ?? [])
        for line in item.kind.isLog ? item.lines : [] {
            guard let (weight, from) = weigh(line, marks), let own = BundleItem.moment(of: line) else { continue }
            let moment = UTCMoment(milliseconds: own.milliseconds - ahead)
            guard moment >= start else { continue }
            let message = line[from...].prefix(400)
            let likeness = message.prefix(160).filter { $0 < 0x30 || $0 > 0x39 }
            if weight != .change, let known = places[likeness] {
                events[known].count += 1
                events[known].last = moment
            } else {
                places[likeness] = events.count
                let text = Self.shortened(Array(message).text)
                events.append(
                    LogEvent(at: moment, place: place, source: source, weight, text, file: "\(place)/\(item.name)")
                )
            }
        }
        return events
    }

    /// The weight of a line, and where its message begins; nil for an ordinary one.
    private func weigh(_ line: [UInt8], _ marks: Marks) -> (LogEvent.Weight, Int)? {
        guard let second = line.place(of: [0x20]).map({ $0 + 1 }) else { return nil }
        if item.kind == .events { return line.has(Array("Warning ".utf8), at: second) ? (.error, second + 8) : nil }
        // A container's lines go on with `stderr F `, the journal's with `PROGRAM[PID]: `.
        let from = item.kind == .container ? second + 9 : (line.place(of: [0x3A, 0x20], from: second) ?? second) + 2
        guard from + 5 < line.count else { return nil }
        let isOfKlog = line[from + 1] <= 0x31 && line[from + 1] >= 0x30 && line[from + 5] == 0x20
        if isOfKlog {
            guard line[from] == UInt8(ascii: "E") || line[from] == UInt8(ascii: "F") else { return nil }
            let text = (line.place(of: [0x5D, 0x20], from: from) ?? from - 2) + 2
            let hasEnded = line[from] == UInt8(ascii: "F") || line.has(Array(#""command failed""#.utf8), at: text)
            return (hasEnded ? .failure : .error, text)
        }
        if let opening = Self.openings.first(where: { line.has($0.mark, at: from) }) { return (opening.weight, from) }
        let own = line.has(Array("systemd[".utf8), at: second) ? Self.ofSystemd : marks
        return own.first { line.place(of: $0.mark, from: from) != nil }.map { ($0.weight, from) }
    }

    /// Of etcd's JSON, what comes from its message on.
    private static func shortened(_ text: String) -> String {
        guard text.hasPrefix("{"), let start = text.firstRange(of: #""msg":"#) else { return text }
        return String(text[start.upperBound...])
    }
}
