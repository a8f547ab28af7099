import ClusterModel
import RunEngine

/// Creates or replaces a file on a host, for `file.put` and `file.edit-line`.
///
/// The new file gets its content, owner and mode under another name in the same folder. It is checked there, synced, and only then renamed,
/// so a reader sees either the whole old file or the whole new file. The old file is saved first, and kept for 90 days.
struct FileReplacement {
    let path: String
    let content: [UInt8]
    var mode: String?
    var owner: String?
    var group: String?
    /// A script that gets the new file as `$1`.
    var check: String?
    var isSecret = false

    /// The file, and the systemd unit that it belongs to.
    static func subjects(_ path: String) -> [StepSubject] {
        let name = String(path.split(separator: "/").last ?? "")
        let folders = path.split(separator: "/").dropLast().map(String.init)
        let units = (folders.contains("systemd") ? folders.filter { $0.hasSuffix(".d") } : []).map { $0.dropLast(2) }
        let isUnit = folders.contains("systemd") && EnsureService.suffixes.contains { name.hasSuffix($0) }
        return [.thing("file \(path)")]
            + (units.map(String.init) + (isUnit ? [name] : [])).map { EnsureService.subject($0) }
    }

    /// Why the path cannot be replaced, or nil.
    static func obstacle(_ found: FileState.Value, at path: String) -> OperatorMessage? {
        let what: String
        switch found.kind {
        case .absent, .file: return nil
        case .folder: what = "\(path) is a folder"
        case .other: what = "\(path) is not a regular file"
        case .link(let target):
            return OperatorMessage(
                .refused,
                "\(path) is a link to \(target)",
                state: "Nothing was changed",
                next: "use the link's target as the path, or remove the link"
            )
        }
        return OperatorMessage(.refused, what, state: "Nothing was changed")
    }

    /// Whether the file already has the wanted content, mode and owner.
    func isThere(_ found: FileState.Value) -> Bool {
        found.kind == .file && found.sha256 == content.sha256 && found.has(mode: mode) && found.isOwned(by: owner)
            && found.isOwned(byGroup: group)
    }

    /// What an operator reads in the plan.
    func change(from found: FileState.Value, _ summary: String? = nil) -> PlannedChange {
        let isNew = found.kind == .absent
        let isSame = found.sha256 == content.sha256
        let what = isNew ? "create \(path)" : isSame ? "change owner or mode of \(path)" : "replace \(path)"
        var diff: [String] = []
        if isSecret {
            diff = isSame ? [] : ["  (secret: \(found.bytes) bytes before, \(content.count) after)"]
        } else if !isSame {
            let isShown = isNew || found.content != nil
            diff =
                isShown
                ? LineDiff(found.content, content).lines
                : ["  (\(found.bytes) bytes before, \(content.count) after: too many to show)"]
        }
        if !isNew, let mode, !found.has(mode: mode) { diff += ["- mode \(found.mode)", "+ mode \(mode)"] }
        if !isNew, !found.isOwned(by: owner) || !found.isOwned(byGroup: group) {
            diff += [
                "- owner \(found.owner):\(found.group)",
                "+ owner \(owner ?? found.owner):\(group ?? found.group)",
            ]
        }
        let lines = check?.split(separator: "\n").map { "check: \($0)" } ?? []
        return PlannedChange(summary ?? what, diff: diff, commands: lines)
    }

    /// Writes the file; the current file must match `found` or already have the wanted content.
    func perform(_ found: FileState.Value, _ context: StepContext) async throws {
        let command = RemoteCommand(
            Script.fileReplacement,
            [
                context.changeName, path, content.sha256, found.kind == .absent ? "absent" : found.sha256,
                mode ?? "", owner ?? "", group ?? "", isSecret ? "0600" : "0644",
            ] + (check.map { OperatorScript($0).commandLine() } ?? [])
        )
        let result = try await context.connection.run(
            command,
            input: isSecret ? .secret(Secret(content)) : .bytes(content),
            limits: CommandLimits(deadline: .seconds(180))
        )
        guard result.succeeded else {
            throw OperatorMessage(
                .stepFailed,
                result.errorOutput.lastLine,
                state: "\(path) is unchanged"
            )
        }
    }

    /// Restores the earlier file, unless the file was changed after the step.
    static func undo(_ path: String, _ sha256: String, _ context: StepContext) async throws {
        let command = RemoteCommand(Script.fileReplacementUndo, [context.changeName, path, sha256])
        let result = try await context.connection.run(command)
        if result.exitCode == ScriptOutcome.unchanged.rawValue {
            throw OperatorMessage(
                .partial,
                "\(path) was not rolled back: \(SavedFiles(context.changeName).folder) has no saved copy",
                state: "The file stays as it is",
                next: "edit it by hand; rollbook show \(context.run) has the planned change"
            )
        }
        guard result.succeeded else { throw OperatorMessage(.stepFailed, result.errorOutput.lastLine) }
    }
}
