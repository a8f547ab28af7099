import ClusterModel
import Testing

@Suite("The hops of an upgrade")
struct UpgradeRouteTests {
    private func hops(_ servers: String, kubelets: String = "", begun: String = "", to named: String) -> String {
        func versions(_ text: String) -> [KubernetesVersion] { text.split(separator: " ").compactMap { .init($0) } }
        let route = UpgradeRoute(apiServers: versions(servers), kubelets: versions(kubelets), begun: versions(begun))
        let wanted = named.split(separator: " ").compactMap { WantedVersion($0) }
        return route.hops(through: wanted).map(\.description).joined(separator: " ")
    }

    @Test("there is one for each minor, with the patch that was named or else the newest")
    func eachMinor() {
        #expect(hops("1.31.4", to: "1.34") == "1.32 1.33 1.34")
        #expect(hops("1.31.4", to: "1.33.2 1.34.3") == "1.32 1.33.2 1.34.3")
        #expect(hops("1.31.4", to: "1.32.3") == "1.32.3")
        #expect(hops("1.31.4", to: "1.31.9 1.32.3") == "1.31.9 1.32.3")
    }

    @Test("a version that is not ahead is the only hop, and so are named ones when no master tells its version")
    func nothingAhead() {
        #expect(hops("1.31.4", to: "1.31") == "1.31")
        #expect(hops("1.31.4", to: "1.30.9") == "1.30.9")
        #expect(hops("", to: "1.32.3 1.33.4") == "1.32.3 1.33.4")
    }

    @Test("the same command goes on where the cluster stands")
    func again() {
        #expect(hops("1.33.4 1.33.4", to: "1.32.3 1.33.4 1.34.3") == "1.34.3")
        #expect(hops("1.32.3 1.31.4", to: "1.34") == "1.32.3 1.33 1.34")
        #expect(hops("1.32.3", begun: "1.32.3", to: "1.33") == "1.32.3 1.33")
        #expect(hops("1.31.4", begun: "1.32.3", to: "1.33") == "1.32 1.33")
    }

    @Test("a kubelet that the next minor would leave too far behind catches up first")
    func oldKubelet() {
        #expect(hops("1.34.3", kubelets: "1.31.4", to: "1.35") == "1.34.3 1.35")
        #expect(hops("1.34.3", kubelets: "1.32.3", to: "1.35") == "1.35")
        #expect(hops("1.27.9", kubelets: "1.26.1", to: "1.28") == "1.27.9 1.28")
    }

    @Test(
        "only a version or a minor is read",
        arguments: ["1", "1.", "1.034", "1.34.", "2.0", "1.34.3-rc.1", "latest", ""]
    )
    func refused(text: String) { #expect(WantedVersion(text) == nil) }

    @Test("a kubelet may be as new as its own master's API server, if it talks to no other")
    func ownServer() {
        let (old, new) = (KubernetesVersion(1, 33, 4), KubernetesVersion(1, 34, 3))
        func refusals(_ own: KubernetesVersion?) -> [String] {
            SkewRules(apiServers: [.init("a", new), .init("b", old)], kubelets: [.init("a", new, ownServer: own)])
                .refusals(to: new)
        }
        #expect(refusals(new).isEmpty)
        #expect(refusals(nil).count == 1 && refusals(old).count == 1)
    }
}
