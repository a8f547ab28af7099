import FoundationEssentials

/// A Kubernetes object, or a part of one.
///
/// Unlike `JSONValue` it has fractions, which custom resources may hold.
package enum ObjectValue: Sendable, Hashable, Codable {
    case null
    case bool(Bool)
    case integer(Int64)
    case fraction(Double)
    case text(String)
    case list([ObjectValue])
    case fields([String: ObjectValue])

    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if container.decodeNil() {
            self = .null
        } else if let value = try? container.decode(String.self) {
            self = .text(value)
        } else if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode(Int64.self) {
            self = .integer(value)
        } else if let value = try? container.decode(Double.self) {
            self = .fraction(value)
        } else if let value = try? container.decode([ObjectValue].self) {
            self = .list(value)
        } else {
            self = .fields(try container.decode([String: ObjectValue].self))
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .bool(let value): try container.encode(value)
        case .integer(let value): try container.encode(value)
        case .fraction(let value): try container.encode(value)
        case .text(let value): try container.encode(value)
        case .list(let value): try container.encode(value)
        case .fields(let value): try container.encode(value)
        }
    }

    init(json: String) throws { self = try JSONDecoder().decode(Self.self, from: Data(json.utf8)) }

    var json: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Only a number that JSON cannot hold fails, and all of these came from JSON.
        return String(decoding: (try? encoder.encode(self)) ?? Data(), as: UTF8.self)
    }

    var text: String? { if case .text(let value) = self { value } else { nil } }
    var number: Int? { if case .integer(let value) = self { Int(value) } else { nil } }
    var items: [ObjectValue] { if case .list(let value) = self { value } else { [] } }
    var entries: [String: ObjectValue] { if case .fields(let value) = self { value } else { [:] } }

    /// The value below a path of keys.
    ///
    /// Setting nil removes it; setting a value makes the maps on the way.
    subscript(path: String...) -> ObjectValue? {
        get { path.reduce(self) { $0?.entries[$1] } }
        set { set(path[...], to: newValue) }
    }

    private mutating func set(_ path: ArraySlice<String>, to value: ObjectValue?) {
        guard let key = path.first else { return }
        var entries = entries
        if path.count == 1 {
            entries[key] = value
        } else if entries[key] != nil || value != nil {
            entries[key, default: .fields([:])].set(path.dropFirst(), to: value)
        }
        self = .fields(entries)
    }

    /// Every scalar by its path, such as `spec.ports[0].port`; an empty map counts, since an empty selector selects all.
    func flattened(below path: String = "") -> [(path: String, value: ObjectValue)] {
        switch self {
        case .null: []
        case .list(let items): items.enumerated().flatMap { $1.flattened(below: "\(path)[\($0)]") }
        case .fields(let entries) where !entries.isEmpty:
            entries.sorted { $0.key < $1.key }.flatMap { $1.flattened(below: path.isEmpty ? $0 : "\(path).\($0)") }
        default: [(path, self)]
        }
    }
}
