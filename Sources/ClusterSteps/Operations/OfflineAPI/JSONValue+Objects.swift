import ClusterModel
import FoundationEssentials

/// Reading and writing Kubernetes' objects, in which a missing list or map is the same as an empty one.
extension JSONValue {
    /// The text for the API, in which a fraction stays a number.
    var json: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Only a number that JSON cannot hold fails, and all of these came from JSON.
        return String(decoding: (try? encoder.encode(self)) ?? Data(), as: UTF8.self)
    }

    var number: Int? { integerValue.map { Int($0) } }
    var items: [JSONValue] { arrayValue ?? [] }
    var entries: [String: JSONValue] { objectValue ?? [:] }

    /// Every scalar by its path, such as `spec.ports[0].port`; an empty map counts, since an empty selector selects all.
    func flattened(below path: String = "") -> [(path: String, value: JSONValue)] {
        switch self {
        case .null: []
        case .array(let items): items.enumerated().flatMap { $1.flattened(below: "\(path)[\($0)]") }
        case .object(let entries) where !entries.isEmpty:
            entries.sorted { $0.key < $1.key }.flatMap { $1.flattened(below: path.isEmpty ? $0 : "\(path).\($0)") }
        default: [(path, self)]
        }
    }
}
