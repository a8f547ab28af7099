import ClusterModel
import RunEngine

/// Whether a custom resource still wants the pods that it has lost.
struct CustomOwner: ChangingFact {
    static let name = "kubernetes.custom-owner"
    let command: RemoteCommand

    init(_ owner: WorkloadName, group: String, _ api: KubernetesAPI) {
        command = api.command(Script.customOwner, with: [owner.namespace, "\(owner.kind).\(group)", owner.name])
    }

    struct Value: Codable, Sendable, Hashable {
        /// 0 if it is deleted; nil if it has neither `replicas` nor `instances`.
        let desired: Int?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        guard let row = try KubernetesRows(answer).about("owner", columns: 3).first, row[0].isEmpty else {
            return Value(desired: 0)
        }
        return Value(desired: Int(row[1]) ?? Int(row[2]))
    }
}
