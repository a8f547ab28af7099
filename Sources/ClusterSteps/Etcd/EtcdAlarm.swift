/// An alarm that a member raised; it holds for the whole cluster until it is disarmed.
package struct EtcdAlarm: Codable, Sendable, Hashable, CustomStringConvertible {
    /// etcd's own name, `NOSPACE` or `CORRUPT`; later releases may add others.
    let kind: String
    let member: UInt64

    var isOutOfSpace: Bool { kind == "NOSPACE" }
    package var description: String { "\(kind) on member \(String(member, radix: 16))" }
}
