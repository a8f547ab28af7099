import ClusterModel
import RunEngine

/// The URL at which a node's kubelet knows the API.
struct KubeletServer: ChangingFact {
    static let name = "kubelet.server"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.kubeletServer, [paths.kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> String { try SectionedOutput(succeeded: answer).line("server") }
}
