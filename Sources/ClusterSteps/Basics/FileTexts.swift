import ClusterModel
import RunEngine
import FoundationEssentials

/// The texts of small files by path; a plan relies on their digests, and never contains them.
struct FileTexts: Fact {
    static let name = "files.texts"

    let command: RemoteCommand
    /// False where earlier steps of the same plan change these files.
    var isReliedOn = true
    /// True for files that need not be valid UTF-8: see `String(anyBytes:)`.
    var takesAnyBytes = false

    func parse(_ answer: ProbeBatch.Answer) throws -> [String: String] {
        guard answer.exitCode == 0 else { throw IncompleteAnswer(section: "files") }
        return try answer.text.lines.reduce(into: [:]) { texts, line in
            let parts = line.split(separator: " ", maxSplits: 2).map(String.init)
            guard parts.count == 3, let bytes = parts[1] == "-" ? Data() : Data(base64Encoded: parts[1]) else {
                throw IncompleteAnswer(section: "files")
            }
            guard let text = takesAnyBytes ? String(anyBytes: Array(bytes)) : String(validating: bytes, as: UTF8.self)
            else {
                throw OperatorMessage.refusal("\(parts[2]) is not UTF-8 text")
            }
            texts[parts[2]] = text
        }
    }

    func bound(_ value: [String: String]) throws -> JSONValue? {
        isReliedOn ? .object(value.mapValues { .string(Array($0.utf8).sha256) }) : nil
    }
}

extension FileTexts {
    init(_ paths: [String], isReliedOn: Bool = true) {
        self.init(command: RemoteCommand(Script.packFiles, paths), isReliedOn: isReliedOn)
    }

    /// The form that `unpack-files.sh` and `stage-files.sh` read; `mode` is for files that are new.
    static func packed(_ texts: [String: String], mode: String = "600") -> String {
        texts.sorted { $0.key < $1.key }.map { "\(mode) \(Data($0.value.anyBytes).base64EncodedString()) \($0.key)" }
            .asText
    }

    /// One change for each file that differs.
    static func changes(from old: [String: String], to new: [String: String]) -> [PlannedChange] {
        new.filter { old[$0.key] != $0.value }.sorted { $0.key < $1.key }.map { path, text in
            let lines = LineDiff(old[path].map { Array($0.utf8) }, Array(text.utf8)).lines
            return PlannedChange("\(old[path] == nil ? "create" : "change") \(path)", diff: lines)
        }
    }
}

extension StepContext {
    /// The name of the step's staged files on its host; an undo uses the name of the undone step.
    var changeName: String { "\(run).\(step.text.trimmingPrefix("undo."))" }

    /// Sends files to the host without putting them in place; a script with `staged-files.sh` does that.
    func stage(_ texts: [String: String], mode: String = "600") async throws {
        try await output(of: RemoteCommand(Script.stageFiles, [changeName]), input: FileTexts.packed(texts, mode: mode))
    }

    /// Replaces staged files, which no operation may be using; the saved old files stay.
    func restage(_ texts: [String: String]) async throws {
        let command = RemoteCommand(Script.stageFiles, [changeName, "replace"])
        try await output(of: command, input: FileTexts.packed(texts, mode: "600"))
    }
}
