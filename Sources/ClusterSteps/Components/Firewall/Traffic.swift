/// What a firewall may let in: a port of TCP or UDP, or a protocol without ports.
struct Traffic: Sendable, Hashable, Comparable, CustomStringConvertible {
    enum Transport: String, Codable, Sendable, Hashable {
        case tcp, udp, vrrp, ipip

        /// By a name or the number in /etc/protocols, where distributions have different names for IP in IP.
        init?(named name: some StringProtocol) {
            switch name {
            case "tcp", "6": self = .tcp
            case "udp", "17": self = .udp
            case "vrrp", "112": self = .vrrp
            case "ipencap", "ipv4", "4": self = .ipip
            default: return nil
            }
        }
    }

    let transport: Transport
    /// 0 for a protocol without ports.
    let port: Int

    static func tcp(_ port: Int) -> Self { Self(transport: .tcp, port: port) }
    static func udp(_ port: Int) -> Self { Self(transport: .udp, port: port) }
    static let vrrp = Self(transport: .vrrp, port: 0)
    static let ipip = Self(transport: .ipip, port: 0)

    var description: String { port == 0 ? transport.rawValue.uppercased() : "\(port)/\(transport.rawValue)" }

    static func < (left: Self, right: Self) -> Bool {
        (left.transport.rawValue, left.port) < (right.transport.rawValue, right.port)
    }
}
