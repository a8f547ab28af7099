import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("The addresses of pods after a restore")
struct PodAddressTests {
    private static let backup = UTCMoment(seconds: 1_000_000)

    /// One pod on each of two nodes, an hour after the backup; the second pod is as it should be.
    private func findings(
        ipam: String? = nil,
        real: [String],
        seconds: Int64 = 9000,
        recorded: String?,
        created: Int64 = 0
    ) throws -> [String] {
        func node(_ name: String, _ pod: PodNetworks.Pod) throws -> (name: HostName, networks: PodNetworks.Value) {
            (try #require(HostName(name)), PodNetworks.Value(ipamInCluster: ipam, pods: [pod]))
        }
        var known = [
            "b": RecordedPodAddresses.Pod(name: "shop/db", address: "10.0.0.2", created: UTCMoment(seconds: 0))
        ]
        known["a"] = recorded.map { .init(name: "shop/web", address: $0, created: UTCMoment(seconds: created)) }
        let nodes = [
            try node("worker1", .init(uid: "a", seconds: seconds, addresses: real)),
            try node("worker2", .init(uid: "b", seconds: 9000, addresses: ["10.0.0.2"])),
        ]
        return PodAddressComparison(
            nodes,
            recorded: known,
            backup: Self.backup,
            forgotten: .seconds(30) ..< .seconds(3600)
        ).details
    }

    @Test("another address than the API has, and one address for two pods, are named with their nodes")
    func wrong() throws {
        #expect(
            try findings(real: ["10.0.0.9"], recorded: "10.0.0.1") == [
                "worker1: shop/web has 10.0.0.9, but the API says 10.0.0.1"
            ]
        )
        #expect(
            try findings(real: ["10.0.0.2"], recorded: "10.0.0.2").last
                == "worker2: shop/db has 10.0.0.2, like shop/web"
        )
    }

    @Test("an address from after the backup counts only where the leases are in the cluster")
    func leases() throws {
        let named = try findings(ipam: "calico-ipam", real: ["10.0.0.9"], seconds: 60, recorded: "10.0.0.9")
        #expect(named.count == 1 && named[0].contains("calico-ipam can give that address to another pod"))
        #expect(try findings(ipam: "calico-ipam", real: ["10.0.0.9"], seconds: 20, recorded: "10.0.0.9") == [])
        #expect(try findings(real: ["10.0.0.9"], seconds: 60, recorded: "10.0.0.9") == [])
        #expect(try findings(ipam: "calico-ipam", real: ["10.0.0.9"], recorded: "10.0.0.9") == [])
        #expect(
            try findings(ipam: "calico-ipam", real: ["10.0.0.9"], seconds: 60, recorded: "10.0.0.9", created: 1_003_500)
                == []
        )
    }

    @Test("pods that start, that the API does not know, or that have several or no visible addresses are not named")
    func harmless() throws {
        #expect(try findings(real: ["10.0.0.9"], recorded: "") == [])
        #expect(try findings(real: ["10.0.0.9"], recorded: nil) == [])
        #expect(try findings(real: [], recorded: "10.0.0.1") == [])
        #expect(try findings(real: ["10.0.0.1", "fd00::1"], recorded: "fd00:0::1") == [])
    }
}
