import Foundation

/// A run as its files have it, read without the program's own code.
struct RunFolder: Sendable {
    struct Record: Decodable {
        let type: String
        let step: String?
        let `class`: String?
        /// The start of the names of this attempt's operation records on hosts.
        let op: String?
        let outcome: String?
        let durationMs: Int?
    }

    let path: String

    var journal: String { path + "/journal.jsonl" }

    /// The records about steps, without a last line that is not whole yet.
    var records: [Record] { Self.records(in: FileManager.default.contents(atPath: journal) ?? Data()) }

    static func records(in lines: Data) -> [Record] {
        lines.split(separator: UInt8(ascii: "\n")).compactMap { try? JSONDecoder().decode(Record.self, from: $0) }
            .filter { $0.type == "step.intent" || $0.type == "step.outcome" }
    }

    /// The successes of steps that change something.
    var changes: [Record] {
        let all = records
        let changing = Set(all.filter { $0.type == "step.intent" && $0.class != "read" }.map(\.step))
        return all.filter { $0.outcome == "ok" && changing.contains($0.step) }
    }
}
