/// An alarm that a member raised; it applies to the whole cluster until it is disarmed.
package struct EtcdAlarm: Codable, Sendable, Hashable, CustomStringConvertible {
    /// etcd's own name, `NOSPACE` or `CORRUPT`; later releases may add others.
    let kind: String
    let member: UInt64
    /// `CORRUPT on member 244f…`, for readers of JSON, many of which round the member's number.
    private let text: String?

    init(kind: String, member: UInt64) {
        self.kind = kind
        self.member = member
        text = Self.text(kind, member)
    }

    private static func text(_ kind: String, _ member: UInt64) -> String {
        "\(kind) on member \(String(member, radix: 16))"
    }

    var isOutOfSpace: Bool { kind == "NOSPACE" }
    package var description: String { Self.text(kind, member) }
}
