import ClusterModel
import RunEngine
import YAMLParser

extension JSONValue {
    /// The first document of a Kubernetes YAML file, in any style; every scalar except `null` becomes a string.
    init(yaml text: String) throws(OperatorMessage) {
        var events: [YAMLEvent] = []
        do {
            try YAMLEvents.read(Array(text.utf8.trimmingPrefix("\u{FEFF}".utf8))) { event, _ in
                switch event {
                case .documentStart: return true
                case .documentEnd: return false
                default: events.append(event)
                }
                return true
            }
        } catch {
            throw .refusal("line \(error.mark.line) is not valid YAML: \(error.message)")
        }
        var reader = YAMLTreeReader(events: events[...])
        self = try reader.next(depth: 0) ?? .null
    }
}

/// Builds values from parser events, and expands aliases and merge keys as Kubernetes does.
private struct YAMLTreeReader {
    private static let depthLimit = 64
    /// Nested aliases can expand to billions of values.
    private static let sizeLimit = 1_000_000

    private var events: ArraySlice<YAMLEvent>
    private var anchors: [String: (value: JSONValue, size: Int, height: Int)] = [:]
    private var size = 0
    /// The deepest level that the node being read has reached.
    private var deepest = 0

    init(events: ArraySlice<YAMLEvent>) { self.events = events }

    /// The value that begins with the next event; nil at the end of a list or a mapping.
    mutating func next(depth: Int) throws(OperatorMessage) -> JSONValue? {
        let (sizeBefore, deepestBefore) = (size, deepest)
        deepest = depth
        defer { deepest = max(deepest, deepestBefore) }
        try grow(by: 1, to: depth)
        let value: JSONValue
        let anchor: String?
        switch events.popFirst() {
        case .scalar(let text, let style, let properties, _):
            value = style == .plain && ["", "~", "null"].contains(text) ? .null : .string(text)
            anchor = properties.anchor
        case .sequenceStart(let properties):
            var items: [JSONValue] = []
            while let item = try next(depth: depth + 1) { items.append(item) }
            (value, anchor) = (.array(items), properties.anchor)
        case .mappingStart(let properties):
            (value, anchor) = (.object(try entries(depth: depth + 1)), properties.anchor)
        case .alias(let name):
            guard let named = anchors[name] else { throw .refusal("the YAML alias *\(name) has no anchor before it") }
            try grow(by: named.size, to: depth + named.height)
            return named.value
        case .collectionEnd, .documentStart, .documentEnd, nil:
            return nil
        }
        if let anchor { anchors[anchor] = (value, size - sizeBefore, deepest - depth) }
        return value
    }

    private mutating func entries(depth: Int) throws(OperatorMessage) -> [String: JSONValue] {
        var entries: [String: JSONValue] = [:]
        while let key = try next(depth: depth) {
            let value = try next(depth: depth) ?? .null
            guard key == .string("<<") else {
                entries[key.stringValue ?? ""] = value
                continue
            }
            for merged in value.arrayValue ?? [value] { entries.merge(merged.objectValue ?? [:]) { own, _ in own } }
        }
        return entries
    }

    private mutating func grow(by count: Int, to depth: Int) throws(OperatorMessage) {
        size += count
        deepest = max(deepest, depth)
        guard depth < Self.depthLimit else { throw .refusal("YAML nested deeper than \(Self.depthLimit) levels") }
        guard size < Self.sizeLimit else { throw .refusal("the YAML expands to over \(Self.sizeLimit) values") }
    }
}
