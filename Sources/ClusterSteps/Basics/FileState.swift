import ClusterModel
import FoundationEssentials
import RunEngine

/// `file.state`: what is at a path on a host, with the content if that differs from the wanted content.
struct FileState: Fact {
    enum Kind: Codable, Sendable, Hashable {
        case absent, file, folder, other
        case link(to: String)
    }

    struct Value: Codable, Sendable, Hashable {
        let kind: Kind
        /// Octal digits, as `stat` prints them; empty unless it is a file.
        let mode: String
        let owner: String
        let group: String
        let ownerID: String
        let groupID: String
        let bytes: Int64
        /// In hex; empty unless it is a file.
        let sha256: String
        /// nil if the content was not requested, is already the wanted content, or is larger than the limit.
        let content: [UInt8]?

        /// Whether it belongs to a user, given by name or by number.
        func isOwned(by name: String?) -> Bool { name == nil || name == owner || name == ownerID }
        func isOwned(byGroup name: String?) -> Bool { name == nil || name == group || name == groupID }
        /// Whether the file has a mode, ignoring leading zeros.
        func has(mode wanted: String?) -> Bool { wanted == nil || Self.digits(wanted ?? "") == Self.digits(mode) }

        private static func digits(_ text: String) -> Substring { text.drop { $0 == "0" } }
    }

    static let name = "file.state"
    /// The longest content that is shown or edited; small enough that many files of a host fit into one answer in base64.
    static let longestContent = 65536

    let path: String
    /// Content with this digest is not sent; with `-`, any content is sent.
    let except: String
    let isSecret: Bool

    init(_ path: String, unless digest: String? = nil, isSecret: Bool = false) {
        self.path = path
        except = digest ?? "-"
        self.isSecret = isSecret
    }

    var command: RemoteCommand {
        RemoteCommand(Script.fileState, [path, except, isSecret ? "-1" : String(Self.longestContent)])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let kind = try Self.kind(try output.line("kind"))
        let fields = try output.rows("attributes").first ?? []
        let digest = try output.rows("digest").first ?? []
        guard kind != .file || (fields.count == 5 && digest.count == 2) else {
            throw OperatorMessage(.refused, "it cannot be read within 8 s")
        }
        let content = try output.lines("content")
        let bytes = content.isEmpty ? nil : Data(base64Encoded: content.dropFirst().joined())
        return Value(
            kind: kind,
            mode: fields.first ?? "",
            owner: fields.dropFirst().first ?? "",
            group: fields.dropFirst(2).first ?? "",
            ownerID: fields.dropFirst(3).first ?? "",
            groupID: fields.dropFirst(4).first ?? "",
            bytes: digest.last.flatMap { Int64($0) } ?? 0,
            sha256: digest.first ?? "",
            content: bytes.map { Array($0) }
        )
    }

    private static func kind(_ line: String) throws -> Kind {
        switch line {
        case "absent": return .absent
        case "file": return .file
        case "folder": return .folder
        case "other": return .other
        case _ where line.hasPrefix("link "): return .link(to: String(line.dropFirst(5)))
        default: throw IncompleteAnswer(section: "kind")
        }
    }

    /// Everything except the content, which the digest represents.
    func bound(_ value: Value) throws -> JSONValue? {
        guard value.kind == .file else { return try JSONValue(encoding: ["kind": "\(value.kind)"]) }
        return .object([
            "path": .string(path), "mode": .string(value.mode), "owner": .string("\(value.owner):\(value.group)"),
            "sha256": .string(value.sha256),
        ])
    }
}
