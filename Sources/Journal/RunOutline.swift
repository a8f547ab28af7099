package import ClusterModel
import LocalFiles
import SystemPackage

/// The first and the last record of a run, for looking through many runs.
///
/// Each of the two is verified by its own hash. The records between them are not read.
package struct RunOutline: Sendable, Hashable {
    package let folder: RunFolder
    package let begin: RunBegin
    /// Nil if the journal ends in a torn or damaged record.
    package let last: JournalRecord?

    /// Nil if the journal has no readable first record.
    package init?(_ folder: RunFolder) {
        guard let file = try? openFile(folder.journal, .readOnly) else { return nil }
        defer { file.discard() }
        guard let size = try? file.status().size else { return nil }
        let length = min(Int(size), RecordFrame.maximumLength + 1)
        guard let head = try? file.read(length, at: 0), let tail = try? file.read(length, at: size - Int64(length)),
            let end = head.firstIndex(of: newline),
            case .runBegin(let begin) = JournalChain.record(alone: head[..<end])?.event
        else { return nil }
        self.folder = folder
        self.begin = begin
        last = Self.lastRecord(in: tail).flatMap { $0.run == folder.run ? $0 : nil }
    }

    package var run: RunID { folder.run }

    /// How the last session ended; nil while the run works, and if its process died.
    package var result: RunEnd.Result? {
        guard case .runEnd(let end) = last?.event else { return nil }
        return end.result
    }

    /// Whether the run can no longer be resumed or abandoned.
    package var isOver: Bool { result != nil && result != .held }

    private static func lastRecord(in tail: [UInt8]) -> JournalRecord? {
        guard tail.last == newline else { return nil }
        let lines = tail.dropLast()
        let start = lines.lastIndex(of: newline).map { $0 + 1 } ?? lines.startIndex
        return JournalChain.record(alone: lines[start...])
    }
}

extension StateDirectory {
    /// The runs of a cluster, oldest first.
    package func outlines(of cluster: ClusterID) throws(JournalError) -> [RunOutline] {
        var found: [RunOutline] = []
        for run in try runs() {
            guard let folder = try existingRun(run), let outline = RunOutline(folder) else { continue }
            if outline.begin.cluster == cluster { found.append(outline) }
        }
        return found
    }
}
