import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Pods of the system, and pods without a sandbox, in a real shell")
struct SystemPodsShellTests {
    private let tree: HostTree
    private let api: KubernetesAPI

    private static let critical = #","priorityClassName":"system-node-critical""#
    private static let everywhere = #","tolerations":[{"effect":"NoSchedule","operator":"Exists"}]"#

    /// A kubectl that answers with the file that is named like the path, and otherwise with an empty list.
    init() throws {
        let cluster = Cluster.sample(masters: 1, workers: 0, loadBalancers: 0)
        let master = try #require(cluster.hosts.first)
        tree = try HostTree(master.name)
        api = KubernetesAPI(on: master, in: cluster)
        try tree.program(
            "kubectl",
            """
            while [ "$1" != --raw ]; do shift; done
            cat "@/served${2%%[?]*}" 2>/dev/null || echo '{"metadata":{},"items":[]}'
            """
        )
    }

    private func serve(_ path: String, _ items: String...) throws {
        try tree.write("/served" + path, #"{"metadata":{},"items":[\#(items.joined(separator: ","))]}"#)
    }

    private static func pod(_ namespace: String, _ name: String, _ spec: String = "") -> String {
        #"{"metadata":{"name":"\#(name)","namespace":"\#(namespace)","uid":"\#(name)","creationTimestamp":"2020-01-01T00:00:00Z"},"#
            + #""spec":{"nodeName":"master1"\#(spec)},"status":{"phase":"Pending"}}"#
    }

    private func read<F: Fact>(_ fact: F) async throws -> F.Value { try fact.parse(try await tree.run(fact.command)) }

    @Test("health finds a network plugin in any namespace, and not the applications beside it")
    func plugin() async throws {
        defer { tree.remove() }
        try serve(
            "/apis/apps/v1/daemonsets",
            #"{"metadata":{"namespace":"net"},"spec":{"template":{"spec":{"hostNetwork":true\#(Self.critical)}}}}"#,
            #"{"metadata":{"namespace":"logs"},"spec":{"template":{"spec":{"hostPID":true\#(Self.everywhere)}}}}"#
        )
        try serve("/api/v1/namespaces/net/pods", Self.pod("net", "agent", Self.critical), Self.pod("net", "web"))
        try serve("/api/v1/namespaces/logs/pods", Self.pod("logs", "shipper", Self.everywhere))
        try serve("/api/v1/namespaces/kube-system/pods", Self.pod("kube-system", "plain"))
        #expect(try await read(TroubledPods(api)).unready.map(\.pod.name) == ["plain", "agent"])
    }

    @Test("advise does not take Calico's pods for applications")
    func calico() async throws {
        defer { tree.remove() }
        try serve("/api/v1/nodes", #"{"metadata":{"name":"master1"}}"#)
        try serve(
            "/apis/apiregistration.k8s.io/v1/apiservices",
            #"{"spec":{"service":{"namespace":"c","name":"api"}}}"#
        )
        try serve(
            "/apis/discovery.k8s.io/v1/namespaces/c/endpointslices",
            #"{"endpoints":[{"targetRef":{"namespace":"c","name":"apiserver"}}]}"#
        )
        try serve(
            "/api/v1/pods",
            Self.pod("a", "operator", #","hostNetwork":true"# + Self.everywhere),
            Self.pod("b", "typha", Self.critical),
            Self.pod("c", "apiserver"),
            Self.pod("c", "api"),
            Self.pod("shop", "tolerant", Self.everywhere)
        )
        #expect(try await read(ClusterLoad(api)).nodes["master1"]?.applications == 2)
    }

    @Test("a pod that waits for a volume or an image has no trouble with its sandbox")
    func sandboxes() async throws {
        defer { tree.remove() }
        func event(_ pod: String, _ reason: String, second: Int) -> String {
            let message =
                #"rpc error: code = Unknown desc = failed to setup network for sandbox \"0a\": plugin \"x\" failed"#
            return #"{"involvedObject":{"uid":"\#(pod)"},"reason":"\#(reason)","message":"\#(message)","#
                + #""lastTimestamp":"2020-01-01T00:00:0\#(second)Z"}"#
        }
        let failure = "FailedCreatePodSandBox"
        try serve(
            "/api/v1/pods",
            Self.pod("a", "new"),
            Self.pod("a", "volume"),
            Self.pod("a", "image"),
            Self.pod("a", "rebooted")
        )
        try serve(
            "/api/v1/namespaces/a/events",
            event("new", failure, second: 1),
            event("volume", "FailedMount", second: 1),
            event("image", failure, second: 1),
            event("image", "Pulling", second: 2),
            event("rebooted", "Pulling", second: 1),
            event("rebooted", "SandboxChanged", second: 2)
        )
        let found = try await read(TroubledPods(api)).sandboxless
        #expect(found.map(\.pod.name) == ["new", "rebooted"] && found.first?.why == #"plugin "x" failed"#)
    }

    @Test("the ready DNS pods are read with their own port")
    func dnsPods() async throws {
        defer { tree.remove() }
        func endpoint(_ name: String, _ address: String, isReady: Bool = true) -> String {
            #"{"addresses":["\#(address)"],"conditions":{"ready":\#(isReady)},"targetRef":{"name":"\#(name)"},"nodeName":"w"}"#
        }
        let ports = #""ports":[{"protocol":"TCP","port":9153},{"protocol":"UDP","port":1053}]"#
        try serve(
            "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices",
            #"{"endpoints":[\#(endpoint("a", "10.0.0.1")),\#(endpoint("b", "10.0.0.2", isReady: false))],\#(ports)}"#,
            #"{"endpoints":[\#(endpoint("a", "fd00::1"))],\#(ports)}"#
        )
        let found = try await read(EssentialServices(api)).dnsPods
        #expect(found == [.init(name: "a", node: "w", address: .init(host: "10.0.0.1", port: 1053))])
    }
}
