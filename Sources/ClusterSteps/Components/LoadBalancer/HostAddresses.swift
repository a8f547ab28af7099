package import ClusterModel
package import RunEngine

/// The addresses of a host, and the state of keepalived.
package struct HostAddresses: Fact {
    package static let name = "host.addresses"
    static let withoutIP = "the ip command is missing, so its addresses are not known"

    private let keepalived: String

    package init(_ paths: ClusterPaths) { keepalived = paths.keepalived }

    package struct Address: Codable, Sendable, Hashable {
        package let link: String
        /// With its length: `10.1.1.5/24`.
        package let prefix: String
    }

    package struct Value: Codable, Sendable, Hashable {
        package let addresses: [Address]
        /// False if the `ip` command is missing.
        package let isKnown: Bool
        package let keepalived: UnitState
        /// keepalived has a configuration that is not empty.
        package let isConfigured: Bool
        /// The process that moves the VIP, if that is not keepalived's unit; otherwise nil.
        package var mover: BalancingProcess?

        var isMoved: Bool { keepalived.isActive || mover != nil }

        /// The interface on which the host answers for an address; excludes the loopback and dummies, which all BGP announcers use,
        /// and the interface where kube-proxy keeps Service addresses.
        func holds(_ wanted: IPAddress) -> Address? {
            places(wanted).first { $0.link != "lo" && !$0.link.hasPrefix("dummy") && $0.link != "kube-ipvs0" }
        }

        /// A note if the address is also on the loopback.
        func loopback(_ wanted: IPAddress) -> String {
            places(wanted).contains { $0.link == "lo" } ? "; the VIP is also on lo, as for direct routing" : ""
        }

        func places(_ wanted: IPAddress) -> [Address] {
            addresses.filter { IPAddress(String($0.prefix.prefix { $0 != "/" })) == wanted }
        }
    }

    package var command: RemoteCommand {
        RemoteCommand(Script.hostAddresses, [keepalived])
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let rows = try output.rows("addresses")
        let keepalived = UnitState(try output.rows("keepalived").first ?? [])
        let movers = BalancingProcess.list(try? output.rows("processes"))?.filter(\.movesVIP) ?? []
        return Value(
            addresses: rows.filter { $0.count == 2 && $0 != ["no", "ip"] }.map {
                Address(link: String($0[0].prefix { $0 != "@" }), prefix: $0[1])
            },
            isKnown: rows.first != ["no", "ip"],
            keepalived: keepalived,
            isConfigured: !(try output.lines("configured").isEmpty),
            mover: movers.first { $0.name != "keepalived" || !keepalived.isActive }
        )
    }

    /// Plans are not bound to this fact, because no change is based on it.
    package func bound(_ value: Value) throws -> JSONValue? { nil }
}
