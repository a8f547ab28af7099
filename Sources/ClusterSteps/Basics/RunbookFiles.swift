package import ClusterModel
import Cryptography
import RunEngine

/// Files that stand beside a runbook on the controller; the composition root provides it.
package protocol RunbookFiles: Sendable {
    /// The absolute path of what a runbook names, relative to the folder of its own file; of a name from `--set`, to the current folder.
    func path(of name: String, namedIn runbook: SourceLocation) throws -> String
    /// Whether anything is there, readable or not.
    func exists(_ path: String) -> Bool
    /// Its bytes, `PutFile.longestFile` at most.
    func read(_ path: String) throws -> [UInt8]
}

extension [UInt8] {
    /// SHA-256 in hex, as `sha256sum` prints it.
    var sha256: String { SHA256.hash(data: self).hexadecimal }
}

/// Refuses a value of a runbook that is right on no host.
func refusal(_ location: SourceLocation, _ kind: String, _ what: String) -> OperatorMessage {
    OperatorMessage(.invalidInput, at: "\(location.file):\(location.line): \(kind)", what)
}

/// Refuses a path that is none of a host: it is absolute and has no `..` in it.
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
                    "it is empty, or not UTF-8 text",
                    state: "Nothing was changed"
                )
            }
            parameters[name + "Text"] = .string(text.trimmingPrefix("\u{FEFF}").description.lines.asText)
        }
    }
}
