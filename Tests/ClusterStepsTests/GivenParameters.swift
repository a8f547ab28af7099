import ClusterModel
import RunEngine
import Testing

extension RunbookKind {
    /// A step or gate with these parameters; nil leaves one out.
    static func with(_ values: [String: (any Encodable)?]) -> Self {
        do {
            return try Self(parameters: values.compactMapValues { try $0.map { try JSONValue(encoding: $0) } })
        } catch {
            Issue.record(error)
            return Self()
        }
    }
}
