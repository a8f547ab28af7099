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
        /// The kind of gate that a `stage.gate` is about.
        let gate: String?

        var isAboutStep: Bool { type == "step.intent" || type == "step.outcome" }
        var beginsChange: Bool { type == "step.intent" && `class` != "read" }
    }

    let path: String

    var journal: String { path + "/journal.jsonl" }

    /// The records about steps, without a last line that is not whole yet.
    var records: [Record] {
        Self.records(in: FileManager.default.contents(atPath: journal) ?? Data()).filter(\.isAboutStep)
    }

    static func records(in lines: Data) -> [Record] {
        lines.split(separator: UInt8(ascii: "\n")).compactMap { try? JSONDecoder().decode(Record.self, from: $0) }
    }

    /// A step's id is `STAGE.HOST.KIND`, with a number after it if the stage has that kind again.
    static func kind(of id: String) -> String {
        id.split(separator: ".").dropFirst(2).joined(separator: ".").replacing(/[.-]\d+$/, with: "")
    }

    /// The ids of the steps that have begun to change something, and have no outcome.
    var openChanges: [String] {
        let latest = Dictionary(records.map { ($0.step, $0) }) { $1 }
        return latest.values.filter(\.beginsChange).compactMap(\.step)
    }

    /// The successes of steps that change something.
    var changes: [Record] {
        let all = records
        let changing = Set(all.filter(\.beginsChange).map(\.step))
        return all.filter { $0.outcome == "ok" && changing.contains($0.step) }
    }
}
