import ClusterModel
import RunEngine

/// Which of crictl and ctr a host has.
struct RuntimeClients: ChangingFact {
    static let name = "host.runtime-clients"

    var command: RemoteCommand { RemoteCommand(Script.runtimeClients) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(complete: answer).lines("clients")
    }
}

extension FactReader {
    /// Refuses a host on which `runtime-client.sh` could not reach the container runtime, or would reach the wrong one.
    ///
    /// Without crictl, the script uses containerd at the default socket. An empty host may have no containerd yet, and gets it with ctr.
    func requireRuntimeClient(on host: HostName) async throws {
        let clients = try await read(RuntimeClients(), on: host)
        guard !clients.contains("crictl") else { return }
        let state = try await UnboundFacts(self).read(ContainerRuntime(), on: host)
        let used = state.endpoint.map { [$0] } ?? state.sockets.map(\.path)
        let unserved = used.first { $0 != "/run/containerd/containerd.sock" || !clients.contains("ctr") }
        guard let unserved else { return }
        throw OperatorMessage.refusal(
            "its container runtime at \(unserved) can only be reached with crictl, which is not installed",
            next: "install the package cri-tools on \(host)"
        )
    }
}
