import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Scripts that call kubectl, in a real shell")
struct KubernetesScriptShellTests {
    private let tree: HostTree
    private let api: KubernetesAPI
    private let master: ClusterModel.Host
    private let cluster: Cluster

    /// A master whose kubectl notes what it was called with, and answers from files.
    init() throws {
        let sample = Cluster.sample(masters: 1, workers: 1, loadBalancers: 0)
        master = try #require(sample.hosts.first)
        tree = try HostTree(master.name)
        var paths = ClusterPaths()
        paths.kubernetes = tree.root + "/etc/kubernetes"
        cluster = Cluster(id: sample.id, vip: "10.0.9.1", paths: paths, hosts: sample.hosts)
        api = KubernetesAPI(on: master, in: cluster)
        try tree.program(
            "kubectl",
            """
            echo "$*" >>'\(tree.root)/calls'
            echo "$https_proxy$HTTPS_PROXY" >>'\(tree.root)/proxies'
            state='\(tree.root)/state'
            while [ $# -gt 0 ]; do case $1 in
                get | patch | drain | create | delete) break ;;
                --kubeconfig | --server) shift ;;
                esac; shift; done
            case "$*" in
            'get --raw /version') echo '{ "gitVersion": "v1.31.14" }' ;;
            'get --raw /api/v1/namespaces/kube-system')
                echo '{"kind":"Namespace","metadata":{"name":"kube-system","uid":"0a7c-uid","resourceVersion":"4"}}' ;;
            'get --raw '*/apiservices) cat '\(tree.root)/apiservices' ;;
            'get --raw /apis/metrics.k8s.io/v1beta1') cat '\(tree.root)/metrics' ;;
            'get --raw /api/v1/pods'*) cat '\(tree.root)/pods' ;;
            'get --raw '*) echo ok ;;
            'create --raw '*) cat >'\(tree.root)/lease'; [ ! -f '\(tree.root)/refusal' ] || { cat '\(tree.root)/refusal' >&2; exit 1; } ;;
            'delete --raw '*) rm '\(tree.root)/lease' ;;
            'get node '*) cat "$state" ;;
            'patch node '*)
                read -r version rest <"$state"
                if [ -f '\(tree.root)/conflict' ]; then
                    rm '\(tree.root)/conflict'; echo 'Error from server (Conflict): the object has been modified' >&2; exit 1
                fi
                case "$*" in
                *"\\"resourceVersion\\":\\"$version\\""*'"unschedulable":true'*) echo "9 yes run-1" >"$state" ;;
                *"\\"resourceVersion\\":\\"$version\\""*'"unschedulable":null'*) echo "10 no" >"$state" ;;
                *) echo 'another version' >&2; exit 1 ;;
                esac ;;
            'drain '*) echo 'node/worker1 cordoned'; echo 'error: no' >&2; exit 1 ;;
            *) exit 9 ;;
            esac
            """
        )
    }

    private func calls() -> [String] {
        ((try? String(contentsOfFile: tree.root + "/calls", encoding: .utf8)) ?? "").split(separator: "\n").map(
            String.init
        )
    }

    @Test("the API server is asked where its manifest says that it listens", arguments: ["10.9.8.7", "fd00::7"])
    func address(advertised: String) async throws {
        defer { tree.remove() }
        try tree.write(
            "/etc/kubernetes/manifests/kube-apiserver.yaml",
            "    - --advertise-address=\(advertised)\n    - --secure-port=7443\n"
        )
        try tree.write("/state", "7 no\n")
        _ = try await tree.run(NodeCordon.cordonCommand("worker1", run: "run-1", api))
        let shown = advertised.contains(":") ? "[\(advertised)]" : advertised
        let call = try #require(calls().first)
        #expect(call.contains("--server https://\(shown):7443 --request-timeout=20s --cache-dir=/dev/null/none"))
        #expect(call.hasPrefix("--kubeconfig \(tree.root)/etc/kubernetes/admin.conf "))
    }

    @Test("without a manifest it is asked at the inventory's address")
    func inventoryAddress() async throws {
        defer { tree.remove() }
        try tree.write("/state", "7 no\n")
        _ = try await tree.run(NodeCordon.cordonCommand("worker1", run: "run-1", api))
        #expect(calls().first?.contains("--server https://10.0.1.1:6443 ") == true)
    }

    @Test("a cordon and its mark are one write to the node as it was read, made again after a conflict")
    func cordon() async throws {
        defer { tree.remove() }
        try tree.write("/state", "7 no\n")
        try tree.write("/conflict", "")
        let answer = try await tree.run(NodeCordon.cordonCommand("worker1", run: "run-1", api))
        #expect(answer.exitCode == 0 && answer.text == "cordoned\n")
        let patches = calls().filter { $0.contains(" patch node worker1 ") }
        #expect(patches.count == 2)
        let wanted = #"{"metadata":{"resourceVersion":"7","annotations":{"rollbook.io/cordoned-by":"run-1"}},"#
        #expect(patches.allSatisfy { $0.contains(wanted) })
        let again = try await tree.run(NodeCordon.cordonCommand("worker1", run: "run-2", api))
        #expect(again.text == "already run-1\n")
        #expect(calls().count { $0.contains(" patch ") } == 2)
    }

