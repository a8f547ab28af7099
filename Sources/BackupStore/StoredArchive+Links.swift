extension ArchiveEntry {
    /// Its path on the host.
    package var absolutePath: String { "/" + path.trimmingPrefix("./").split(separator: "/").joined(separator: "/") }
}

extension StoredArchive {
    /// The file that a path of the host leads to, through the archive's links; nil if the archive does not have it.
    package func file(at path: String) -> ArchiveEntry? {
        let entries = Dictionary(entries.map { ($0.absolutePath, $0) }) { _, last in last }
        var reached: [Substring] = []
        var rest = path.split(separator: "/")[...]
        // As many links as Linux follows.
        var linksLeft = 40
        while let name = rest.popFirst() {
            switch name {
            case ".": continue
            case "..": _ = reached.popLast()
            default: reached.append(name)
            }
            guard let entry = entries["/" + reached.joined(separator: "/")], let target = entry.target else { continue }
            guard linksLeft > 0 else { return nil }
            linksLeft -= 1
            // A hard link names its target from the archive's top.
            reached = entry.type == .hardlink || target.hasPrefix("/") ? [] : reached.dropLast()
            rest = (target.split(separator: "/") + rest)[...]
        }
        return entries["/" + reached.joined(separator: "/")].flatMap { $0.type == .file ? $0 : nil }
    }
}
