/// Where `staged-files.sh` keeps the files of one change on a host.
struct SavedFiles {
    let folder: String

    init(_ change: String) { folder = "/var/lib/rollbook-host/changes/\(change)" }

    /// The copy of a file from before the change.
    func old(_ path: String) -> String { "\(folder)/old\(path)" }

    /// The staged file.
    func new(_ path: String) -> String { "\(folder)/new\(path)" }
}