    @Test(
        "whose cordon it is decides whether it goes",
        arguments: [
            ("8 yes run-1", "run-1", "uncordoned"), ("8 yes run-1", nil, "uncordoned"),
            ("8 yes run-1", "run-2", "kept"),
            ("8 yes", nil, "kept"), ("8 yes", "run-1", "kept"), ("8 no", nil, "schedulable"),
            ("8 no run-1", nil, "schedulable"),
        ] as [(String, String?, String)]
    )
    func uncordon(state: String, run: String?, said: String) async throws {
        defer { tree.remove() }
        try tree.write("/state", state + "\n")
        let answer = try await tree.run(NodeCordon.uncordonCommand("worker1", run: run, api))
        #expect(answer.exitCode == 0 && answer.text == said + "\n")
        // A mark that was left over goes in any case.
        let goes = said == "uncordoned" || state == "8 no run-1"
        #expect(calls().contains { $0.contains(" patch ") } == goes)
    }

    @Test("a node that is not there is kubectl's complaint")
    func notThere() async throws {
        defer { tree.remove() }
        let answer = try await tree.run(NodeCordon.cordonCommand("worker9", run: "run-1", api))
        #expect(answer.exitCode == 1)
    }

    @Test("after a call of drain the pods that are left are listed, whatever drain said")
    func drain() async throws {
        defer { tree.remove() }
        try tree.write(
            "/pods",
            #"{"kind":"PodList","metadata":{},"items":[{"metadata":{"name":"web","namespace":"demo"},"spec":{"nodeName":"worker1"}}]}"#
        )
        let command = DrainNode.command("worker1", seconds: 5, ["--ignore-daemonsets"], api)
        let result = try await tree.connection.run(command)
        let answer = DrainAnswer(result)
        #expect(!answer.isDone && answer.refusal == nil && answer.complaint == "error: no")
        #expect(answer.pods?.map(\.id) == ["demo/web"])
        #expect(calls().first?.hasSuffix(" drain worker1 --timeout=5s --ignore-daemonsets") == true)
        let left = " get --raw /api/v1/pods?fieldSelector=spec.nodeName=worker1&limit=500"
        #expect(calls().last?.hasSuffix(left) == true)
    }

