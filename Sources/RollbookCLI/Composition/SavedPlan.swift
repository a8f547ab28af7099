import ClusterModel
import FoundationEssentials
import Journal
import Manifests
import RunEngine

/// A plan as a file: the plan's JSON object with its own id in it, so that an edit shows.
///
/// The id is the SHA-256 of the plan's bytes without the member `id`. It proves that the file is as it was written, not who wrote it: an
/// operator who executes another's plan compares the id with the one that its author gave (`--expect`).
struct SavedPlan {
    let plan: Plan
    let id: String

    /// The file's text: one line, which is safe to print.
    static func text(of plan: [UInt8], id: String) throws -> [UInt8] {
        guard case .object(var members) = try JSONDecoder().decode(JSONValue.self, from: Data(plan)) else {
            throw OperatorMessage(.fault, "a plan is not a JSON object")
        }
        members["id"] = .string(id)
        return Array((String(decoding: try encode(members), as: UTF8.self).escapedInJSON + "\n").utf8)
    }

    /// Reads a file that `text(of:id:)` made.
    static func read(_ path: String) throws -> SavedPlan {
        let bytes = try ManifestFile.read(path)
        guard case .object(var members)? = try? JSONDecoder().decode(JSONValue.self, from: Data(bytes)),
            let id = members.removeValue(forKey: "id")?.stringValue
        else {
            throw OperatorMessage(
                .integrity,
                at: path,
                "this is not a complete plan",
                state: "Nothing was sent",
                next: "make one: rollbook plan RUNBOOK --out FILE"
            )
        }
        let content = try encode(members)
        // The release fc2b03d left invisible characters as they are.
        let unescaped = try encode(members.merging(["id": .string(id)]) { $1 }) + [UInt8(ascii: "\n")]
        guard ContentHash(of: content).text == id, try bytes == unescaped || bytes == text(of: content, id: id) else {
            throw OperatorMessage(
                .integrity,
                at: path,
                "it was altered after it was written",
                state: "Nothing was sent",
                next: "plan again: rollbook plan RUNBOOK --out FILE"
            )
        }
        return SavedPlan(plan: try Plan.read(content, from: path), id: id)
    }

    private static func encode(_ members: [String: JSONValue]) throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return Array(try encoder.encode(JSONValue.object(members)))
    }
}
