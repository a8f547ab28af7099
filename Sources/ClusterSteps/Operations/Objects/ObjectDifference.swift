import ClusterModel
import RunEngine

/// The fields in which two objects differ.
struct ObjectDifference {
    private let old: [String: JSONValue]
    private let new: [String: JSONValue]
    let paths: [String]

    /// kubectl's copy of the whole object, which has a Secret's values too.
    private static let lastApplied = "metadata.annotations.kubectl.kubernetes.io/last-applied-configuration"

    init(from old: JSONValue, to new: JSONValue) {
        let (before, after) = (Dictionary(old.flattened()) { $1 }, Dictionary(new.flattened()) { $1 })
        self.old = before
        self.new = after
        paths = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] && $0 != Self.lastApplied }.sorted()
    }

    /// Environment values are hidden too, because the name that would identify a password is on another line.
    func lines(hidingValues: Bool) -> [String] {
        func text(of values: [String: JSONValue], _ whose: String) -> [UInt8] {
            let lines = paths.compactMap { path in
                let isHidden = hidingValues || path.contains(".env[")
                return values[path].map { "\(path): \(isHidden ? "(hidden: \(whose))" : String($0.json.prefix(200)))" }
            }
            return Array(lines.asText.utf8)
        }
        return LineDiff(text(of: old, "the cluster's"), text(of: new, "the backup's")).lines
    }
}
