package import ClusterModel
package import Journal

/// A problem that did not stop a step.
///
/// A script reports it on standard error, and the journal keeps it for the run's result.
package struct StepWarning: Codable, Sendable, Hashable {
    private static let noteKind = "step.warning"
    /// What `step-warning.sh` prints before the text.
    private static let prefix = "step warning: "
    /// A note must fit into one record of the journal.
    private static let longestText = 200

    package let host: HostName
    package let text: String

    /// The warnings among a script's lines on standard error.
    static func all(in errorText: String, on host: HostName) -> [Self] {
        errorText.split(separator: "\n").filter(isWarning).map { line in
            Self(host: host, text: String(String(line.dropFirst(prefix.count)).withLoginsMasked.prefix(longestText)))
        }
    }

    static func isWarning(_ line: Substring) -> Bool { line.hasPrefix(prefix) }

    /// The warnings of a run, each one once.
    package static func all(in records: [JournalRecord]) -> [Self] {
        var warnings: [Self] = []
        for record in records {
            guard case .note(let note) = record.event, note.kind == noteKind else { continue }
            guard let warning = try? note.detail.decode(Self.self), !warnings.contains(warning) else { continue }
            warnings.append(warning)
        }
        return warnings
    }

    var note: Note {
        get throws { Note(kind: Self.noteKind, detail: try JSONValue(encoding: self)) }
    }
}
