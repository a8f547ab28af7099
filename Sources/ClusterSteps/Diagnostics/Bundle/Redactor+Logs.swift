import ClusterModel

/// Redacts logged dumps of a container or a command, which can span many lines if they contain a script or a file.
extension Redactor {
    private static let mostLinesOfDump = 500
    private static let endOfContainer = Array(" start failed".utf8)
    /// How the messages of containerd, CRI-O and components that log JSON start.
    private static let openings = [#"time=""#, #"{"ts""#, #"{"level""#].map { Array($0.utf8) }

    /// A log after the first pass.
    mutating func redactedLog(_ item: BundleItem) -> [[UInt8]] {
        var result: [[UInt8]] = []
        var linesLeft = 0
        for line in item.lines {
            let start = Self.startOfMessage(in: line, of: item.kind)
            guard linesLeft > 0, !Self.startsEntry(line, at: start, of: item.kind) else {
                let (text, endsInDump) = redactedAndOpen(line)
                linesLeft = endsInDump && !Self.isComplete(Array(line[start...])) ? Self.mostLinesOfDump : 0
                result.append(text)
                continue
            }
            let end = line.place(of: Self.endOfContainer, from: start)
            linesLeft = end == nil ? linesLeft - 1 : 0
            result.append(replacing([start..<(end ?? line.count)], in: line))
        }
        return result
    }

    /// A list of quoted words and a JSON document have their line breaks escaped, so they end with their line.
    private static func isComplete(_ message: [UInt8]) -> Bool {
        message.suffix(2).elementsEqual(#""]"#.utf8) || (try? JSONValue(json: message.text)) != nil
    }

    /// After the time, a container's line has `stderr F `, and a journal line has `PROGRAM[PID]: `.
    private static func startOfMessage(in line: [UInt8], of kind: BundleItem.Kind) -> Int {
        guard BundleItem.hasMoment(line), let second = line.place(of: [0x20]).map({ $0 + 1 }) else { return 0 }
        switch kind {
        case .container: return min(line.count, second + 9)
        case .journal: return line.place(of: [0x3A, 0x20], from: second).map { $0 + 2 } ?? second
        default: return second
        }
    }

    /// Whether a line starts a new message, instead of continuing the previous message.
    private static func startsEntry(_ line: [UInt8], at start: Int, of kind: BundleItem.Kind) -> Bool {
        guard kind != .events else { return start > 0 }
        let head = Array(line[start...].prefix(6))
        let isOfKlog =
            head.count == 6 && "IWEF".utf8.contains(head[0]) && head[1...4].allSatisfy { (0x30...0x39).contains($0) }
            && head[5] == 0x20
        let isOfSystemd = Array(line[..<start]).place(of: Array(" systemd[".utf8)) != nil
        return isOfKlog || isOfSystemd || openings.contains { line.has($0, at: start) }
    }
}
