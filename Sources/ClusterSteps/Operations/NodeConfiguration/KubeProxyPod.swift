import ClusterModel
import RunEngine

/// One pod of the DaemonSet `kube-proxy`.
struct KubeProxyPod: Hashable {
    let name: String
    let node: String
    let isLeaving: Bool
    let restarts: Int
    /// When its container started, in RFC 3339; empty unless it runs.
    let started: String
    /// The tag of its image.
    let tag: String
    /// The name of its controller; a copy of the DaemonSet may have the same labels.
    private let owner: String

    static func all(_ api: KubernetesAPI, _ context: StepContext) async throws -> [KubeProxyPod] {
        let status = #".status.containerStatuses[?(@.name=="kube-proxy")]"#
        let columns = [
            ".metadata.name", ".spec.nodeName", ".metadata.deletionTimestamp", "\(status).restartCount",
            "\(status).state.running.startedAt", #".spec.containers[?(@.name=="kube-proxy")].image"#,
            ".metadata.ownerReferences[?(@.controller==true)].name",
        ]
        let row = columns.map { "{\($0)}" }.joined(separator: "|")
        let question = [
            "get", "pods", "--selector=k8s-app=kube-proxy", "-o", #"jsonpath={range .items[*]}\#(row){"\n"}{end}"#,
        ]
        let rows = try await api.kubectl(["-n", "kube-system"] + question, in: context).lines
        return try rows.map(KubeProxyPod.init(row:)).filter { $0.owner == "kube-proxy" }
    }

    init(row: String) throws {
        let columns = row.split(separator: "|", omittingEmptySubsequences: false).map(String.init)
        guard columns.count == 7 else { throw IncompleteAnswer(section: "pods") }
        (name, node, isLeaving) = (columns[0], columns[1], !columns[2].isEmpty)
        (restarts, started) = (Int(columns[3]) ?? 0, columns[4])
        (tag, owner) = (AddOn.Image(columns[5]).tag, columns[6])
    }

    /// kube-proxy reads its configuration only when it starts.
    func mayHaveRead(changeOf moment: String) -> Bool { started.isEmpty || started >= moment }

    /// The last error in its log.
    func lastError(_ api: KubernetesAPI, _ context: StepContext) async -> String? {
        let question = ["-n", "kube-system", "logs", name, "--container=kube-proxy", "--tail=50"]
        guard let log = try? await api.kubectl(question, in: context).lines else { return nil }
        let line = log.last { $0.contains(/^([EF][0-9]{4}\s|Error:|panic:)/) }
        return line.map { String($0.replacing(/^[^\]]*\]\s/, with: "").prefix(400)) }
    }
}
