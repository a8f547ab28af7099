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
    /// Refuses a host whose container runtime `runtime-client.sh` could not ask, or would take another one for.
    ///
    /// Without crictl it asks the containerd at the default socket. A bare host may have none yet, and gets it with ctr.
    func requireRuntimeClient(on host: HostName) async throws {
        let clients = try await read(RuntimeClients(), on: host)
        guard !clients.contains("crictl") else { return }
        let state = try await UnboundFacts(self).read(ContainerRuntime(), on: host)
        let used = state.endpoint.map { [$0] } ?? state.sockets.map(\.path)
        let unserved = used.first { $0 != "/run/containerd/containerd.sock" || !clients.contains("ctr") }
        guard let unserved else { return }
        throw OperatorMessage.refusal(
            "its container runtime at \(unserved) can only be asked with crictl, which is not installed",
            next: "install the package cri-tools on \(host)"
        )
    }
}
