package import ClusterModel

/// A log line that belongs on the timeline, together with its later repetitions.
package struct LogEvent: Sendable, Hashable {
    package enum Weight: Sendable, Hashable, Comparable {
        /// Something started, stopped or moved.
        case change
        /// A process logged an error and kept running.
        case error
        /// A process exited or was killed.
        case failure
    }

    /// The time by the admin machine's clock.
    package let moment: UTCMoment
    package let place: String
    package let source: String
    package let weight: Weight
    package let text: String
    /// The file in the bundle that has the full log; empty for Rollbook's own runs.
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

/// Selects the lines of one log that report a failure or a change, by the markers that each component uses.
struct LogReader {
    let item: BundleItem
    let place: String
    /// How far the host's clock is ahead of the admin machine's, in milliseconds.
    let ahead: Int64

    private typealias Marks = [(mark: [UInt8], weight: LogEvent.Weight)]

    private static func marks(failure: [String] = [], error: [String] = [], change: [String] = []) -> Marks {
        [(failure, LogEvent.Weight.failure), (error, .error), (change, .change)].flatMap { texts, weight in
            texts.map { (Array($0.utf8), weight) }
        }
    }

    /// The markers at the start of a message.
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

    /// Lines that differ only in their numbers are one event.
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

    /// The weight of a line, and where its message starts; nil for an ordinary line.
    private func weigh(_ line: [UInt8], _ marks: Marks) -> (LogEvent.Weight, Int)? {
        guard let second = line.place(of: [0x20]).map({ $0 + 1 }) else { return nil }
        if item.kind == .events { return line.has(Array("Warning ".utf8), at: second) ? (.error, second + 8) : nil }
        // After the time, a container's line has `stderr F `, and a journal line has `PROGRAM[PID]: `.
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

    /// Drops the part of etcd's JSON line that comes before the message.
    private static func shortened(_ text: String) -> String {
        guard text.hasPrefix("{"), let start = text.firstRange(of: #""msg":"#) else { return text }
        return String(text[start.upperBound...])
    }
}
