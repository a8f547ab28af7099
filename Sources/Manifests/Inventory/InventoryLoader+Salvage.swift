package import ClusterModel
import YAMLParser

extension InventoryLoader {
    /// Reads the cluster's id and whom to notify from an inventory that does not load, as far as these parts can be read.
    ///
    /// A scheduled run must report that its inventory is broken, and only that inventory says to whom.
    package static func salvage(
        _ bytes: [UInt8],
        path: String,
        context: InventoryContext
    ) -> (cluster: ClusterID?, notify: NotifyPolicy) {
        func parsed(_ bytes: [UInt8]) -> Section? { topSection(ProblemLog(SourceText(bytes, path: path))) }
        let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
        // One syntax error makes the whole file unreadable, but each top-level key can still be read alone.
        func top(for key: String) -> Section? { parsed(bytes) ?? parsed(Array(block(key, in: lines).utf8)) }

        let paths = LocalPaths(inventory: path, context: context)
        var notify = top(for: "notify").map { NotifyReader(log: $0.log, paths: paths).read($0) } ?? NotifyPolicy()
        if let top = top(for: "backup") { _ = BackupReader(log: top.log, paths: paths).read(top, notify: &notify) }
        // The reader reports such a command as an error, and still returns it.
        notify.commands.removeAll { $0.words.first?.hasPrefix("/") != true }

        let writtenID = block("cluster", in: lines).firstMatch(of: /[\s{]id: *["']?([a-z0-9.-]+)/)
        let id =
            top(for: "cluster").flatMap { ClusterShape($0, paths: paths).id }
            ?? writtenID.flatMap { ClusterID(String($0.1)) }
        return (id, notify)
    }

    /// The line of a top-level key, and the indented lines and comments below it.
    private static func block(_ key: String, in lines: [Substring]) -> String {
        let rest = lines.drop { !$0.trimmingPrefix("\u{FEFF}").hasPrefix(key + ":") }
        let below = rest.dropFirst().prefix { $0.first?.isWhitespace == true || $0.hasPrefix("#") }
        return (Array(rest.prefix(1)) + below).map { $0 + "\n" }.joined()
    }
}