    @Test("a master's own control plane: answers, manifests, and for how long what is really it has been running")
    func controlPlane() async throws {
        defer { tree.remove() }
        try tree.write("/proc/uptime", "5000.12 1.00\n")
        let ticks = 100
        let processes = [
            (7, "kube-apiserver", "kube-apiserver", 4000),
            (8, "kube-controller", "/usr/local/bin/kube-controller-manager", 100),
            (9, "kube-controller", "/usr/bin/kube-controllers", 4999), (10, "kube-scheduler", "kube-scheduler", 4991),
            (11, "etcd", "--data-dir=/var/lib/etcd", 4980), (12, "etcd", "--data-dir=/var/lib/app", 4999),
        ]
        for (pid, comm, program, began) in processes {
            try tree.process(pid, comm, [program, "--flag"])
            let fields = Array(repeating: "0", count: 18).joined(separator: " ")
            try tree.write("/proc/\(pid)/stat", "\(pid) (\(comm)) S \(fields) \(began * ticks) 0 0\n")
        }
        try tree.write(
            "/etc/kubernetes/manifests/kube-scheduler.yaml",
            "spec:\n  containers:\n    image: registry.k8s.io/kube-scheduler:v1.31.14\n"
        )
        try tree.write("/etc/kubernetes/manifests/etcd.yaml", "spec:\n    - etcd\n    - --data-dir=/var/lib/etcd\n")
        try tree.write("/etc/kubernetes/admin.conf", "")
        let fact = ControlPlaneState(of: master, in: cluster)
        let value = try fact.parse(try await tree.run(fact.command))
        #expect(value.version == "1.31.14" && value.livez == nil && value.vip == nil)
        #expect(value.images == ["kube-scheduler": "registry.k8s.io/kube-scheduler:v1.31.14"])
        #expect(
            value.ages == ["etcd": 20, "kube-apiserver": 1000, "kube-controller-manager": 4900, "kube-scheduler": 9]
        )
        #expect(
            calls().contains { $0.contains("--server https://10.0.9.1:6443 ") && $0.hasSuffix(" get --raw /readyz") }
        )
    }

    @Test(
        "through the VIP it is asked as clients do: by the name of admin.conf, which the certificate has",
        arguments: [("k8s.example.org", "--tls-server-name=k8s.example.org "), ("10.0.9.1", nil), ("[fd00::1]", nil)]
            as [(String, String?)]
    )
    func endpointName(endpoint: String, option: String?) async throws {
        defer { tree.remove() }
        try tree.write("/etc/kubernetes/admin.conf", "clusters:\n- cluster:\n    server: https://\(endpoint):6443\n")
        _ = try await tree.run(ControlPlaneState(of: master, in: cluster).command)
        let through = try #require(calls().first { $0.contains("--server https://10.0.9.1:6443 ") })
        #expect(through.contains("--tls-server-name") == (option != nil))
        #expect(option.map { through.contains($0) } ?? true)
        #expect(calls().count { $0.contains("--tls-server-name") } == (option == nil ? 0 : 1))
    }

    /// As an API server writes them: one of its own, and one with a service.
    private static let apiServices = """
        {"kind":"APIServiceList","apiVersion":"apiregistration.k8s.io/v1","metadata":{"resourceVersion":"6"},"items":[\
        {"metadata":{"name":"v1.apps","uid":"1"},"spec":{"group":"apps","version":"v1","groupPriorityMinimum":17800}},\
        {"metadata":{"name":"v1beta1.metrics.k8s.io","uid":"2","managedFields":[{"fieldsV1":{"f:spec":{"f:service":{}}}}]},\
        "spec":{"service":{"namespace":"kube-system","name":"metrics-server","port":443},"group":"metrics.k8s.io"}},\
        {"metadata":{"name":"v2.autoscaling","uid":"3"},"spec":{"group":"autoscaling","version":"v2"}}]}

        """

    @Test("an API server is proven by an uncached read and by every aggregated API")
    func readiness() async throws {
        defer { tree.remove() }
        try tree.write("/etc/kubernetes/admin.conf", "")
        try tree.write("/apiservices", Self.apiServices)
        try tree.write("/metrics", "{}")
        let fact = APIServerReadiness(of: master, in: cluster)
        let value = try fact.parse(try await tree.run(fact.command))
        let proven = APIServerReadiness.Value(
            problem: nil,
            cluster: "0a7c-uid",
            aggregated: ["metrics.k8s.io/v1beta1"]
        )
        #expect(value == proven)
        #expect(calls().allSatisfy { $0.contains("--server https://10.0.1.1:6443 ") } && calls().count == 4)
    }

    @Test("the proxy that the host's environment names is not asked")
    func proxy() async throws {
        defer { tree.remove() }
        let proxies: StaticString = "export https_proxy=http://10.0.0.9:3128 HTTPS_PROXY=http://10.0.0.9:3128\n"
        let arguments = [cluster.paths.kubernetes, "10.0.1.1", "6443", "5"]
        let asked = try await tree.run(
            RemoteCommand([proxies, Script.kubectl, #"set_up_kubectl "$@"; run_kubectl get --raw /readyz"#], arguments)
        )
        #expect(asked.text == "ok\n")
        #expect(try String(contentsOfFile: tree.root + "/proxies", encoding: .utf8) == "\n")
    }

    @Test("without kubectl or admin.conf it is not known, which is no API server that is down")
    func noMeans() async throws {
        defer { tree.remove() }
        let fact = APIServerReadiness(of: master, in: cluster)
        let answer = try await tree.run(fact.command)
        #expect(throws: OperatorMessage.self) { try fact.parse(answer) }
    }

    @Test(
        "the write that proves an API server leaves nothing; one that was left is in nobody's way",
        arguments: ["", "AlreadyExists", "space exceeded"]
    )
    func write(refusal: String) async throws {
        defer { tree.remove() }
        if !refusal.isEmpty { try tree.write("/refusal", "Error from server (\(refusal))\n") }
        let answer = try await tree.run(api.command(Script.servedClusterWrite))
        #expect((answer.exitCode == 0) == (refusal != "space exceeded"))
        #expect(FileManager.default.fileExists(atPath: tree.root + "/lease") == (refusal == "space exceeded"))
    }

    @Test("5000 pods are about a MiB, and read whole")
    func manyPods() throws {
        let line =
            "pod\tproduction-namespace\tsome-service-7db849b67f-lrcsv\tworker-17.example.org\tRunning\t\t"
            + "ReplicaSet/some-service-7db849b67f\t\tlocal\tTrue\t2026-11-20T23:03:50Z\t\t"
            + "app=some-service,pod-template-hash=7db849b67f,\n"
        let text = String(repeating: line, count: 5000) + "end\n"
        #expect(text.utf8.count < 1_300_000)
        let pods = try ClusterPods.read(ProbeBatch.Answer(exitCode: 0, output: Array(text.utf8))).pods
        #expect(pods.count == 5000)
        #expect(pods.last?.owner?.description == "ReplicaSet production-namespace/some-service-7db849b67f")
    }
}
