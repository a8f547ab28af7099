import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// Lists that an API server gives in pages, read by the host's own awk.
@Suite("Lists of Kubernetes, in a real shell")
struct KubernetesListShellTests {
    private let tree: HostTree
    private let api: KubernetesAPI

    /// A kubectl that answers the first call with the file 1, the second with 2, and so on; a file `N.says` is what it complains of.
    init() throws {
        let cluster = Cluster.sample(masters: 1, workers: 0, loadBalancers: 0)
        let master = try #require(cluster.hosts.first)
        tree = try HostTree(master.name)
        api = KubernetesAPI(on: master, in: cluster)
        try tree.program(
            "kubectl",
            """
            n=$(($(cat @/count 2>/dev/null || echo 0) + 1)); echo $n >@/count
            while [ "$1" != --raw ]; do shift; done; echo "$2" >>@/calls
            [ ! -e @/$n ] || cat @/$n
            [ ! -e @/$n.says ] || { cat @/$n.says >&2; exit 1; }
            """
        )
    }

    private func calls() throws -> [Substring] {
        try String(contentsOfFile: tree.root + "/calls", encoding: .utf8).split(separator: "\n")
    }

    private static func pod(_ name: String) -> String {
        #"{"metadata":{"name":"\#(name)","namespace":"demo","labels":{"app":"web"}},"spec":{"nodeName":"worker1"}}"#
    }

