import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Each cluster has its own block in a load balancer's files")
struct ManagedBlockTests {
    private let first = SharedProxyTests.cluster()
    private let second = SharedProxyTests.cluster("staging", net: 7, vip: "10.0.9.2", port: 8443)

    private func proxy(_ text: String, _ cluster: Cluster, overwrite: Bool = false) throws -> String {
        try SharedProxyTests.configure(text, in: cluster, with: ["overwrite": .bool(overwrite)]).text
    }

    private func vrrp(_ text: String, _ cluster: Cluster, template: String? = nil) throws -> String {
        let files = BalancerFiles(["/k": text])
        var own = VRRPConfiguration(files: files, vip: cluster.vip ?? "", cluster: cluster.id)
        try own.write(template, main: "/k", proxy: "haproxy", interface: "eth0", rank: 0, peer: nil)
        return try BalancerEdit(own.files, otherwise: .noop("")).files.edited["/k"] ?? text
    }

    /// As the releases wrote it whose marks had no cluster.
    private func unnamed(_ text: String) -> String { text.replacing(" API of prod ", with: " API ") }

    @Test(
        "a second cluster's proxy block goes beside the first's, under names of its own",
        arguments: ["defaults\n", "stream {\n}\n"],
        [true, false]
    )
    func proxies(empty: String, isNamed: Bool) throws {
        let written = try proxy(empty, first)
        let one = isNamed ? written : unnamed(written)
        #expect(try proxy(one, first) == one)
        let both = try proxy(one, second, overwrite: true)
        #expect(both.hasPrefix(one.dropLast(2)) && both.contains("kubernetes-api-servers-staging"))
        #expect(both.contains("10.0.7.3:6443") && both.ranges(of: "frontend kubernetes-api\n").count <= 1)
        #expect(try proxy(both, first) == both && proxy(both, second) == both)
    }

    @Test("a block without a cluster is not taken over because its masters have the same short names")
    func shortNames() throws {
        let named = try proxy("defaults\n", first).replacing(/10\.0\.1\.(\d)/) { "master\($0.1).prod.example" }
        #expect(try proxy(unnamed(named), second, overwrite: true).hasPrefix(unnamed(named)))
    }

    @Test("the same goes for keepalived", arguments: [true, false])
    func instances(isNamed: Bool) throws {
        let one = isNamed ? try vrrp("", first) : unnamed(try vrrp("", first))
        let both = try vrrp(one, second)
        let instances = KeepalivedConfiguration(both.lines).instances
        #expect(both.hasPrefix(one) && instances.map(\.addresses) == [["10.0.9.1"], ["10.0.9.2"]])
        #expect(instances.map(\.name) == ["kubernetes_api", "kubernetes_api_staging"])
        #expect(instances.flatMap(\.tracks).map(\.name) == ["rollbook_proxy", "rollbook_proxy_staging"])
        #expect(try vrrp(both, first) == both && vrrp(both, second) == both)
    }

    @Test("a block without a cluster gets one with its first change, and does not count as changed by hand")
    func adopted() throws {
        let old = unnamed(try proxy("defaults\n", first))
        let new = try SharedProxyTests.configure(
            old,
            with: ["serversOnly": .bool(true), "leaving": .string("master3")]
        ).text
        #expect(new.contains("API of prod ") && !new.contains("10.0.1.3"))
        #expect(try proxy(new, first) == proxy("defaults\n", first))
    }

    @Test("the first cluster's port is refused to the second, even with overwrite", arguments: [false, true])
    func samePort(overwrite: Bool) throws {
        let one = try proxy("defaults\n", first)
        let rival = SharedProxyTests.cluster("staging", net: 7, vip: "10.0.9.2")
        #expect(throws: OperatorMessage.self) { try proxy(one, rival, overwrite: overwrite) }
        // Nor may it move its own block there.
        let both = try proxy(one, second)
        #expect(throws: OperatorMessage.self) { try proxy(both, rival, overwrite: overwrite) }
    }

    @Test("a copied inventory with the same id does not take the block over unasked")
    func sameID() throws {
        let copy = SharedProxyTests.cluster(net: 7, vip: "10.0.9.2", port: 8443)
        let one = try proxy("defaults\n", first)
        let error = #expect(throws: OperatorMessage.self) { try proxy(one, copy) }
        #expect(error?.next?.contains("cluster.id") == true)
        #expect(try proxy(one, copy, overwrite: true).contains("10.0.7.1"))
        let files = VRRPConfiguration(
            files: BalancerFiles(["/k": try vrrp("", first)]),
            vip: "10.0.9.2",
            cluster: copy.id
        )
        #expect(throws: OperatorMessage.self) { try files.files.requireRecognisedBlock(lacking: "") }
    }

    @Test("no edit reaches into another cluster's block, though it has this one's masters or VIP")
    func othersBlock() throws {
        let renamed = SharedProxyTests.cluster("renamed")
        let (proxyBlock, instance) = (try proxy("defaults\n", first), try vrrp("", first))
        let error = #expect(throws: OperatorMessage.self) { try proxy(proxyBlock, renamed, overwrite: true) }
        #expect(error?.event.contains("block for the cluster 'prod'") == true)
        #expect(throws: OperatorMessage.self) { try vrrp(instance, renamed) }
        // The way out that the message names.
        let fixed = proxyBlock.replacing("API of prod", with: "API of renamed")
        #expect(try proxy(fixed, renamed) == fixed)
    }

    @Test("a template does not drop the other addresses of the VIP's instance")
    func otherAddresses() throws {
        let old = "vrrp_instance all {\n  virtual_ipaddress {\n    10.0.9.1\n    10.0.9.2\n  }\n}\n"
        let template = "vrrp_instance all {\n  virtual_ipaddress {\n    {{vip}}\n  }\n}\n"
        let error = #expect(throws: OperatorMessage.self) { try vrrp(old, first, template: template) }
        #expect(error?.event.contains("also carries 10.0.9.2") == true)
        #expect(try vrrp(old, first).contains("10.0.9.2"))
    }
}
