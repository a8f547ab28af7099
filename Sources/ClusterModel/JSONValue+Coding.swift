import FoundationEssentials

extension JSONValue {
    /// The JSON tree of any encodable value.
    package init(encoding value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        self = try JSONDecoder().decode(JSONValue.self, from: try encoder.encode(value))
    }

    /// Reads a value of a type out of the tree.
    package func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        try JSONDecoder().decode(type, from: try JSONEncoder().encode(self))
    }
}