    private static func page(_ names: [String], next: String? = nil) -> String {
        let token = next.map { #","continue":"\#($0)","remainingItemCount":1"# } ?? ""
        return #"{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"9"\#(token)},"items":["#
            + names.map(pod).joined(separator: ",") + "]}\n"
    }

    private func pods() async throws -> [String] {
        let fact = ClusterPods(api)
        return try fact.parse(try await tree.run(fact.command)).pods.map(\.id)
    }

    private static let expired = "Error from server (Expired): The provided continue parameter is too old\n"

    private func list(withCurl curl: String) async throws -> ProbeBatch.Answer {
        let fields = ["certificate-authority", "client-certificate", "client-key"]
        try tree.write("/kubernetes/admin.conf", fields.map { "\($0)-data: a2V5" }.asText)
        try tree.write("/page", Self.page(["curl"]))
        try tree.write("/1", Self.page(["kubectl"]))
        try tree.program("curl", curl)
        let arguments = [tree.root + "/kubernetes"] + ClusterPods(api).command.arguments.dropFirst()
        return try await tree.run(RemoteCommand(Script.clusterPods, arguments))
    }

    @Test("a page that awk has printed in part is not completed by kubectl")
    func killedReader() async throws {
        defer { tree.remove() }
        let dying = "[ -e @/killed ] || { : >@/killed; printf pod; exit 2; }"
        try tree.program("awk", #"case $* in *page=*) \#(dying) ;; esac; exec /usr/bin/awk "$@""#)
        #expect(try await list(withCurl: "cat @/page").exitCode == 1)
    }

    @Test(
        "kubectl asks again after a refusal of curl, but not after a timeout or half an answer",
        arguments: [
            ("cat @/page", ["demo/curl"]), ("echo 'curl: (22) 403' >&2; exit 22", ["demo/kubectl"]),
            ("echo 'curl: (28) timed out' >&2; exit 28", nil),
            ("case $* in *limit=500) head -c -3 @/page; exit 18 ;; *) cat @/page ;; esac", ["demo/curl"]),
        ] as [(String, [String]?)]
    )
    func withCurl(curl: String, expected: [String]?) async throws {
        defer { tree.remove() }
        let answer = try await list(withCurl: curl)
        #expect((try? ClusterPods(api).parse(answer))?.pods.map(\.id) == expected)
        #expect(answer.exitCode == (expected == nil ? 124 : 0))
    }

    @Test("page follows page, until there is none")
    func pages() async throws {
        defer { tree.remove() }
        try tree.write("/1", Self.page(["a", "b"], next: "eyJ2"))
        try tree.write("/2", Self.page(["c"], next: "eyJ3"))
        try tree.write("/3", Self.page([]))
        #expect(try await pods() == ["demo/a", "demo/b", "demo/c"])
        #expect(try calls() == ["", "&continue=eyJ2", "&continue=eyJ3"].map { "/api/v1/pods?limit=500\($0)" })
    }

    @Test(
        "the awk of busybox reads them too",
        .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/busybox"))
    )
    func busybox() async throws {
        defer { tree.remove() }
        try tree.program("awk", "exec timeout 10 /usr/bin/busybox awk \"$@\"")
        try tree.write("/1", Self.page(["a", "b"]))
        #expect(try await pods() == ["demo/a", "demo/b"])
    }

    @Test("what the API server has forgotten on the way is read from the beginning")
    func forgotten() async throws {
        defer { tree.remove() }
        try tree.write("/1", Self.page(["a", "b"], next: "eyJ2"))
        try tree.write("/2.says", Self.expired)
        try tree.write("/3", Self.page(["b", "c"]))
        #expect(try await pods() == ["demo/b", "demo/c"])
    }

    @Test("a page that does not come whole is asked for in smaller ones")
    func large() async throws {
        defer { tree.remove() }
        try tree.write("/1", String(Self.page(["a", "b", "c"]).dropLast(40)))
        try tree.write("/1.says", "unexpected error when reading response body: context deadline exceeded\n")
        try tree.write("/2", Self.page(["a", "b", "c"]))
        #expect(try await pods() == ["demo/a", "demo/b", "demo/c"])
        #expect(try calls().last == "/api/v1/pods?limit=51")
    }

    @Test(
        "what does not pass is kubectl's complaint, at once; what goes on for ever ends",
        arguments: [("Error from server (Forbidden): pods is forbidden\n", 1), (expired, 5)]
    )
    func refused(says: String, times: Int) async throws {
        defer { tree.remove() }
        for number in 1...9 { try tree.write("/\(number).says", says) }
        let failure = await #expect(throws: OperatorMessage.self) { try await pods() }
        #expect(failure?.event == String(says.dropLast()))
        #expect(try calls().count == times)
    }

    @Test("texts with quotes, backslashes, brackets and commas are texts; what nobody asked for is passed over")
    func texts() async throws {
        defer { tree.remove() }
        let strange =
            #"{"metadata":{"managedFields":[{"f:x":{"k:{\"a\":1}":{}}}],"#
            + #""annotations":{"a":"]}\\","b":"\"name\":\"x\"\\\""},"name":"web","namespace":"demo","#
            + #""ownerReferences":[{"kind":"Node","name":"n"},{"kind":"ReplicaSet","name":"r","controller":true}]},"#
            + #""spec":{"volumes":[{"name":"emptyDir"},{"name":"x","emptyDir":{}}],"priority":-7,"#
            + #""containers":[{"env":[{"name":"a","value":"{"}]}]},"#
            + #""status":{"conditions":[{"type":"Ready","status":"False"},{"type":"Other","status":"True"}],"#
            + #""containerStatuses":[{"state":{"running":{}}},{"state":{"waiting":{"reason":"CrashLoopBackOff"}}}]}}"#
        let end = #"],"kind":"X","metadata":{"continue":""}}"#
        try tree.write("/1", #"{"items":["# + strange + "," + Self.pod("b") + end)
        let fact = ClusterPods(api)
        let pods = try fact.parse(try await tree.run(fact.command)).pods
        let first = try #require(pods.first)
        #expect(pods.map(\.id) == ["demo/web", "demo/b"])
        #expect(first.owner?.description == "ReplicaSet demo/r" && first.hasLocalData && !first.isReady)
        #expect(first.waiting == "CrashLoopBackOff" && first.labels.isEmpty)
        #expect(pods.last?.owner == nil && pods.last?.hasLocalData == false && pods.last?.waiting == "")
    }

    @Test("webhooks are known to judge every eviction, or only some requests")
    func webhooks() async throws {
        defer { tree.remove() }
        func webhook(_ name: String, _ resources: String, _ more: String = "", rule: String = "") -> String {
            #"{"name":"\#(name)","clientConfig":{"service":{"namespace":"policy","name":"gate"}},"failurePolicy":"Fail","#
                + #""rules":[{"operations":["CREATE"],"resources":["nodes"]},{"resources":[\#(resources)]\#(rule)}]\#(more)}"#
        }
        let selector = #","namespaceSelector":{"matchExpressions":[{"key":"a","operator":"Exists"}]}"#
        let all = [
            webhook("all", #""configmaps","*/*""#), webhook("evictions", #""pods","pods/eviction""#),
            webhook("pods", #""pods","pods/status""#), webhook("some", #""pods/eviction""#, selector),
            webhook("labelled", #""pods/*""#, #","objectSelector":{"matchLabels":{"a":"b"}}"#),
            webhook("open", #""pods/*""#, #","objectSelector":{},"namespaceSelector":{}"#),
            webhook("core", #""*/*""#, rule: #","apiGroups":["apps",""],"operations":["UPDATE","CREATE"]"#),
            webhook("apps", #""*/*""#, rule: #","apiGroups":["apps"],"operations":["*"]"#),
            webhook("updates", #""*/*""#, rule: #","apiGroups":["*"],"operations":["UPDATE","DELETE"]"#),
        ]
        let end = #"],"metadata":{}}"#
        try tree.write(
            "/1",
            #"{"items":[{"metadata":{"name":"own"},"webhooks":["# + all.joined(separator: ",") + "]}" + end
        )
        for number in 2...3 { try tree.write("/\(number)", #"{"items":["# + end) }
        let fact = ClusterWebhooks(api)
        let found = try fact.parse(try await tree.run(fact.command)).failing
        #expect(found.count == all.count)
        #expect(found.filter { $0.judgesEvictions == true }.map(\.name) == ["all", "evictions", "open", "core"])
    }

    @Test("a volume in use is on one node if its affinity allows no other")
    func localVolumes() async throws {
        defer { tree.remove() }
        func term(_ values: String, in kind: String = "matchExpressions", _ operation: String = "In") -> String {
            let key = kind == "matchFields" ? "metadata.name" : "k"
            return #"{"\#(kind)":[{"key":"\#(key)","operator":"\#(operation)","values":[\#(values)]}]}"#
        }
        func volume(_ name: String, _ terms: String..., phase: String = "Bound") -> String {
            let affinity = #","nodeAffinity":{"required":{"nodeSelectorTerms":[\#(terms.joined(separator: ","))]}}"#
            return #"{"metadata":{"name":"pv"},"spec":{"claimRef":{"namespace":"n","name":"\#(name)"}"#
                + (terms.isEmpty ? "" : affinity) + #"},"status":{"phase":"\#(phase)"}}"#
        }
        let all = [
            volume("local", term(#""w1""#)), volume("nfs"), volume("field", term(#""node-w1""#, in: "matchFields")),
            volume("two", term(#""w1","w2""#)), volume("either", term(#""w1""#), term(#""w2""#)),
            volume("not", term(#""w1""#, "NotIn")), volume("free", term(#""w1""#), phase: "Released"),
        ]
        try tree.write("/1", #"{"metadata":{},"items":["# + all.joined(separator: ",") + "]}")
        let nodes = ["w1", "w2"].map { #"{"metadata":{"name":"node-\#($0)","labels":{"k":"\#($0)"}}}"# }
        try tree.write("/2", #"{"metadata":{},"items":["# + nodes.joined(separator: ",") + "]}")
        let fact = LocalVolumes(api)
        let found = try fact.parse(try await tree.run(fact.command))
        #expect(found.filter { $0.nodes == ["node-w1"] }.map(\.claim) == ["n/local", "n/field"])
    }

    @Test("copied objects are those of the API, each with its type, without managed fields")
    func copy() async throws {
        defer { tree.remove() }
        let managed = #""managedFields":[{"manager":"x","fieldsV1":{"f:a":{}}}]"#
        try tree.write(
            "/1",
            #"{"kind":"PodList","metadata":{"continue":"eyJ2"},"#
                + #""items":[{"metadata":{"name":"a",\#(managed)},"spec":{"n":[1,2]}}]}"#
        )
        try tree.write(
            "/2",
            #"{"items":[{"apiVersion":"v2","kind":"Cat","metadata":{\#(managed),"name":"managedFields"},"#
                + #""spec":"a \"b\" \\"}],"metadata":{}}"#
        )
        let script: StaticString = #"set_up_api "$@"; copy_objects /api/v1/pods v1 Pod "$5" && cat "$5""#
        let answer = try await tree.run(
            RemoteCommand([Script.kubernetesList, script], api.command(script, with: [tree.root + "/copy"]).arguments)
        )
        #expect(
            answer.text == #"{"apiVersion":"v1","kind":"List","items":["#
                + #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"},"spec":{"n":[1,2]}},"#
                + #"{"apiVersion":"v2","kind":"Cat","metadata":{"name":"managedFields"},"spec":"a \"b\" \\"}]}"# + "\n"
        )
    }
}
