package import ClusterModel
import Cryptography
import RunEngine

/// Files next to a runbook on the admin machine; the composition root provides it.
package protocol RunbookFiles: Sendable {
    /// Resolves a file name against the runbook's folder, or against the current folder if the name came from `--set`.
    func path(of name: String, namedIn runbook: SourceLocation) throws -> String
    /// Whether anything is there, readable or not.
    func exists(_ path: String) -> Bool
    /// The file's bytes, `PutFile.longestFile` at most.
    func read(_ path: String) throws -> [UInt8]
}

extension [UInt8] {
    /// SHA-256 in hex, as `sha256sum` prints it.
    var sha256: String { SHA256.hash(data: self).hexadecimal }
}

/// Refuses a runbook value that is invalid on every host.
func refusal(_ location: SourceLocation, _ kind: String, _ what: String) -> OperatorMessage {
    OperatorMessage(.invalidInput, at: "\(location.file):\(location.line): \(kind)", what)
}

/// Refuses a host path unless it is absolute and contains no `..`.
func checkHostPath(_ value: JSONValue?, _ location: SourceLocation, _ kind: String) throws(OperatorMessage) {
    guard let path = value?.stringValue else { return }
    let parts = path.split(separator: "/", omittingEmptySubsequences: false)
    guard path.hasPrefix("/"), !path.hasSuffix("/"), !parts.contains(".."), !path.utf8.contains(where: { $0 < 0x20 })
    else { throw refusal(location, kind, "'\(path)' is not an absolute path of a file without '..'") }
}

extension StepServices {
    /// Adds the text of the file that a parameter names as `NAMEText`, so that the plan holds what was reviewed.
    func embedding(
        _ names: [String],
        in parameters: [String: JSONValue],
        at location: SourceLocation
    ) throws -> [String: JSONValue] {
        try names.reduce(into: parameters) { parameters, name in
            guard let file = parameters[name]?.stringValue, !file.isEmpty else { return }
            let files = try get((any RunbookFiles).self)
            let path = try files.path(of: file, namedIn: location)
            guard let text = String(validating: try files.read(path), as: UTF8.self), !text.words.isEmpty else {
                throw OperatorMessage(
                    .refused,
                    at: path,
                    "the file is empty, or not UTF-8 text",
                    state: "Nothing was changed"
                )
            }
            parameters[name + "Text"] = .string(text.trimmingPrefix("\u{FEFF}").description.lines.asText)
        }
    }
}
