import ClusterModel
import RunEngine

/// The cluster files that exist on a host, and the run that created them.
struct ClusterLeftovers: ChangingFact {
    static let name = "node.traces"

    static let adviceForEtcdHost =
        "check the inventory. etcd-member-replace repairs a member; Docs/Creation.md says how to start a failed creation again"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = paths.command(Script.nodeTraces, [paths.etcdData]) }

    struct Value: Codable, Sendable, Hashable {
        let files: [String]
        /// The run that found the host empty, and its attempt; both are empty if no run did.
        let run: String
        let attempt: String
        /// Whether that run's kubeadm has succeeded.
        let isDone: Bool

        /// The folder of k3s, RKE2, k0s or MicroK8s.
        var otherDistribution: String? {
            files.first { file in ["/k3s", "/rke2", "/k0s", "/microk8s"].contains(where: file.hasSuffix) }
        }

        /// Whether the host has only the kubelet that a run set up for an external etcd.
        var isUnusedEtcdHost: Bool {
            let others = files.filter { !$0.hasSuffix("/kubelet/config.yaml") }
            return !run.isEmpty && others.count == 1 && others[0].hasSuffix("/20-rollbook-etcd.conf")
        }

        /// Refuses a host with cluster files that the run `own` did not create.
        func requireEmpty(besides own: RunID? = nil, next: String? = nil) throws {
            guard !files.isEmpty, run != own?.text else { return }
            throw OperatorMessage.refusal(
                "the host has files from an earlier cluster: \(files.prefix(3).listed)",
                next: next
                    ?? "check the inventory. node-join adds hosts to a running cluster; node-remove cleans up after a join that failed"
            )
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let claim = try output.line("claim").words
        return Value(
            files: try output.lines("files"),
            run: claim.first ?? "",
            attempt: claim.dropFirst().first ?? "",
            isDone: claim.last == "done"
        )
    }
}

extension FactReader {
    func leftovers(on host: HostName) async throws -> ClusterLeftovers.Value {
        try await read(ClusterLeftovers(cluster.paths), on: host)
    }

    /// Whether a host is already a node of the cluster; any other host must be empty.
    func isNode(_ host: Host, creating: Bool) async throws -> Bool {
        let leftovers = try await self.leftovers(on: host.name)
        if !creating, leftovers.files.contains(where: { $0.hasSuffix("/kubelet.conf") }),
            leftovers.run.isEmpty || leftovers.isDone
        {
            let api = try await KubernetesAPI.chosen(self)
            if try await read(ClusterNodes(api), on: api.master.name).node(of: host) != nil { return true }
        }
        try leftovers.requireEmpty()
        return false
    }
}
