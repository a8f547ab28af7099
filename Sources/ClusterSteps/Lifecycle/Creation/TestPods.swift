import ClusterModel
import RunEngine

/// The pods of one check of the pod network.
///
/// They run the pause image that their node already has, and the hosts probe from the pods' network namespaces. So nothing is pulled.
struct TestPods {
    struct Pod: Hashable {
        let name: String
        let host: Host
        let address: String
    }

    private let context: StepContext
    private let api: KubernetesAPI
    /// Keeps apart the pods of checks that run at the same time.
    private let check: String

    private static let checkLabel = "rollbook.io/check"

    init(check: String, _ api: KubernetesAPI, _ context: StepContext) {
        self.context = context
        self.api = api
        self.check = check
    }

    private var selector: String { "--selector=\(Self.checkLabel)=\(check)" }

    /// The command that shows why the pods do not start.
    var description: String { "kubectl -n kube-system describe pods \(selector)" }

    /// A pod that needs no scheduler, tolerates every taint, and meets the Pod Security level `restricted`.
    ///
    /// It ends after an hour, in case the run is never resumed. Its Node owns it, because a pod without an owner blocks a drain.
    private static func manifest(on node: String, uid: String, image: String, check: String) -> String {
        """
        apiVersion: v1
        kind: Pod
        metadata:
          generateName: rollbook-network-
          namespace: kube-system
          labels: { app: rollbook-network, \(checkLabel): \(BlockYAML.quoted(check)) }
          ownerReferences:
            - { apiVersion: v1, kind: Node, name: \(BlockYAML.quoted(node)), uid: \(BlockYAML.quoted(uid)), controller: true }
        spec:
          nodeName: \(BlockYAML.quoted(node))
          tolerations: [{ operator: Exists }]
          activeDeadlineSeconds: 3600
          terminationGracePeriodSeconds: 1
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext: { runAsNonRoot: true, runAsUser: 65535, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: pause
              image: \(BlockYAML.quoted(image))
              imagePullPolicy: IfNotPresent
              securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }

        """
    }

    /// The pause image of a host, or that of a master if the host has not pulled one yet.
    func image(for host: Host) async throws -> String {
        for source in [host, api.master] {
            let found = try await context.output(of: RemoteCommand(Script.pauseImage), on: source)
            if let image = found.words.first { return image }
        }
        let next = "on \(host.name): crictl images, or ctr -n k8s.io images list"
        throw OperatorMessage(.stepFailed, "the container runtime of \(host.name) has no pause image", next: next)
    }

    func start(_ images: [(host: Host, image: String)], among nodes: ClusterNodes.Value) async throws {
        var manifests: [String] = []
        for (host, image) in images {
            let node = try nodes.entry(of: host).name
            let uid = try await api.kubectl(["get", "node", node, "-o", "jsonpath={.metadata.uid}"], in: context)
            manifests.append(Self.manifest(on: node, uid: uid.words.joined(), image: image, check: check))
        }
        try await api.kubectl(["create", "-f", "-"], input: manifests.joined(separator: "---\n"), in: context)
    }

    func delete() async throws {
        try await api.kubectl(["-n", "kube-system", "delete", "pods", selector, "--wait=false"], in: context)
    }

    /// A kubelet needs a moment to stop deleted pods; one that takes longer does not fail the check.
    func waitUntilGone() async throws {
        try await context.linger(upTo: .seconds(30)) {
            let left = try await api.kubectl(["-n", "kube-system", "get", "pods", selector, "-o", "name"], in: context)
            return left.words.isEmpty ? nil : "the test pods are stopping"
        }
    }

    /// The pods that run on these hosts, in the order of the hosts.
    func running(on hosts: [Host], among nodes: ClusterNodes.Value) async throws -> [Pod] {
        let row = "{.spec.nodeName} {.metadata.name} {.status.podIP} {.metadata.deletionTimestamp}"
        let format = #"jsonpath={range .items[*]}\#(row){"\n"}{end}"#
        let question = ["get", "pods", selector, "--field-selector=status.phase=Running", "-o", format]
        let lines = try await api.kubectl(["-n", "kube-system"] + question, in: context).lines
        // A fourth word marks a pod of an earlier attempt.
        let rows = lines.map(\.words).filter { $0.count == 3 && IPAddress($0[2]) != nil }
        let byNode = Dictionary(rows.map { ($0[0], $0) }) { first, _ in first }
        return hosts.compactMap { host in
            nodes.node(of: host).flatMap { byNode[$0.name] }.map { Pod(name: $0[1], host: host, address: $0[2]) }
        }
    }

    /// Names the first of `others` that a pod does not reach; nil if it reaches all.
    func problem(from pod: Pod, to others: [Pod]) async throws -> String? {
        let command = RemoteCommand(Script.networkPing, [pod.name] + others.map(\.address))
        let silent = try await context.output(of: command, on: pod.host).words
        return others.first { silent.contains($0.address) }.map {
            "the pod on \(pod.host.name) does not reach the pod on \($0.host.name) at \($0.address)"
        }
    }

    /// What each pod gets from the Service `kubernetes` and from cluster DNS.
    func probe(_ service: EssentialServices.Address?, from pods: [Pod]) async throws -> [ServiceProbe.Value] {
        let probes = pods.map { pod in
            (fact: ServiceProbe(service, script: Script.networkServices, after: [pod.name]), host: pod.host.name)
        }
        let facts = await context.freshFacts(readingAhead: probes.map { FactRequest($0.fact, on: $0.host) })
        var seen: [ServiceProbe.Value] = []
        for (fact, host) in probes { seen.append(try await facts.read(fact, on: host)) }
        return seen
    }
}
