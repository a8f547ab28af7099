import ClusterModel
import YAMLParser

/// Reads YAML and JSON as Ansible does, with anchors, merge keys and YAML 1.1's idea of numbers.
struct AnsibleDocument {
    /// Values in all, those that aliases repeat among them, so that aliases of aliases cost nothing.
    private static let valueLimit = 400_000
    private static let depthLimit = 60

    private struct Frame {
        let isMapping: Bool
        let anchor: String?
        var items: [AnsibleValue] = []
        var entries: [AnsibleEntry] = []
        var places: [String: Int] = [:]
        var key: String?
        var isMerging = false
        var merged: [AnsibleValue] = []
        var size = 1
    }

    private let file: String
    private var stack: [Frame] = []
    private var anchors: [String: (value: AnsibleValue, size: Int)] = [:]
    private var root: AnsibleValue?
    private var problem: OperatorMessage?

    static func read(_ bytes: [UInt8], from file: String) throws(OperatorMessage) -> AnsibleValue {
        let text = SourceText(Array(String(decoding: bytes, as: UTF8.self).utf8), path: file)
        var document = AnsibleDocument(file: file)
        do throws(SyntaxProblem) {
            try YAMLEvents.read(text.bytes) { event, mark in document.take(event, mark) }
        } catch {
            throw OperatorMessage(.invalidInput, at: "\(file):\(error.mark.line)", "is not YAML: \(error.message)")
        }
        if let problem = document.problem { throw problem }
        return document.root ?? .nothing
    }

    private init(file: String) { self.file = file }

    /// Returns false when reading on is of no use.
    private mutating func take(_ event: YAMLEvent, _ mark: Mark) -> Bool {
        switch event {
        case .documentStart: return root == nil || refuse("has a second document", mark)
        case .documentEnd: return true
        case .alias(let name):
            guard let known = anchors[name] else { return refuse("alias '*\(name)' is not defined", mark) }
            return place(known.value, known.size, mark)
        case .scalar(let text, let style, let properties, _):
            let value = Self.scalar(text, style, properties.tag)
            if let anchor = properties.anchor { anchors[anchor] = (value, 1) }
            if style == .plain, text == "<<", let top = stack.indices.last, stack[top].isMapping, stack[top].key == nil
            {
                stack[top].isMerging = true
            }
            return place(value, 1, mark)
        case .sequenceStart(let properties): return open(isMapping: false, properties, mark)
        case .mappingStart(let properties): return open(isMapping: true, properties, mark)
        case .collectionEnd:
            guard let frame = stack.popLast() else { return false }
            let value = frame.isMapping ? .mapping(Self.merge(frame)) : AnsibleValue.list(frame.items)
            if let anchor = frame.anchor { anchors[anchor] = (value, frame.size) }
            return place(value, frame.size, mark)
        }
    }

    private mutating func refuse(_ what: String, _ mark: Mark) -> Bool {
        problem = OperatorMessage(.invalidInput, at: "\(file):\(mark.line)", what)
        return false
    }

    private mutating func open(isMapping: Bool, _ properties: NodeProperties, _ mark: Mark) -> Bool {
        guard stack.count < Self.depthLimit else {
            return refuse("is nested deeper than \(Self.depthLimit) levels", mark)
        }
        stack.append(Frame(isMapping: isMapping, anchor: properties.anchor))
        return true
    }

    private mutating func place(_ value: AnsibleValue, _ size: Int, _ mark: Mark) -> Bool {
        guard let top = stack.indices.last else {
            root = value
            return true
        }
        stack[top].size += size
        guard stack[top].size < Self.valueLimit else { return refuse("there is too much of it", mark) }
        guard stack[top].isMapping else {
            stack[top].items.append(value)
            return true
        }
        guard let key = stack[top].key else {
            guard let name = value.single ?? (value == .nothing ? "null" : nil) else {
                return refuse("a list or a mapping cannot be a key", mark)
            }
            stack[top].key = name
            return true
        }
        stack[top].key = nil
        if stack[top].isMerging {
            stack[top].isMerging = false
            stack[top].merged.append(value)
        } else if let known = stack[top].places[key] {
            stack[top].entries[known].value = value
        } else {
            stack[top].places[key] = stack[top].entries.count
            stack[top].entries.append(AnsibleEntry(key: key, value: value))
        }
        return true
    }

    /// A mapping's own keys win over merged ones, and of several merged mappings the first does.
    private static func merge(_ frame: Frame) -> [AnsibleEntry] {
        guard !frame.merged.isEmpty else { return frame.entries }
        var sources: [AnsibleValue] = []
        for merged in frame.merged {
            if case .list(let several) = merged { sources += several } else { sources.append(merged) }
        }
        var entries: [AnsibleEntry] = []
        var places: [String: Int] = [:]
        for entry in sources.reversed().flatMap({ $0.entries ?? [] }) + frame.entries {
            if let known = places[entry.key] {
                entries[known].value = entry.value
            } else {
                places[entry.key] = entries.count
                entries.append(entry)
            }
        }
        return entries
    }

    private static func scalar(_ text: String, _ style: ScalarStyle, _ tag: String?) -> AnsibleValue {
        switch tag {
        case "!vault", "!vault-encrypted": .encrypted
        case "!unsafe", "tag:yaml.org,2002:str": .text(text)
        default: style == .plain || tag?.hasPrefix("tag:yaml.org,2002:") == true ? .plain(text) : .text(text)
        }
    }
}
