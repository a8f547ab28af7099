import ClusterModel
import RunEngine
import YAMLParser

extension JSONValue {
    private static let depthLimit = 64

    /// The first document of a file of Kubernetes, in whatever style; every scalar but `null` is a text.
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
        var rest = events[...]
        self = try Self.next(in: &rest, depth: 0) ?? .null
    }

    /// The value that begins with the first event; nil at the end of a list or a mapping.
    private static func next(in events: inout ArraySlice<YAMLEvent>, depth: Int) throws(OperatorMessage) -> JSONValue? {
        guard depth < depthLimit else { throw .refusal("it is nested deeper than \(depthLimit) levels") }
        switch events.popFirst() {
        case .scalar(let text, let style, _, _):
            return style == .plain && ["", "~", "null"].contains(text) ? JSONValue.null : .string(text)
        case .sequenceStart:
            var items: [JSONValue] = []
            while let item = try next(in: &events, depth: depth + 1) { items.append(item) }
            return .array(items)
        case .mappingStart:
            var entries: [String: JSONValue] = [:]
            while let key = try next(in: &events, depth: depth + 1) {
                entries[key.stringValue ?? ""] = try next(in: &events, depth: depth + 1)
            }
            return .object(entries)
        case .alias(let name):
            throw .refusal("it has the YAML alias *\(name)", next: "write the value out")
        case .collectionEnd, .documentStart, .documentEnd, nil:
            return nil
        }
    }

    /// The value below a path of keys.
    func value(at path: String...) -> JSONValue? { path.reduce(self) { $0?.objectValue?[$1] } }
}
