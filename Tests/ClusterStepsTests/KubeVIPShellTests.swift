import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("kube-vip's manifest, in a real shell")
struct KubeVIPShellTests {
    static let manifest = String(decoding: Fixtures.bytes("shell/kube-vip.yaml") ?? [], as: UTF8.self)

    private func pod(_ manifest: String, running environment: [String] = []) async throws -> KubeVIP.Pod? {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.write("/k/manifests/kube-vip.yaml", manifest)
        try tree.process(77, "kube-vip", ["/kube-vip", "manager"], environment: environment)
        try tree.program("pgrep", "echo 77")
        try tree.program(
            "kubectl",
            """
            case $* in
            *'-n kube-system get lease plndr-cp-lock'*) printf 'master2 2027-01-05T11:41:24Z' ;;
            *'-n kube-system get lease plndr-svcs-lock'*) printf 'master3 ' ;;
            *'-n other get lease own'*) printf 'master1 ' ;;
            *) exit 1 ;;
            esac
            """
        )
        var paths = ClusterPaths()
        paths.kubernetes = tree.root + "/k"
        let sample = Cluster.sample(loadBalancers: 0)
        let cluster = Cluster(id: sample.id, paths: paths, hosts: sample.hosts)
        let fact = KubeVIP(on: cluster.hosts[0], in: cluster)
        return try fact.parse(try await tree.run(fact.command))
    }

    @Test(
        "the leases are those that the manifest names, however it is spelt",
        arguments: [
            ("", "", ["master2", "master3"]), ("\n", "\r\n", ["master2", "master3"]),
            (#""true""#, "'True' # on", ["master2", "master3"]), ("vip_leaderelection", "bgp_enable", []),
            ("vip_leaderelection", "other", ["master2", "master3"]), ("vip_arp", "vip_routingtable", []),
            ("vip_arp", "bgp_enable", ["master2"]),
            ("svc_enable", "other", ["master2"]), ("plndr-svcs-lock", "plndr-cp-lock", ["master2"]),
            ("plndr-cp-lock", "other/own", ["master1", "master3"]),
            ("10.77.0.100", "10.77.0.100,fd00::100", ["master2", "master3"]),
        ]
    )
    func leases(old: String, new: String, holders: [String]) async throws {
        let found = try #require(try await pod(old.isEmpty ? Self.manifest : Self.manifest.replacing(old, with: new)))
        #expect(found.leases.map(\.holder) == holders && found.address == "10.77.0.100")
        #expect(found.leases.map(\.isRenewed) == holders.map { $0 == "master2" })
    }

    @Test(
        "a process counts only if it carries the manifest's VIP for the API",
        arguments: [
            (["cp_enable=true", "address=10.77.0.100"], true), (["cp_enable=True", "vip_address=10.77.0.100"], true),
            (["cp_enable=true", "address=10.77.0.100, fd00::100"], true),
            (["cp_enable=true", "address=10.77.0.200"], false), (["svc_enable=true", "address=10.77.0.100"], false),
        ]
    )
    func process(environment: [String], counts: Bool) async throws {
        #expect(try await pod(Self.manifest, running: environment)?.isRunning == counts)
    }

    @Test("a kube-vip for Services alone does not count")
    func servicesOnly() async throws {
        let manifest = Self.manifest.replacing("cp_enable", with: "other")
        #expect(try await pod(manifest) == nil && KubeVIPManifest(manifest) == nil)
    }
}
